// A shell on a CIB in memory, with a few agents of its own, whose output is collected.
#pragma once

#include <gtest/gtest.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cstdio>
#include <filesystem>
#include <fstream>

#include "admin/session/document_session.h"
#include "cib/document.h"
#include "cli/crm/main.h"
#include "cli/crm/shell.h"

namespace systole::crm {

struct FakeConsole : cli::Console {
  std::string all, input_text;
  void out(std::string_view text) override { all += text; }
  void err(std::string_view text) override { all += text; }
  void flush() override {}
  Result<std::string> input() override { return input_text; }
  bool colour() const override { return false; }
  Result<void> redirect(const std::string&) override { return {}; }
  bool terminal() const override { return false; }
};

// It advises no monitor of depth 0, so a primitive is stored as a test has typed it.
inline void write_agent(const std::filesystem::path& path, const std::string& parameters) {
  std::filesystem::create_directories(path.parent_path());
  std::ofstream(path)
      << "#!/bin/sh\ncat <<'END'\n<?xml version=\"1.0\"?>\n<resource-agent name=\"x\"><version>1.0</version>"
         "<longdesc lang=\"en\">A test agent.\n\nSecond paragraph.</longdesc><shortdesc lang=\"en\">A "
         "test</shortdesc>"
         "<parameters>" +
             parameters +
             "</parameters><actions><action name=\"start\" timeout=\"20s\"/>"
             "<action name=\"stop\" timeout=\"20s\"/><action name=\"monitor\" timeout=\"20s\" "
             "interval=\"10s\" depth=\"10\"/>"
             "<action name=\"meta-data\" timeout=\"5s\"/></actions></resource-agent>\nEND\n";
  ::chmod(path.c_str(), 0755);
}

class ShellTest : public testing::Test {
 protected:
  void SetUp() override {
    folder_ = std::filesystem::temp_directory_path() / fmt::format("crm-test-{}", ::getpid());
    std::filesystem::create_directories(folder_ / "cib");
    paths_.ocf_root = (folder_ / "ocf").string();
    paths_.own_agents = (folder_ / "agents").string();
    paths_.cib = (folder_ / "cib").string();
    paths_.lsb = (folder_ / "init.d").string();
    const std::string fake =
        "<parameter name=\"fake\"><shortdesc>nothing</shortdesc><content type=\"string\" "
        "default=\"dummy\"/></parameter>";
    const std::string ip =
        "<parameter name=\"ip\" required=\"1\" unique=\"1\"><longdesc>The "
        "address.</longdesc><shortdesc>IP</shortdesc>"
        "<content type=\"string\"/></parameter><parameter name=\"nic\"><content "
        "type=\"string\"/></parameter>";
    write_agent(folder_ / "ocf/resource.d/pacemaker/Dummy", fake);
    write_agent(folder_ / "ocf/resource.d/heartbeat/Dummy", fake);
    write_agent(folder_ / "ocf/resource.d/heartbeat/IPaddr2", ip);
    auto parsed = cib::Document::parse(
        R"(<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0"><configuration>)"
        R"(<crm_config/><nodes><node id="1" uname="node1"/><node id="2" uname="node2"/></nodes><resources/><constraints/>)"
        R"(</configuration><status/></cib>)");
    ASSERT_TRUE(parsed);
    document_ = std::make_unique<cib::Document>(std::move(*parsed));
    run_ok("configure property stonith-enabled=false");
  }
  void TearDown() override { std::filesystem::remove_all(folder_); }

  cli::Context context(std::vector<std::string> args) {
    console_.all.clear();
    cli::Context c;
    c.name = "crm";
    c.args = std::move(args);
    c.console = &console_;
    c.paths = paths_;
    c.environment = environment_;
    c.now = [] { return WallTime(Seconds(1'790'000'000)); };
    c.open = [this](const cli::SessionChoice& choice) -> Result<std::unique_ptr<cli::Session>> {
      if (!choice.shadow.empty()) return cli::open_session(choice, paths_, "crm");
      if (!live_) return cli::memory_session(*document_, paths_, "crm");
      cli::DocumentSession::Storage storage{
          [this]() -> Result<std::string> { return document_->serialize(); },
          [this](const cib::Document& changed) -> Result<void> {
            document_ = std::make_unique<cib::Document>(changed.clone());
            return {};
          }};
      return std::make_unique<cli::DocumentSession>(cli::Session::Place::kLive, "live", std::move(storage),
                                                    paths_, "crm", "root");
    };
    return c;
  }
  // As from the command line; words by split_words.
  int run(const std::string& line) {
    auto c = context(*split_words(line));
    return crm_tool(c);
  }
  // Output and errors of a command that must succeed.
  std::string run_ok(const std::string& line) {
    EXPECT_EQ(run(line), 0) << line << "\n" << console_.all;
    return console_.all;
  }
  std::string run_fails(const std::string& line) {
    EXPECT_EQ(run(line), 1) << line << "\n" << console_.all;
    return console_.all;
  }
  // As from an editor in which `change` turns one text into another.
  int edit(const Words& what, const std::function<void(std::string&)>& change) {
    auto c = context({});
    Shell shell(c);
    shell.edit_text = [&](const std::string& text) -> Result<std::string> {
      std::string edited = text;
      change(edited);
      return edited;
    };
    Words words = {"configure", "edit"};
    words.insert(words.end(), what.begin(), what.end());
    return shell.run_once(words);
  }
  // The resource has been started on node1, which is `online` or was lost.
  void run_on_node1(const std::string& resource, bool online = true) {
    const std::string state = online ? R"(in_ccm="true" crmd="online" join="member" expected="member")"
                                     : R"(in_ccm="false" crmd="offline" join="down" expected="member")";
    const std::string xml = fmt::format(
        R"(<node_state id="1" uname="node1" {}><lrm id="1"><lrm_resources><lrm_resource id="{}" )"
        R"(class="ocf" provider="heartbeat" type="Dummy"><lrm_rsc_op id="{}_last_0" operation="start" )"
        R"(operation_key="{}_start_0" transition-key="1:1:0:x" transition-magic="0:0;1:1:0:x" call-id="1" )"
        R"(rc-code="0" op-status="0" interval="0"/></lrm_resource></lrm_resources></lrm></node_state>)",
        state, resource, resource, resource);
    document_->section("status").append_buffer(xml.data(), xml.size());
  }
  int batch(const std::string& text, std::vector<std::string> options = {}) {
    console_.input_text = text;
    auto c = context(std::move(options));
    return crm_tool(c);
  }
  std::string path(const std::string& name) const { return (folder_ / name).string(); }

  std::filesystem::path folder_;
  Paths paths_;
  std::unique_ptr<cib::Document> document_;
  FakeConsole console_;
  bool live_ = false;  // Commands take the document for a running cluster's.
  std::map<std::string, std::string> environment_;
};

}  // namespace systole::crm
