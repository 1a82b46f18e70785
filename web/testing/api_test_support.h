// The API's handlers on a cluster without a daemon.
#pragma once

#include <gmock/gmock.h>
#include "admin/session/host.h"
#include "cli/crm/testing/cluster_test_support.h"
#include "web/api/json.h"
#include "web/api/routes.h"

namespace systole::web {

inline std::string replaced(std::string text, std::string_view old, std::string_view with) {
  const auto at = text.find(old);
  EXPECT_NE(at, std::string::npos) << old << " is not in " << text;
  return at == std::string::npos ? text : text.replace(at, old.size(), with);
}

inline Json item_with(const Json& list, const char* key, const std::string& value) {
  for (const Json& item : list)
    if (item.at(key) == value) return item;
  return Json::object();
}

class ApiTest : public crm::ClusterShellTest {
 protected:
  void SetUp() override {
    ClusterShellTest::SetUp();
    crm::write_agent(
        folder_ / "ocf/resource.d/heartbeat/Db",
        R"(<parameter name="host"/><parameter name="password"/><parameter name="url"/><parameter name="pin" private="1"/>)");
    add_api_routes(routes_, paths_, [this](const ipc::Identity& who) {
      return cluster_.session(who.user.empty() ? "root" : who.user);
    });
    crm("configure\nprimitive web Dummy params fake=1 op monitor interval=10s\nlocation home web 10: "
        "node1\n");
    settle();
  }

  Json call(Request request, unsigned status) {
    request.identity = {user_};
    const Response response =
        routes_.find(request.method, request.path)->handler(request, *cluster_.session(user_));
    EXPECT_EQ(response.status, status) << request.path << " " << request.body << "\n" << response.body;
    sent_ += response.body;
    return Json::parse(response.body);
  }
  Json get(const std::string& name, NamedValues query = {}, unsigned status = 200) {
    return call({.path = "/api/v1/" + name, .query = std::move(query), .user = user_}, status);
  }
  Json preview(const Json& action, unsigned status = 200) {
    return call({.method = "POST", .path = "/api/v1/preview", .body = action.dump(), .user = user_}, status);
  }
  Json confirm(Json action, const Json& previewed, unsigned status = 200) {
    action["token"] = previewed.value("token", "");
    return call({.method = "POST", .path = "/api/v1/confirm", .body = action.dump(), .user = user_}, status);
  }
  Json act(const Json& action) {
    Json previewed = preview(action);
    confirm(action, previewed);
    return previewed;
  }
  std::string refusal(const Json& action, unsigned status) { return preview(action, status)["error"].dump(); }

  static std::vector<std::string> steps(const Json& previewed) {
    std::vector<std::string> list;
    for (const Json& step : previewed.value("transition", Json::array()))
      list.push_back(fmt::format("{} {} {}>{}", step.value("action", ""), step.value("resource", ""),
                                 step.value("from", ""), step.value("to", "")));
    return list;
  }
  static Json text_edit(const Json& opened, std::string_view old, std::string_view with) {
    return {{"action", "text"}, {"base", opened["base"]}, {"text", replaced(opened["text"], old, with)}};
  }
  Json row(const std::string& id) { return item_with(get("overview")["resources"], "id", id); }
  std::string shown() { return crm("configure show"); }

  // Lets a Unix shell read `command`, and runs the call of crm that it comes to.
  void run_in_shell(const std::string& command) {
    const auto ran = cli::run_isolated({"/bin/sh", "-c", "crm() { printf '%s\\0' \"$@\"; cat; }\n" + command},
                                       {"PATH=/usr/bin:/bin"}, "", Seconds(30));
    ASSERT_TRUE(ran);
    cli::Context c = cluster_context();
    c.environment["PATH"] = "/usr/bin:/bin";
    std::string rest = ran->output;
    for (auto end = rest.find('\0'); end != std::string::npos; end = rest.find('\0')) {
      c.args.push_back(rest.substr(0, end));
      rest.erase(0, end + 1);
    }
    console_.input_text = rest;
    EXPECT_EQ(crm::crm_tool(c), 0) << command << "\n" << console_.all;
  }

  RouteTable routes_;
  std::string user_ = "root";
  std::string sent_;  // All bodies of responses.
};

}  // namespace systole::web
