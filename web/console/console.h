// Console: decides what becomes of each request. Assets and the login are open to all; everything else needs
// a session, an API token, or the metrics token where its route says so. Call it on the I/O thread only.
#pragma once

#include "web/access/api_tokens.h"
#include "web/console/feed.h"
#include "web/console/login_desk.h"
#include "web/http/site.h"
#include "web/http/target.h"

namespace systole::web {

struct Asset {
  std::string_view path, type, content;
};

struct ConsoleParts {
  RouteTable routes;
  std::vector<Asset> assets;
  // Runs a route's handler with a connection to the cluster. Blocks; called on several threads.
  std::function<Response(const Route&, const Request&)> run;
  CheckAccount check_account;
  Now now;
  Logger log = {};
  std::vector<std::string> host_names = {};
  std::string metrics_token = {};  // Empty: there is none.
  LoginLifetime lifetime = {};
  std::vector<std::string> trusted_proxies = {};
  // By what a client presents.
  std::function<std::optional<ApiToken>(std::string_view)> find_token = [](std::string_view) {
    return std::nullopt;
  };
};

class Console {
 public:
  explicit Console(ConsoleParts parts);

  Admission admit(RequestHead head);         // An Application.
  void tick();                               // Once a second.
  void review_accounts() { desk_.review_accounts(); }  // Besides once a minute.
  Feed& feed() { return feed_; }

 private:
  struct Stream {
    RequestHead head;  // Names its session.
    std::string user;
    std::shared_ptr<Exchange> exchange;
  };

  Admission admit_api(const RequestHead& head, Target target);
  Admission admit_with_token(const RequestHead& head, const Route& route, Target target);
  Admission admit_with_login(const RequestHead& head, const Route& route, Target target);
  // Without an identity, the account of `request` is checked first.
  Admission on_workers(const RequestHead& head, const Route& route, Request request,
                       std::optional<unsigned> token_uid = {});
  Response run_with_token(const Route& route, Request request, const std::string& address,
                          std::optional<unsigned> uid) const;
  Response run(const Route& route, const Request& request) const;
  Response overview_for(const std::string& user);
  void open_stream(Stream stream);
  void end_streams_without_session();

  ConsoleParts parts_;
  const Site site_;
  std::vector<Stream> streams_;
  Time next_review_;
  LoginDesk desk_;
  Feed feed_;
  Quota requests_{limits::kRequests, limits::kRequestsPerUser},
      bodies_{limits::kHeldBytes, limits::kHeldBytesPerUser};
  Quota scrapes_{limits::kRequestsPerUser, limits::kRequestsPerUser};
  Workers workers_{limits::kWorkers, limits::kWorkersPerUser}, scrapers_{2, 2};
};

}  // namespace systole::web
