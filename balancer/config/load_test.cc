#include "balancer/config/load.h"

#include <gmock/gmock.h>

#include "balancer/config/memory_system.h"

namespace systole::balancer {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::Pair;

class Load : public testing::Test {
 protected:
  Result<Loaded> file(const std::string& text) {
    system.files["/etc/lb"] = text;
    return load_file("/etc/lb", system);
  }
  static std::string outcome(const Result<Loaded>& loaded) {
    return loaded ? to_ipvsadm_rules(healthy_table(loaded->config)) : loaded.error().message;
  }
  std::string table(const std::string& text) { return outcome(file(text)); }
  std::string resource(const Parameters& parameters) { return outcome(load_parameters(parameters, system)); }
  RealServer first_server(const std::string& text) {
    return file(text).value().config.services.at(0).servers.at(0);
  }

  MemorySystem system;
};

TEST_F(Load, LdirectordDefaultsRangesAndPorts) {
  EXPECT_EQ(table("virtual = 10.0.0.1:www\n# note\n\treal=10.0.0.255->10.0.1.0:81 masq 3 # two\n"
                  "    real=web1.example.org:81 gate -w 6\nquiescent=no\nvirtual=10.0.0.1:53\n"
                  "virtual6=7\n\treal6=[2001:DB8::0:1] ipip\n\tpersistent=9\n\tnetmask=64"),
            "-A -t 10.0.0.1:80 -s wrr\n"
            "-a -t 10.0.0.1:80 -r 10.0.0.255:81 -m -w 3\n"
            "-a -t 10.0.0.1:80 -r 10.0.1.0:81 -m -w 3\n"
            "-a -t 10.0.0.1:80 -r 192.0.2.101:80 -g -w 6\n"
            "-A -u 10.0.0.1:53 -s wrr\n"
            "-A -f 7 -6 -s wrr -p 9 -M 64\n"
            "-a -f 7 -6 -r [2001:db8::1]:0 -i -w 1 --tun-type ipip\n");
}

// As ldirectord 4.12 and ipvsadm 1.31 do.
TEST_F(Load, LdirectordKeepsPortsOfMarksAndOfMasq) {
  EXPECT_EQ(table("virtual=10.0.0.1:80\n\treal=10.0.0.2 masq\nvirtual=5\n\treal=10.0.0.2:83 gate"),
            "-A -t 10.0.0.1:80 -s wrr\n-a -t 10.0.0.1:80 -r 10.0.0.2:0 -m -w 1\n"
            "-A -f 5 -s wrr\n-a -f 5 -r 10.0.0.2:83 -g -w 1\n");
}

TEST_F(Load, LineEndsAndEncodingChangeNothing) {
  EXPECT_EQ(table("\xef\xbb\xbf# \xff\xfe\r\nvirtual=10.0.0.1:80\r\n\treal=10.0.0.2 gate\r\n"),
            "-A -t 10.0.0.1:80 -s wrr\n-a -t 10.0.0.1:80 -r 10.0.0.2:80 -g -w 1\n");
  EXPECT_EQ(
      table("\xef\xbb\xbf! \"\xff\r\nvirtual_server 10.0.0.1 80{\r\nreal_server 10.0.0.2 81\r\n{\r\n}\r\n}"),
      "-A -u 10.0.0.1:80 -s wlc\n-a -u 10.0.0.1:80 -r 10.0.0.2:81 -m -w 1\n");
}

TEST_F(Load, LdirectordCheckSettings) {
  const RealServer server = first_server(
      "checktimeout=7\nvirtual=10.0.0.1:443\n\treal=10.0.0.2 gate 2 \"/a#b\", \"x, y\" \"l:1\" u:9\n"
      "\trequest=\"/other\"\n\tcheckport=90\n\tchecktype=4\nfailurecount=3\n");
  const Check& check = server.checks.at(0);
  EXPECT_TRUE(check.kind == CheckKind::kHttp && check.tls);
  EXPECT_EQ(check.http.urls.at(0).path, "/a#b");
  EXPECT_EQ(check.http.urls.at(0).regex, "x, y");
  EXPECT_EQ(check.port, 90);
  EXPECT_EQ(check.timeout, Seconds(7));
  EXPECT_EQ(check.connects_between, 4U);
  EXPECT_EQ(server.failure_count, 3);
  EXPECT_EQ(server.destination.upper_threshold, 9U);
  EXPECT_THAT(first_server(
                  "virtual=5\n\treal=10.0.0.2:8 gate\n\tchecktype=external\n\tcheckcommand=\"/c $(x) 'a b'\"")
                  .checks.at(0)
                  .external.arguments,
              ElementsAre("/c", "$(x)", "a b", "5", "0", "10.0.0.2", "8"));
}

TEST_F(Load, ErrorsNameFileLineAndRemedy) {
  EXPECT_EQ(table("virtual=10.0.0.1:80\n\tschedular=rr"),
            "/etc/lb:2: unknown directive \"schedular\"; did you mean scheduler?");
  EXPECT_THAT(table("virtual=10.0.0.1:80\n  real=10.0.0.2 gate"),
              HasSubstr(":2: real belongs to a virtual section; indent"));
  EXPECT_THAT(table("virtual=10.0.0.1:80\n\treal=10.0.0.2->10.9.0.0 gate"), HasSubstr(":2: the range"));
  EXPECT_THAT(table("virtual=1\nvirtual=1"), HasSubstr(":2: fwm 1 is defined twice"));
  EXPECT_THAT(table("virtual_server 10.0.0.1 80 {\nreal_server 10.0.0.2 {\nBFD_CHECK {\n}\n}\n}"),
              HasSubstr(":3: BFD_CHECK is not supported"));
  EXPECT_THAT(table("\n"), HasSubstr(":1: the file is empty"));
  EXPECT_THAT(table("include lb"), HasSubstr(":1: /etc/lb includes itself"));
  EXPECT_THAT(table("$A=x ${A}\n$A"), HasSubstr(":2: variables and loops nest"));
  EXPECT_THAT(table("~SEQ(A, 2000000000) x"), HasSubstr(":1: ~SEQ has more"));
  EXPECT_THAT(file("virtaul_server 10.0.0.1 80 {\n}").value().warnings,
              ElementsAre(HasSubstr("did you mean virtual_server?")));
}

TEST_F(Load, KeepalivedRunsWithoutAWrongStatement) {
  const auto loaded = file(
      "vrrp_instance a {\nauth_pass it's # a comment\n}\nvirtual_server 10.0.0.1 80 {\nprotocol TCP\nquorum "
      "0\nweight 3\n"
      "lb_algo loadbalance\nreal_server 10.0.0.2 {\nweight x\n}\nreal_server web {\nweight 2\n}\n"
      "real_server 10.0.0.3 {\nweight x\nHTTP_GET {\nretry 1\n}\n}\n");
  EXPECT_EQ(outcome(loaded),
            "-A -t 10.0.0.1:80 -s wlc\n-a -t 10.0.0.1:80 -r 10.0.0.2:80 -m -w 3\n-a -t 10.0.0.1:80 -r "
            "10.0.0.3:80 -m -w 3\n");
  EXPECT_EQ(loaded->config.services.at(0).quorum, 1);
  EXPECT_THAT(loaded->warnings,
              ElementsAre(HasSubstr(":4: the block of \"virtual_server\" is not closed"),
                          HasSubstr(":8: lb_algo: invalid"), HasSubstr(":10: weight: invalid number"),
                          HasSubstr(":16: weight: invalid number"), HasSubstr(":12: invalid address"),
                          HasSubstr(":17: HTTP_GET has no url"), HasSubstr(":6: quorum: invalid number"),
                          HasSubstr(":1: vrrp_instance is ignored")));
}

TEST_F(Load, KeepalivedLosesNothingBesideAWrongStatement) {
  EXPECT_EQ(
      table("virtual_server 10.0.0.1 80 {\nsorry_server ::1 80\npersistence_granularity "
            "64\npersistence_timeout 9\n"
            "~LST(a, 10.0.0.2, 10.0.0.400, 10.0.0.5) real_server ${a} 80 { HTTP_GET { } }\n}\n"
            "virtual_server 2001:db8::1 80 {\npersistence_granularity 64\nreal_server 2001:db8::2\n}\n"),
      "-A -u 10.0.0.1:80 -s wlc -p 9\n-a -u 10.0.0.1:80 -r 10.0.0.2:80 -m -w 1\n-a -u 10.0.0.1:80 -r "
      "10.0.0.5:80 -m -w 1\n"
      "-A -u [2001:db8::1]:80 -s wlc -p 360 -M 64\n-a -u [2001:db8::1]:80 -r [2001:db8::2]:80 -m -w 1\n");
}

TEST_F(Load, AWarningQuotesNoPartOfAPassword) {
  EXPECT_THAT(file("virtual=10.0.0.1:21\n\tpasswd=\"Sec\"ret\n\treal=10.0.0.2:21 gate")->warnings,
              ElementsAre(testing::AllOf(HasSubstr(":2: passwd"), testing::Not(HasSubstr("ret")))));
}

TEST_F(Load, LdirectordPassesOverTextBesideAValue) {
  const auto loaded = file(
      "supervised\nchecktimeout=3s\nvirtual=10.0.0.1:80 web\n\treal=10.0.0.2 gate\n\tscheduler=sh x\n"
      "\tschedflags=sh-fallback,sh-port\n\trequest=\"a\" b\n\tpersistent=60s\nvirtual=2\n\tscheduler=best\n");
  EXPECT_EQ(outcome(loaded),
            "-A -t 10.0.0.1:80 -s sh -p 60 -b sh-fallback,sh-port\n-a -t 10.0.0.1:80 -r 10.0.0.2:80 -g -w "
            "1\n-A -f 2 -s wrr\n");
  const Check& check = loaded->config.services.at(0).servers.at(0).checks.at(0);
  EXPECT_TRUE(loaded->config.supervised);
  EXPECT_EQ(check.timeout, Seconds(3));
  EXPECT_EQ(check.http.urls.at(0).path, "/a");
  EXPECT_EQ(loaded->mistakes.size(), 6U);
}

TEST_F(Load, AReloadMayKeepAMistakeButNotBringOne) {
  const auto with = [&](std::string_view lines) {
    return file(fmt::format("virtual_server 10.0.0.1 80 {{\n{}real_server 10.0.0.2\n}}", lines)).value();
  };
  EXPECT_TRUE(without_new_mistakes(file("checktimeout=3s").value(), file("checktimeout=5s").value()));
  const Loaded running = with("quorum 0\n");
  EXPECT_TRUE(without_new_mistakes(running, with("lb_kind DR\nquorum 0\nfuture_keyword\n")));
  EXPECT_THAT(without_new_mistakes(running, with("lb_kind DRR\n")).error().message,
              HasSubstr(":2: lb_kind: invalid"));
  EXPECT_THAT(without_new_mistakes(running, with("lb_knid DR\n")).error().message,
              HasSubstr("did you mean lb_kind?"));
}

// As ldirectord 4.12 does.
TEST_F(Load, LdirectordChecksAServerWithoutAPortOnTheUsualOne) {
  for (const char* head : {"1", "10.0.0.1:8081", "10.0.0.1:0\n\tpersistent=5"})
    EXPECT_EQ(
        first_server(fmt::format("virtual={}\n\treal=10.0.0.2 gate\n\tservice=http", head)).checks.at(0).port,
        80);
  EXPECT_THAT(file("virtual=1\n\treal=10.0.0.2 gate\n\tchecktype=connect")->warnings,
              ElementsAre(HasSubstr("has no port")));
  EXPECT_THAT(file("virtual=10.0.0.1:81\n\treal=10.0.0.2 gate\n\tchecktype=connect")->differences,
              ElementsAre(Pair(HasSubstr("on the virtual port"), "/etc/lb:1")));
  EXPECT_THAT(file("virtual=10.0.0.1:443\n\treal=10.0.0.2 gate")->differences,
              ElementsAre(Pair(HasSubstr("any certificate"), "/etc/lb:1")));
}

TEST_F(Load, LdirectordWarnsOfAServerThatTheOriginalLeavesQuiescent) {
  EXPECT_THAT(file("quiescent=yes\nvirtual=10.0.0.1:80\n\treal=10.0.0.2 gate")->differences,
              ElementsAre(Pair(HasSubstr("never does"), "/etc/lb:2")));
}

TEST_F(Load, ALoopbackFallbackIsDeliveredDirectly) {
  Parameters nat{{"ip", "10.0.0.1"},
                 {"port", "80"},
                 {"method", "nat"},
                 {"real_servers", "10.0.0.2"},
                 {"fallback", "127.0.0.1"}};
  EXPECT_EQ(load_parameters(nat, system)->config.services.at(0).fallback->destination.forwarding.method,
            Method::kDirect);
  nat["fallback"] = "127.0.0.1:8080";
  EXPECT_THAT(load_parameters(nat, system)->warnings, ElementsAre(HasSubstr("gets no client")));
}

TEST_F(Load, KeepalivedTemplatesGroupsAndIncludes) {
  system.files["/etc/parts/a.conf"] = "@lb1 lvs_sched sh\n@^lb1 lvs_sched rr\nsh-port\n";
  EXPECT_EQ(
      table(
          "$RS= \\\nreal_server 10.0.1.${N} { \\\nweight $N \\\n}\n"
          "virtual_server_group G {\n10.0.0.1-2 80\n}\n"
          "virtual_server group G {\ninclude parts/*.conf\nlb_kind DR\nprotocol TCP\n~SEQ(N, 2, 3) $RS\n}\n"),
      "-A -t 10.0.0.1:80 -s sh -b sh-port\n"
      "-a -t 10.0.0.1:80 -r 10.0.1.2:80 -g -w 2\n-a -t 10.0.0.1:80 -r 10.0.1.3:80 -g -w 3\n"
      "-A -t 10.0.0.2:80 -s sh -b sh-port\n"
      "-a -t 10.0.0.2:80 -r 10.0.1.2:80 -g -w 2\n-a -t 10.0.0.2:80 -r 10.0.1.3:80 -g -w 3\n");
}

TEST_F(Load, KeepalivedChecksInheritFromTheirServers) {
  const RealServer server = first_server(
      "virtual_server 10.0.0.1 80 {\ndelay_loop 2.5\nalpha\nvirtualhost v\nreal_server 10.0.0.2 81 {\nretry "
      "4\n"
      "HTTP_GET {\nurl {\npath /x\nregex a{2}\nstatus_code 200-204 301\n}\n}\n"
      "MISC_CHECK {\nmisc_path \"/m 'a b' #1\"\nmisc_dynamic\n}\nUDP_CHECK {\nrequire_reply Ab1 xF\n}\n}\n}");
  const Check& http = server.checks.at(0);
  EXPECT_TRUE(server.starts_down);
  EXPECT_EQ(http.interval, Milliseconds(2500));
  EXPECT_EQ(http.retries, 4U);
  EXPECT_EQ(http.port, 81);
  EXPECT_EQ(http.http.urls.at(0), (CheckUrl{"/x", "v", {{200, 204}, {301, 301}}, "", "a{2}"}));
  EXPECT_THAT(server.checks.at(1).external.arguments, ElementsAre("/m", "a b", "#1"));
  EXPECT_EQ(server.checks.at(2).datagram.reply, "\xab\x01\x0f");
  EXPECT_EQ(server.checks.at(2).datagram.reply_mask, "\xff\xff\x0f");
}

// As keepalived 2.2.7 and ipvsadm 1.31 do.
TEST_F(Load, KeepalivedMarksKeepPortsOnlyForNat) {
  EXPECT_EQ(
      table(
          "virtual_server fwmark 5 {\nops\nlb_algo mh\nmh-port\nsh-fallback\npersistence_granularity "
          "255.255.0.0\n"
          "real_server 10.0.0.2 82\nreal_server 10.0.0.3 83 {\nlvs_method TUN type gue port 6080 csum\n}\n}"),
      "-A -f 5 -s mh -p 360 -M 255.255.0.0 -o -b mh-port\n-a -f 5 -r 10.0.0.2:82 -m -w 1\n"
      "-a -f 5 -r 10.0.0.3:0 -i -w 1 --tun-type gue --tun-port 6080 --tun-csum\n");
}

TEST_F(Load, KeepalivedWarnsOfExtraWordsAndUsesTheValue) {
  const auto loaded = file(
      "virtual_server 10.0.0.1 80 {\nprotocol TCP UDP\nreal_server 10.0.0.2 80 81 {\nweight 3 reverse\n"
      "TCP_CHECK {\nconnect_port 82 retry 2\n}\n}\n}\nSSL {\npassword top secret\n}\n");
  EXPECT_THAT(outcome(loaded), HasSubstr("-a -t 10.0.0.1:80 -r 10.0.0.2:80 -m -w 3\n"));
  EXPECT_THAT(loaded.value().warnings,
              ElementsAre(HasSubstr(":2: \"protocol\" takes one value"),
                          HasSubstr(":3: \"real_server\" takes at most two values"),
                          HasSubstr(":4: \"weight\" takes one value"),
                          "/etc/lb:6: \"connect_port\" takes one value, so 2 extra words are ignored",
                          "/etc/lb:11: \"password\" takes one value, so 1 extra word is ignored"));
  EXPECT_TRUE(loaded->mistakes.empty());
}

TEST_F(Load, KeepalivedKeywordsWithSeveralWordsGetNoWarning) {
  const auto loaded = file(
      "global_defs {\nsmtp_server 10.0.0.9 25\nlvs_timeouts tcp 5 udp 6\n}\n"
      "track_file f {\nfile /f\nweight 2 reverse\ninit_file 1 overwrite\n}\n"
      "vrrp_sync_group s {\ntrack_file {\nstate weight 2\n}\n}\n"
      "virtual_server_group g {\nfwmark 3 inet\n10.0.0.1 80\n}\n"
      "virtual_server group g {\nprotocol TCP\nreal_server 10.0.0.2 80 {\nnotify_up /up me us\n"
      "HTTP_GET {\nurl {\nstatus_code 200 301\n}\n}\n}\n}\n");
  EXPECT_THAT(loaded.value().warnings, testing::Each(testing::Not(HasSubstr("extra word"))));
}

TEST_F(Load, ResourceParameters) {
  EXPECT_EQ(resource({{"ip", "10.0.0.1"},
                      {"port", "www"},
                      {"persistence", "5min"},
                      {"netmask", "24"},
                      {"real_servers", "10.0.0.2,weight=3 10.0.0.5-10.0.0.6:8080,method=nat"}}),
            "-A -t 10.0.0.1:80 -s wlc -p 300 -M 255.255.255.0\n-a -t 10.0.0.1:80 -r 10.0.0.2:80 -g -w 3\n"
            "-a -t 10.0.0.1:80 -r 10.0.0.5:8080 -m -w 1\n-a -t 10.0.0.1:80 -r 10.0.0.6:8080 -m -w 1\n");
  const auto marked = load_parameters(
      {{"fwmark", "8"}, {"ip", "10.0.0.1"}, {"port", "80 90-99"}, {"real_servers", "10.0.0.2"}}, system);
  EXPECT_EQ(marked.value().config.services.at(0).mark_rules.at(1),
            (MarkRule{*parse_network("10.0.0.1"), Protocol::kTcp, 90, 99}));
  const Check& check = marked->config.services.at(0).servers.at(0).checks.at(0);
  EXPECT_TRUE(check.kind == CheckKind::kConnect && check.port == 80);
  EXPECT_THAT(resource({{"ip", "10.0.0.1"}, {"port", "80"}, {"real_servers", "10.0.0.2:81"}}),
              HasSubstr("cannot map port"));
  EXPECT_THAT(
      resource({{"ip", "10.0.0.1"}, {"port", "80"}, {"real_servers", "10.0.0.2"}, {"check_request", "/"}}),
      HasSubstr("check_request has no effect"));
  system.files["/etc/lb"] = "#";
  EXPECT_THAT(resource({{"configfile", "/etc/lb"}, {"port", "80"}}), HasSubstr("cannot be combined"));
}

}  // namespace
}  // namespace systole::balancer
