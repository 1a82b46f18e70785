#include "importers/import.h"

#include <gmock/gmock.h>

#include "balancer/config/memory_system.h"

namespace systole::importers {
namespace {

using testing::AllOf;
using testing::HasSubstr;
using testing::Not;

class Import : public testing::Test {
 protected:
  using File = std::pair<std::string, std::string>;

  // The configuration with one line for each statement, or the error. Sets the strings below.
  std::string run(Format format, const std::vector<File>& files, const std::string& nodes = "") {
    Request request{format, {}, nodes.empty() ? std::vector<Node>() : parse_nodes(nodes).value(), "/etc"};
    for (const auto& [name, content] : files) {
      system.files[name] = content;
      request.files.push_back(name);
    }
    request.fence_parameters = [&](const std::string& agent) {
      return fence_agents.contains(agent) ? std::optional(fence_agents.at(agent)) : std::nullopt;
    };
    request.interface_addresses = [&](const std::string& name) { return interfaces[name]; };
    const auto imported = import_files(request, system);
    if (!imported) return "error: " + imported.error().message;
    reports.clear();
    errors.clear();
    for (const Report& report : imported->reports)
      (report.kind == Report::Kind::kError ? errors : reports) += report.place + ": " + report.message + "\n";
    conf = imported->corosync_conf;
    std::erase(conf, '\t');
    std::string text = imported->configuration;
    for (std::size_t at = 0; (at = text.find("\\\n    ")) != std::string::npos;) text.erase(at, 6);
    return text;
  }
  std::string keepalived(const std::string& text, const std::string& nodes = "a,b") {
    return run(Format::kKeepalived, {{"k", text}}, nodes);
  }
  std::string pair(const std::string& first, const std::string& second, const std::string& nodes = "a,b") {
    return run(Format::kKeepalived, {{"1", first}, {"2", second}}, nodes);
  }
  std::string heartbeat(const std::string& settings, const std::string& resources) {
    return run(Format::kHeartbeat, {{"ha.cf", "node a b\n" + settings}, {"haresources", resources}});
  }
  std::string cman(const std::string& manager) {
    return run(Format::kCman,
               {{"c",
                 "<cluster name='x'><clusternodes><clusternode name='a'/><clusternode name='b' "
                 "nodeid='1'/><clusternode name='c'/></clusternodes>\n<rm>" +
                     manager + "</rm></cluster>"}});
  }
  // The services s1 on node a and s2 on node b. `second` begins with more attributes of s2.
  std::string on_each_node(const std::string& first, const std::string& second,
                           const std::string& more = "") {
    return cman(
        "<failoverdomains><failoverdomain name='a' restricted='1'><failoverdomainnode "
        "name='a'/></failoverdomain>"
        "<failoverdomain name='b' restricted='1'><failoverdomainnode "
        "name='b'/></failoverdomain></failoverdomains>"
        "<resources><script name='drbd' file='/etc/init.d/drbd'/><script name='lvm' "
        "file='/etc/init.d/clvmd'/>"
        "<clusterfs name='gfs' device='/dev/x' mountpoint='/x'/></resources>"
        "<service name='s1' domain='a'" +
        first + "</service><service name='s2' domain='b'" + second + "</service>" + more);
  }
  // The node a has one device, with the attributes `own`.
  std::string fenced(const std::string& agent, const std::string& shared, const std::string& own) {
    return run(
        Format::kCman,
        {{"c", "<cluster name='x'><clusternodes><clusternode name='a'><fence><method><device name='d' " +
                   own + "/></method></fence></clusternode></clusternodes>\n<fencedevices>" +
                   "<fencedevice name='d' agent='" + agent + "' " + shared + "/></fencedevices></cluster>"}});
  }
  static std::string instance(const std::string& name, const std::string& address, const std::string& more) {
    return "vrrp_instance " + name + " {\ninterface eth0\nvirtual_ipaddress {\n" + address + "\n}\n" + more +
           "\n}\n";
  }

  balancer::MemorySystem system;
  std::map<std::string, std::set<std::string>> fence_agents;  // The parameters of those that are installed.
  std::map<std::string, std::vector<balancer::Network>> interfaces;  // Of the host, which is lb1.
  std::string reports, errors, conf;
};

TEST_F(Import, NodeListsAreChecked) {
  EXPECT_EQ(parse_nodes("a=192.0.2.1+2001:db8::1, b").value()[0].addresses.size(), 2U);
  for (const char* wrong : {"", "a,A", "a=", "a;b", "a=x/y", "-a"}) EXPECT_FALSE(parse_nodes(wrong)) << wrong;
}

TEST_F(Import, EachNodesFileGivesItsPriorityAndAddress) {
  const std::string text =
      run(Format::kKeepalived,
          {{"1", instance("A", "192.0.2.9", "priority 90\nunicast_src_ip 192.0.2.1") +
                     instance("B", "192.0.2.8", "")},
           {"2", instance("other", "192.0.2.9/24", "priority 150\nnopreempt\nunicast_src_ip 192.0.2.2")}},
          "a,b");
  EXPECT_THAT(
      text, AllOf(HasSubstr("A 90: a\n"), HasSubstr("A 150: b\n"), HasSubstr("B rule -inf: #uname eq b\n"),
                  HasSubstr("group A ip-192.0.2.9 meta resource-stickiness=10000"), Not(HasSubstr("other"))));
  EXPECT_THAT(text, HasSubstr("params 1: rule #uname eq b cidr_netmask=24 "));
  EXPECT_THAT(
      conf, AllOf(HasSubstr("name: b\nring0_addr: 192.0.2.2\n"), HasSubstr("two_node: 1\nwait_for_all: 0")));
}

TEST_F(Import, ConditionalLinesAreReadForEachHost) {
  EXPECT_THAT(keepalived(instance("A", "192.0.2.9", "@east priority 10\n@west priority 20"), ""),
              AllOf(HasSubstr("A 10: east\n"), HasSubstr("A 20: west\n")));
  keepalived(instance("A", "192.0.2.9", "@east priority 10"));
  EXPECT_THAT(reports, HasSubstr("k:6: \"east\" is not among the nodes"));
}

TEST_F(Import, AnIpv6HostAddressIsDeprecatedUnlessTheFileSaysOtherwise) {
  const auto imported = [&](const std::string& address) { return keepalived(instance("A", address, "")); };
  for (const char* address : {"2001:db8::20", "2001:db8::20/128 dev eth1", "2001:db8::20/64 preferred_lft 0"})
    EXPECT_THAT(imported(address), HasSubstr(" preferred_lft=0 ")) << address;
  EXPECT_THAT(imported("2001:db8::20 preferred_lft forever"), HasSubstr(" preferred_lft=forever "));
  EXPECT_THAT(imported("2001:db8::20/128 preferred_lft 30"), HasSubstr(" preferred_lft=30 "));
  for (const char* address : {"2001:db8::20/64", "2001:db8::20/32", "192.0.2.9"})
    EXPECT_THAT(imported(address), Not(HasSubstr("preferred_lft"))) << address;
  EXPECT_THAT(keepalived(instance("A", "192.0.2.9", "virtual_ipaddress_excluded {\n2001:db8::20\n}")),
              HasSubstr(" preferred_lft=0 "));
}

TEST_F(Import, NopreemptNeedsStateBackup) {
  EXPECT_THAT(keepalived(instance("A", "192.0.2.9", "state MASTER\nnopreempt")),
              HasSubstr("resource-stickiness=0"));
  EXPECT_THAT(reports, HasSubstr("k:7: nopreempt has no effect"));
}

TEST_F(Import, NopreemptInOneFileProtectsOnlyTheOtherNode) {
  const auto file = [&](const std::string& more) {
    return "vrrp_script w {\nscript /bin/true\nweight -20\n}\n" +
           instance("A", "192.0.2.9", "track_script {\nw\n}\n" + more);
  };
  const auto imported = [&](const std::string& first, const std::string& second) {
    return run(Format::kKeepalived,
               {{"1", file("priority 100\n" + first)}, {"2", file("priority 90\n" + second)}}, "a,b");
  };
  EXPECT_THAT(imported("nopreempt", ""),
              AllOf(HasSubstr("resource-stickiness=0"),
                    HasSubstr("10000: #uname eq a and vrrp-A-state eq MASTER and track-w eq 1\n"),
                    HasSubstr("10000: #uname eq b and vrrp-A-state eq MASTER\n")));
  EXPECT_THAT(imported("", "nopreempt"), AllOf(HasSubstr("10000: #uname eq a and vrrp-A-state eq MASTER\n"),
                                               Not(HasSubstr("stays-on-b"))));
  EXPECT_THAT(imported("nopreempt", "nopreempt"),
              AllOf(HasSubstr("resource-stickiness=10000"), Not(HasSubstr("stays-on"))));
}

TEST_F(Import, AnAddressKeepsItsLabel) {
  EXPECT_THAT(keepalived(instance("A", "192.0.2.9 label eth0:web", "")), HasSubstr(" iflabel=web"));
  EXPECT_THAT(keepalived(instance("A", "192.0.2.9 label eth1:web", "")), HasSubstr(" label=eth1:web"));
  EXPECT_THAT(keepalived(instance("A", "192.0.2.9 label vip", "")), HasSubstr(" label=vip"));
  EXPECT_THAT(keepalived(instance("A", "192.0.2.9 label eth0", "")), Not(HasSubstr("label")));
  EXPECT_THAT(keepalived(instance("A", "192.0.2.9 dev v0 label v0:web", "virtual_router_id 7\nuse_vmac v0")),
              HasSubstr(" label=v0:web"));
  EXPECT_THAT(keepalived(instance("A", "2001:db8::9 label vip", "")), Not(HasSubstr("label")));
  EXPECT_THAT(reports, HasSubstr("an IPv6 address cannot have one"));
}

TEST_F(Import, TheChoiceAboutAHolderThatHangsIsNamed) {
  keepalived(instance("A", "192.0.2.9", ""));
  EXPECT_THAT(reports, AllOf(HasSubstr("a holder that hangs keeps"), HasSubstr("set conflict_check=0")));
}

TEST_F(Import, TrackersBecomeRules) {
  const std::string text = keepalived(
      "vrrp_script s {\nscript \"/bin/check http://h/?a=1&b=$2\"\n}\nvrrp_track_process p {\nprocess "
      "a.b\nweight "
      "-7\n}\ntrack_file f {\nfile /run/f\n}\n" +
      instance("A", "192.0.2.9",
               "track_script {\ns\nnone\n}\ntrack_process {\np\n}\ntrack_file {\nf weight 3\n}"));
  EXPECT_THAT(text, AllOf(HasSubstr(R"(script='/bin/check '"'"'http://h/?a=1&b=$2'"'"'' )"),
                          HasSubstr("rule -inf: track-s eq 0\n"),
                          HasSubstr("rule 7: not_defined track-p or track-p eq 1\n"),
                          HasSubstr("file=/run/f weight=3"), HasSubstr("rule track-f: defined track-f\n")));
  EXPECT_THAT(text, AllOf(HasSubstr(" 20000: A s-clone\n"), HasSubstr(" 7: A p-clone\n"),
                          HasSubstr(" 20000: A f-clone\n"), HasSubstr("rule 254: not_defined track-f\n")));
  EXPECT_THAT(reports, HasSubstr("\"none\" is not defined"));
}

TEST_F(Import, EveryRouterWaitsForItsNotifier) {
  const std::string text = keepalived(
      "vrrp_script s {\nscript /bin/true\n}\nvrrp_script w {\nscript /bin/true\nweight -60\n}\n" +
      instance(
          "A", "192.0.2.9",
          "priority 150\nadvert_int 2\ntrack_script {\ns\nw\n}\ntrack_interface {\nbond0\neth2 weight 5\n}"));
  EXPECT_THAT(
      text,
      AllOf(HasSubstr(R"(name=vrrp-A priority=150 advert_int=2 interfaces="eth0 bond0" )"
                      R"(fault_attributes=track-s weight_attributes="track-link-eth2=5 track-w=-60" )"
                      "params 1: rule #uname eq b priority=149 "),
            HasSubstr("A rule -inf: not_defined vrrp-A or vrrp-A eq 0\n"),
            HasSubstr("notify-A meta promotable=true priority=INFINITY\n"),
            HasSubstr("clone s-clone s meta priority=INFINITY\n"),
            HasSubstr("A:start notify-A-clone:promote symmetrical=false\n"), Not(HasSubstr("link-eth0"))));
}

TEST_F(Import, ASyncGroupHasANotifierForEachSetOfScripts) {
  const std::string text =
      keepalived(instance("A", "192.0.2.9", "notify /a\nnotify_master_rx_lower_pri /again") +
                 instance("B", "192.0.2.8", "") + "vrrp_sync_group G {\ngroup {\nA\nB\n}\nnotify /g\n}\n");
  EXPECT_THAT(text, AllOf(HasSubstr("name=vrrp-A notify=/a notify_master_rx_lower_pri=/again type=INSTANCE "),
                          HasSubstr("name=vrrp-G notify=/g type=GROUP instance=G "), HasSubstr("vrrp-A eq 0"),
                          Not(HasSubstr("vrrp-G eq 0")), Not(HasSubstr("vrrp-B"))));
  EXPECT_THAT(reports, Not(HasSubstr("rx_lower_pri")));
}

TEST_F(Import, EachNodeKeepsItsInterfaceScriptsAndMetrics) {
  const auto file = [](const std::string& nic, const std::string& peer, const std::string& more) {
    return "vrrp_script s {\nscript \"/check " + peer + "\"\n}\n" +
           instance("A", "192.0.2.9",
                    "interface " + nic + "\ntrack_script {\ns\n}\nnotify_backup \"/follow " + peer +
                        "\"\nvirtual_routes {\ndefault via 192.0.2.254 dev " + nic + more);
  };
  const std::string text =
      pair(file("eth0", "b", " metric 50\n}\nnotify_fault /only"), file("ens3", "a", " metric 60\n}"));
  for (const char* own : {"b nic=ens3 ", "b device=ens3 metric=60 ", "b script=\"/check a\" ",
                          "a notify_fault=/only ", "b notify_backup=\"/follow a\" interfaces=ens3 "})
    EXPECT_THAT(text, HasSubstr(std::string("rule #uname eq ") + own));
  EXPECT_THAT(text, HasSubstr("device=eth0 metric=50 "));
  EXPECT_EQ(errors, "");
}

TEST_F(Import, ATrackerOfOneNodeLeavesTheOtherAlone) {
  const auto with = [&](const std::string& weight) {
    return pair("vrrp_script s {\nscript /check\nweight " + weight + "\n}\n" +
                    instance("A", "192.0.2.9", "track_script {\ns\n}"),
                instance("A", "192.0.2.9", ""));
  };
  EXPECT_THAT(with("0"), HasSubstr("#uname eq b script=true op"));
  EXPECT_THAT(with("-5"), HasSubstr("#uname eq b script=true op"));
  EXPECT_THAT(with("5"), HasSubstr("#uname eq b script=true reverse=true op"));
}

TEST_F(Import, WhatOneConfigurationCannotExpressIsAnError) {
  pair(instance("A", "192.0.2.9\n192.0.2.8", ""), instance("A", "192.0.2.9", ""));
  EXPECT_THAT(errors, HasSubstr("2:1: \"ip-192.0.2.8\" of 1:5 is missing here"));
  pair(instance("A", "192.0.2.9", ""), instance("A", "192.0.2.9", "interface ens3"), "");
  EXPECT_THAT(errors, HasSubstr("nic of \"ip-192.0.2.9\" differs between the files; name their nodes"));
}

TEST_F(Import, NodesWithOtherVirtualServersKeepTheirOwnFile) {
  const auto file = [](const std::string& server) {
    return instance("A", "192.0.2.9", "") + "virtual_server 192.0.2.9 3306 {\nreal_server " + server +
           " 3306 {\n}\n}\n";
  };
  EXPECT_THAT(pair(file("192.0.2.1"), file("192.0.2.2")),
              AllOf(HasSubstr("configfile=/etc/1 "), Not(HasSubstr("/etc/2"))));
  EXPECT_THAT(reports, HasSubstr("on its own node, this file must be at \"/etc/1\""));
  pair(file("192.0.2.1"), file("192.0.2.1"));
  EXPECT_THAT(reports, Not(HasSubstr("on its own node")));
}

TEST_F(Import, ScriptsThatStopKeepalivedAreFoundWhereverTheyAreNamed) {
  system.files["/srv/down"] = "#!/bin/sh\n/srv/lib/leave now\n";
  system.files["/srv/lib/leave"] = "#!/bin/sh\n\npkill keepalived\n";
  for (const std::string& text :
       {"vrrp_script s {\nscript \"/bin/bash /srv/down\"\n}\n" +
            instance("A", "192.0.2.9", "track_script {\ns\n}"),
        instance("A", "192.0.2.9", "notify_fault /srv/down"),
        std::string(
            "virtual_server 192.0.2.9 80 {\nreal_server 192.0.2.1 80 {\nnotify_down /srv/down\n}\n}\n")}) {
    keepalived(text);
    EXPECT_THAT(errors, AllOf(HasSubstr("line 3 of \"/srv/lib/leave\" stops keepalived"),
                              HasSubstr("`{ crm node standby || COMMAND; }`")));
  }
  keepalived(instance("A", "192.0.2.9", "notify /srv/absent"));
  EXPECT_THAT(reports, HasSubstr("\"/srv/absent\" cannot be read here"));
}

TEST_F(Import, WhatAScriptDoesWithKeepalivedIsToldApart) {
  const auto errors_of = [&](const std::string& script) {
    system.files["/check"] = script;
    keepalived("vrrp_script s {\nscript /check\n}\n" + instance("A", "192.0.2.9", "track_script {\ns\n}"));
    return errors;
  };
  for (const char* script :
       {"systemctl stop keepalived.service", "[ $n = 0 ] && /etc/init.d/keepalived stop",
        "sudo killall -9 keepalived", "kill $(cat /run/keepalived.pid)", "p=`pidof keepalived`\nkill $p",
        "os.system('service keepalived stop')", "ps ax | grep [k]eepalived | awk '{print $1}' | xargs kill"})
    EXPECT_THAT(errors_of(script), HasSubstr("stops keepalived")) << script;
  EXPECT_THAT(errors_of("systemctl start keepalived"), HasSubstr("{ crm node online ||"));
  EXPECT_THAT(errors_of("systemctl restart keepalived"), HasSubstr("restarts keepalived"));
  EXPECT_THAT(errors_of("killall -0 keepalived"), HasSubstr("looks for keepalived's process"));
  const char* const advised_restart =
      "{ setsid -w sh -c 'crm -w node standby && crm node online' >/dev/null 2>&1 || service keepalived "
      "restart; }";
  for (const char* script :
       {"# systemctl stop keepalived", "echo 'would stop keepalived; kill it' >>/var/log/keepalived.log",
        "pkill -F /etc/keepalived/nginx.pid", "check || { crm node standby || systemctl stop keepalived; }",
        advised_restart})
    EXPECT_EQ(errors_of(script), "") << script;
}

TEST_F(Import, TheRingIsPutOnTheInstancesInterfaceOrItsAddressesAreAskedFor) {
  const std::string file = instance("A", "192.0.2.9", "");
  interfaces["eth0"] = {*balancer::parse_network("192.0.2.1/24")};
  system.files["/etc/hosts"] = "198.51.100.1 lb1\n192.0.2.1 lb1\n192.0.2.2 lb2.example.org lb2\n";
  pair(file, file, "lb1,lb2");
  EXPECT_THAT(conf, AllOf(HasSubstr("ring0_addr: 192.0.2.1\n"), HasSubstr("ring0_addr: 192.0.2.2\n")));
  EXPECT_THAT(errors + reports, Not(HasSubstr("the ring")));
  pair(file, file, "lb1=198.51.100.1,lb2=198.51.100.2");
  EXPECT_THAT(errors, HasSubstr("the ring would use another network for lb1 (198.51.100.1) and lb2"));
  pair(file, file, "lb1,lb3");
  EXPECT_THAT(errors, HasSubstr("--nodes lb1=192.0.2.1,lb3=ADDRESS"));
  pair(file, file, "lb1=192.0.2.1+198.51.100.1,lb2=192.0.2.2+198.51.100.2");
  EXPECT_EQ(errors, "");
  EXPECT_THAT(reports, HasSubstr("the ring has another way than \"eth0\""));
}

TEST_F(Import, OnAnotherHostTheFilesTellOfVrrpsNetwork) {
  keepalived(instance("A", "192.0.2.9", "unicast_src_ip 192.0.2.1\nunicast_peer {\n203.0.113.2/24\n}"));
  EXPECT_THAT(conf, HasSubstr("name: b\nring0_addr: 203.0.113.2\n"));
  keepalived(instance("A", "192.0.2.9/24", ""), "a=198.51.100.1,b=198.51.100.2");
  EXPECT_THAT(errors, HasSubstr("would use another network"));
  keepalived(instance("A", "192.0.2.9", ""));
  EXPECT_EQ(errors, "");
  EXPECT_THAT(reports, HasSubstr("the ring's network is not known"));
}

// The names and addresses are those that keepalived 2.2.7 gives.
TEST_F(Import, VirtualMacsKeepTheirAddressesAndNames) {
  const std::string text = keepalived(
      instance("A", "192.0.2.1\n192.0.2.2 dev eth1\n192.0.2.3 dev eth1 use_vmac\n192.0.2.4 dev vrrp.7",
               "virtual_router_id 7\nuse_vmac\ntrack_interface {\nvrrp.7\nfoo\n}") +
      instance("B", "2001:db8::1", "virtual_router_id 7\nuse_vmac") +
      instance("C", "192.0.2.5\n192.0.2.6 dev eth1",
               "virtual_router_id 26\nuse_vmac foo 2:0:0:0:1\nuse_vmac_addr"));
  for (const auto& [ip, nic, rest] :
       {std::tuple("192.0.2.1", "eth0", "virtual_mac=00:00:5e:00:01:07 virtual_nic=vrrp.7"),
        {"192.0.2.2", "eth1", "meta"},
        {"192.0.2.3", "eth1", "virtual_mac=00:00:5e:00:01:07 virtual_nic=vrrp1.7"},
        {"192.0.2.4", "eth0", "virtual_mac=00:00:5e:00:01:07 virtual_nic=vrrp.7"},
        {"2001:db8::1", "eth0", "virtual_mac=00:00:5e:00:02:07 virtual_nic=vrrp6.7"},
        {"192.0.2.5", "eth0", "virtual_mac=02:00:00:00:01:1a virtual_nic=foo"},
        {"192.0.2.6", "eth1", "virtual_mac=02:00:00:00:01:1a virtual_nic=vrrp.26"}})
    EXPECT_THAT(text, testing::ContainsRegex(
                          fmt::format("ip={} [^\n]*nic={} [^\n]*status=false {} ", ip, nic, rest)));
  EXPECT_THAT(text, AllOf(Not(HasSubstr("link-vrrp")), Not(HasSubstr("link-foo"))));
  EXPECT_THAT(keepalived(instance("A", "192.0.2.1", "use_vmac")),
              HasSubstr("k:6: a virtual MAC address needs"));
  EXPECT_THAT(keepalived(instance("A", "192.0.2.1", "use_vmac x 1:0:0:0:0")), HasSubstr("not a unicast"));
}

TEST_F(Import, AnInstanceOverridesTheGlobalRefresh) {
  const auto with = [&](const std::string& own) {
    return keepalived("global_defs {\nvrrp_garp_master_refresh 60\nvrrp_garp_master_refresh_repeat 2\n}\n" +
                      instance("A", "192.0.2.1", own));
  };
  EXPECT_THAT(with(""), HasSubstr("arp_count_refresh=2 arp_refresh_interval=60 "));
  EXPECT_THAT(with("garp_master_refresh 0"), Not(HasSubstr("refresh")));
  EXPECT_THAT(with("garp_master_refresh 14\ngarp_master_refresh_repeat 3"),
              AllOf(HasSubstr("arp_count_refresh=3 arp_refresh_interval=14 "), HasSubstr("interval=7s")));
  with("garp_master_refresh 61");
  EXPECT_THAT(reports, HasSubstr("every 60 s, and not every 61 s"));
}

TEST_F(Import, PreemptDelayCountsWhereKeepalivedHeedsIt) {
  EXPECT_THAT(run(Format::kKeepalived,
                  {{"k", instance("A", "192.0.2.1", "priority 150\npreempt_delay 4.2")},
                   {"l", instance("A", "192.0.2.1", "")}},
                  "a,b"),
              AllOf(HasSubstr("delay=5 node_delays=\"b=0\""), HasSubstr("A-delay 300: a")));
  for (const std::string more : {"state MASTER", "nopreempt", "strict_mode"}) {
    EXPECT_THAT(keepalived(instance("A", "192.0.2.1", "preempt_delay 9\n" + more)),
                Not(HasSubstr("vrrp-preempt")));
    EXPECT_THAT(reports, HasSubstr("k:6: preempt_delay is left out"));
  }
}

TEST_F(Import, WhatHasNoEquivalentIsReportedByLine) {
  keepalived(instance("A", "192.0.2.9 scope link",
                      "use_ipvlan\nvirtual_routes {\nblackhole 198.51.100.0/24\n}\npriorty 3") +
             "static_routes {\n}\n");
  EXPECT_THAT(
      reports,
      AllOf(HasSubstr("k:4: scope"), HasSubstr("k:6: use_ipvlan"),
            HasSubstr("k:8: the route is not imported: the Route agent does not support \"blackhole\""),
            HasSubstr("did you mean priority?"), HasSubstr("k:12: static_routes")));
  heartbeat("serial /dev/ttyS0\ndeadtme 3\nrespawn root /opt/x", "");
  EXPECT_THAT(reports, AllOf(HasSubstr("ha.cf:2: serial"), HasSubstr("did you mean deadtime?"),
                             HasSubstr("ha.cf:4: \"x\"")));
  EXPECT_THAT(cman("<service name='s' nfslock='1'><ip address='192.0.2.9'/>\n<ASEHAagent "
                   "name='y'/></service>\n<events/>"),
              HasSubstr("target-role=Stopped"));
  EXPECT_THAT(reports, AllOf(HasSubstr("c:2: nfslock of <service>"), HasSubstr("c:3: <ASEHAagent>"),
                             HasSubstr("c:4: <events>")));
}

TEST_F(Import, ARouteWithSeveralGatewaysIsReported) {
  keepalived(instance("A", "192.0.2.9", "virtual_routes {\n198.51.100.0/24 via 192.0.2.1 or 192.0.2.2\n}"));
  EXPECT_THAT(reports, HasSubstr("does not support several gateways"));
}

TEST_F(Import, PastedBlanksInQuotedValuesAreReported) {
  EXPECT_THAT(keepalived("vrrp_script s {\nscript \"/bin/pgrep\u00a0-x\u00a0 a\u200bb\"\n}\n" +
                         instance("A", "192.0.2.9", "track_script {\ns\n}")),
              HasSubstr("script=\"/bin/pgrep -x ab\""));
  EXPECT_THAT(reports,
              HasSubstr("k:2: a quoted value has a no-break or zero-width space; it is imported with"));
  keepalived(
      "virtual_server 192.0.2.9 80 {\nreal_server 192.0.2.1 80 {\nMISC_CHECK {\nmisc_path "
      "\"/bin/a\u00a0b\"\n}\n}\n}\n");
  EXPECT_THAT(reports, HasSubstr("k:4: a quoted value has a no-break or zero-width space; correct it"));
  cman("<service name='s'><apache name='w' httpd_options=\"-D\u00a0X\"/></service>");
  EXPECT_THAT(reports, HasSubstr("c:2: httpd_options has a no-break"));
}

TEST_F(Import, LabelsAndUuidsBecomeWhatTheFilesystemAgentTakes) {
  const std::vector<std::pair<std::string, std::string>> devices = {
      {"LABEL=/data", "\"-L /data\""},
      {"LABEL=\"x\"", "\"-L x\""},
      {"UUID=0a-1b", "\"-U 0a-1b\""},
      {"PARTUUID=0a-01", "/dev/disk/by-partuuid/0a-01"},
      {"/dev/sda1", "/dev/sda1"}};
  for (const auto& [old, now] : devices) {
    EXPECT_THAT(heartbeat("", "a Filesystem::" + old + "::/d::ext4"), HasSubstr("device=" + now + " "));
    EXPECT_THAT(cman("<service name='s'><fs name='f' mountpoint='/d' device='" + old + "'/></service>"),
                HasSubstr("device=" + now + " "));
  }
  EXPECT_THAT(cman("<service name='s'><fs name='f' mountpoint='/d' device='LABEL=my data'/></service>"),
              HasSubstr(R"(/dev/disk/by-label/my\x20data)"));
  EXPECT_THAT(heartbeat("", "a Filesystem::LABEL=::/d"), HasSubstr("error: haresources:1: "));
}

TEST_F(Import, HeartbeatsOwnScriptsNeedNoArguments) {
  EXPECT_THAT(heartbeat("", "a drbddisk drbdupper nfs"),
              AllOf(HasSubstr("drbddisk heartbeat:drbddisk "), HasSubstr("drbdupper heartbeat:drbdupper "),
                    HasSubstr("nfs service:nfs ")));
}

TEST_F(Import, OnlyHeartbeatsIPaddr2SupportsLvs) {
  for (const char* word :
       {"IPaddr2::192.0.2.9/24/eth0", "IPaddr2::192.0.2.9", "/etc/ha.d/resource.d/IPaddr2::192.0.2.9/24"})
    EXPECT_THAT(heartbeat("", std::string("a ") + word), HasSubstr(" lvs_support=true ")) << word;
  for (const char* word : {"192.0.2.9", "IPaddr::192.0.2.9", "IPv6addr::2001:db8::9", "IPaddr2::2001:db8::9"})
    EXPECT_THAT(heartbeat("", std::string("a ") + word), Not(HasSubstr("lvs_support"))) << word;
  EXPECT_THAT(reports, HasSubstr("haresources:1: 2001:db8::9 gets no lvs_support"));
}

TEST_F(Import, CmanQuorumSettingsThatAreLeftOutAreReported) {
  const auto import = [&](const std::string& settings, const std::string& third) {
    run(Format::kCman, {{"c", "<cluster name='x'><cman " + settings +
                                  "/><clusternodes><clusternode name='a'/><clusternode name='b'/>" + third +
                                  "</clusternodes></cluster>"}});
    return reports;
  };
  EXPECT_THAT(
      import("expected_votes='1' two_node='1'", "<clusternode name='c'/>"),
      AllOf(HasSubstr("there are 3 votes, and quorum needs 2"), HasSubstr("two_node is not imported")));
  EXPECT_THAT(import("expected_votes='1' two_node='1'", ""), Not(HasSubstr("not imported")));
  EXPECT_THAT(import("expected_votes='3'", "<clusternode name='c'/>"), Not(HasSubstr("not imported")));
}

TEST_F(Import, ErrorsNameFileAndLine) {
  EXPECT_THAT(keepalived(instance("A", "192.0.2.9", "priority high")), HasSubstr("error: k:6: "));
  EXPECT_THAT(keepalived(instance("A", "192.0.2.9", "notify \"/bin/x\\nproperty a=b\"")),
              HasSubstr("control character"));
  EXPECT_THAT(keepalived("node a b\n"), HasSubstr("is this a keepalived.conf?"));
  EXPECT_THAT(heartbeat("deadtime soon", ""), HasSubstr("error: ha.cf:2: "));
  EXPECT_THAT(heartbeat("", "\na IPaddr::192.0.2.300"), HasSubstr("error: haresources:2: "));
  EXPECT_THAT(cman("\n<service>"), HasSubstr("error: c:3: this is not valid XML"));
}

TEST_F(Import, AMisspeltBlockGetsItsSuggestionWhenNothingIsLeftToImport) {
  const std::string misspelt = "virtaul_server 192.0.2.9 80 {\n}\n";
  EXPECT_THAT(keepalived(misspelt), AllOf(HasSubstr("error: k: there is no vrrp_instance"),
                                          HasSubstr("k:1: "), HasSubstr("did you mean virtual_server?")));
  EXPECT_THAT(keepalived("vrrp_instnace A {\n}\n"), HasSubstr("did you mean vrrp_instance?"));
  keepalived(misspelt + instance("A", "192.0.2.9", ""));
  EXPECT_THAT(reports, HasSubstr("did you mean virtual_server?"));
}

TEST_F(Import, ADirectorThatCannotStartIsAnError) {
  const auto service = [&](const std::string& check) {
    keepalived("virtual_server 192.0.2.9 80 {\nreal_server 192.0.2.1 80 {\n" + check + " {\n}\n}\n}\n" +
               instance("A", "192.0.2.9", ""));
    return errors;
  };
  EXPECT_EQ(service("TCP_CHECK"), "");
  EXPECT_THAT(service("BFD_CHECK"), AllOf(HasSubstr("k:3: "), HasSubstr("The director cannot start")));

  const auto director = [&](const std::string& server) {
    system.files["shop.cf"] = "virtual=192.0.2.9:80\n\treal=" + server + ":80 gate\n";
    heartbeat("", "a ldirectord::shop.cf 192.0.2.9");
    return errors;
  };
  EXPECT_EQ(director("192.0.2.1"), "");
  EXPECT_THAT(director("192.0.2.300"),
              AllOf(HasSubstr("shop.cf:2: "), HasSubstr("The director cannot start")));
  EXPECT_EQ(director("web1.example.org"), "");
  EXPECT_THAT(reports, HasSubstr("shop.cf: the file is not checked"));
  heartbeat("", "a ldirectord::/etc/absent.cf");
  EXPECT_THAT(errors + reports, HasSubstr("\"/etc/absent.cf\" cannot be read here, so it is not checked"));
}

TEST_F(Import, HeartbeatScriptsKeepTheirArguments) {
  system.files["resource.d/mine"] = "#!/bin/sh";
  EXPECT_THAT(
      heartbeat(
          "",
          "\xef\xbb\xbf"
          "A\xc2\xa0IPv6addr::2001:db8::9/64/eth1 mine tool::x'y::$z meta 192.0.2.9/255.255.255.128\r\n"),
      AllOf(HasSubstr("ip=2001:db8::9 cidr_netmask=64 nic=eth1"), HasSubstr("mine heartbeat:mine "),
            HasSubstr("heartbeat:tool params 1=\"x'y\" 2='$z'"), HasSubstr("meta-2 service:meta"),
            HasSubstr("cidr_netmask=25"), HasSubstr(" 100: a\n")));
}

TEST_F(Import, HeartbeatDevicesAndPingGroups) {
  system.files["/etc/ha.d/pdu"] = "# address user password\n192.0.2.5 u p\n";
  EXPECT_THAT(
      heartbeat("stonith baytech /etc/ha.d/pdu\nstonith_host A ssh a b\nping_group g 192.0.2.1 192.0.2.2\n"
                "respawn hacluster /usr/lib/heartbeat/ipfail\ndeadtime 1500ms\nudpport 694",
                "a 192.0.2.9"),
      AllOf(HasSubstr("ipaddr=192.0.2.5 login=u password=p"), HasSubstr("hostlist=\"a b\""),
            HasSubstr("fence-ssh rule -inf: #uname ne a\n"), HasSubstr("ping-g-score number:gt 0"),
            Not(HasSubstr("stonith-enabled"))));
  EXPECT_THAT(
      conf, AllOf(HasSubstr("token: 1500\n"), HasSubstr("mcastport: 694\n"), Not(HasSubstr("wait_for_all"))));
}

TEST_F(Import, HeartbeatAndKeepalivedKeepTheirWholeDetectionTime) {
  const auto no_wait = HasSubstr("systole {\nwait_for_consensus: no\n}\n");
  heartbeat("deadtime 10", "a 192.0.2.9");
  EXPECT_THAT(conf, AllOf(HasSubstr("token: 10000\n"), no_wait));
  keepalived(instance("v", "192.0.2.9", ""));
  EXPECT_THAT(conf, AllOf(HasSubstr("token: 2689\nhold: 100\n"), no_wait));
  keepalived(instance("v", "192.0.2.9", "version 3\nadvert_int 0.1"));
  EXPECT_THAT(conf, AllOf(HasSubstr("token: 250\nhold: 10\n"), no_wait));
  EXPECT_THAT(reports, HasSubstr("after about 260 to 270 ms, and with keepalived after 260 to 360 ms"));
}

TEST_F(Import, KeepalivedsPatienceFollowsVersionPriorityAndMissedAdvertisements) {
  const auto expect = [&](const std::string& text, int least, int most) {
    keepalived(text);
    EXPECT_THAT(reports, AllOf(HasSubstr(fmt::format("after about {} to", least)),
                               HasSubstr(fmt::format("keepalived after {} to {} ms", least, most))))
        << text;
  };
  const std::string globals = "global_defs {\nvrrp_version 3\nvrrp_down_timer_adverts 5\n}\n";
  expect(instance("v", "192.0.2.9", "advert_int 3"), 6609, 9609);
  expect(instance("v", "192.0.2.9", "advert_int 3\nversion 3"), 7828, 10828);
  expect(instance("v", "2001:db8::9", "advert_int 0.1"), 260, 360);
  expect(instance("v", "192.0.2.9", "priority 64"), 2750, 3750);
  expect(instance("v", "192.0.2.9", "priority 250"), 2609, 3609);  // The backup's is not known.
  expect(globals + instance("v", "192.0.2.9", "advert_int 0.1"), 460, 560);
  expect(globals + instance("v", "192.0.2.9", "advert_int 3\nversion 2\ndown_timer_adverts 2"), 3609, 6609);
  run(Format::kKeepalived,
      {{"a", instance("v", "192.0.2.9", "priority 250")}, {"b", instance("v", "192.0.2.9", "priority 192")}},
      "a,b");
  EXPECT_THAT(reports, HasSubstr("keepalived after 2250 to 3250 ms if the backup has priority 192"));
}

TEST_F(Import, KeepalivedTimersThatChangeAreReported) {
  keepalived(instance("v", "192.0.2.9", "advert_int 0.1"));
  EXPECT_THAT(conf, HasSubstr("token: 2689\n"));
  EXPECT_THAT(reports, HasSubstr("advert_int is taken as 1000 ms: VRRP version 2"));
  keepalived(instance("v", "192.0.2.9", "version 3\nadvert_int 0.01"));
  EXPECT_THAT(conf, HasSubstr("token: 100\n"));
  EXPECT_THAT(reports, HasSubstr("keepalived after 26 to 36 ms"));
  EXPECT_THAT(reports, HasSubstr("priority 100; token in corosync.conf is at its limit"));
  keepalived(instance("v", "192.0.2.9", "version 3\nadvert_int 0.1") + instance("w", "192.0.2.10", ""));
  EXPECT_THAT(conf, HasSubstr("token: 2689\n"));
  EXPECT_THAT(reports, HasSubstr("this instance gets the slower timers of k:"));
  keepalived("vrrp_script s {\nscript /bin/true\ninterval 0.5\n}\n" +
             instance("v", "192.0.2.9", "track_script {\ns\n}"));
  EXPECT_THAT(reports, HasSubstr("rounded up to whole seconds"));
}

TEST_F(Import, CmanKeepsTokenAndConsensus) {
  const auto conf_of = [&](const std::string& totem, const std::string& third = "") {
    run(Format::kCman, {{"c", "<cluster name='x'><totem " + totem +
                                  "/><clusternodes><clusternode name='a'/><clusternode name='b'/>" + third +
                                  "</clusternodes></cluster>"}});
    return conf;
  };
  EXPECT_THAT(conf_of(""), HasSubstr("token: 10000\nconsensus: 2000\n"));
  EXPECT_THAT(conf_of("token='5000'"), HasSubstr("consensus: 1000\n"));
  EXPECT_THAT(conf_of("token='500'"), HasSubstr("consensus: 200\n"));
  EXPECT_THAT(conf_of("token='33000'"), HasSubstr("consensus: 2000\n"));
  EXPECT_THAT(conf_of("", "<clusternode name='c'/>"), HasSubstr("token: 10000\nconsensus: 12000\n"));
  EXPECT_THAT(conf_of("consensus='4800'"),
              AllOf(HasSubstr("consensus: 4800\n"), Not(HasSubstr("wait_for_consensus"))));
  EXPECT_THAT(reports, Not(HasSubstr("consensus")));
}

TEST_F(Import, ALongSecretStaysTheKeyAndIsNeverShown) {
  const std::string text =
      run(Format::kHeartbeat, {{"one", "node a\n"}, {"two", "auth 2\n1 crc\n2 sha1 0123456789abcdefg\n"}});
  EXPECT_THAT(conf, HasSubstr("keyfile: /etc/two\n"));
  EXPECT_THAT(text + conf + reports, Not(HasSubstr("0123456789")));
}

TEST_F(Import, CmanFillsInWhatTodaysAgentsNeed) {
  const std::string text = cman(
      "<service name='s'><mysql name='m' listen_address='192.0.2.9'/>"
      "<nfsclient name='x' path='/x' target='*'/><nfsclient name='y' path='/y' target='*' "
      "options='rw,fsid=5'/></service>");
  EXPECT_THAT(
      text, AllOf(HasSubstr("additional_parameters=\"--bind-address=192.0.2.9\""),
                  testing::ContainsRegex("directory=/x fsid=[0-9]{6}"), HasSubstr("\"rw,fsid=5\" fsid=5 ")));
}

TEST_F(Import, CmanDevicesNameTheirMachineOnce) {
  const std::string uuid = "42000000-0000-0000-0000-00000000aB01";
  EXPECT_THAT(fenced("fence_vmware_soap", "", "port='vm 1' uuid='" + uuid + "'"),
              HasSubstr("params pcmk_host_map=a:" + uuid + " op"));
  EXPECT_THAT(reports, HasSubstr("c:1: port is left out"));
  EXPECT_THAT(fenced("fence_vmware_soap", "", "uuid='42 00' port='vm1'"),
              HasSubstr("params pcmk_host_map=a:vm1 op"));
  EXPECT_THAT(reports, HasSubstr("c:1: uuid is left out"));
  for (const char* own :
       {"port='m' uuid=''", "uuid='m'", "partition='m'", "domain='m' port='m'", "vmname='m'"}) {
    EXPECT_THAT(fenced("fence_x", "", own), HasSubstr("params pcmk_host_map=a:m op")) << own;
    EXPECT_EQ(reports, "") << own;
  }
  EXPECT_THAT(fenced("fence_x", "port='all'", "port='my vm'"),
              HasSubstr("params port=\"my vm\" pcmk_host_list=a op"));
}

TEST_F(Import, CmanNodeNamesOfDevices) {
  for (const std::string name : {"node", "nodename"}) {
    EXPECT_THAT(fenced("fence_scsi", "", name + "='a.example.org'"), HasSubstr("params pcmk_host_list=a op"));
    EXPECT_THAT(reports, HasSubstr("c:1: " + name + " is left out"));
  }
  EXPECT_THAT(fenced("fence_kdump", "", "nodename='a'"), HasSubstr("params pcmk_host_list=a op"));
  EXPECT_THAT(fenced("fence_kdump", "", "nodename='a-dump'"),
              HasSubstr("params pcmk_host_argument=nodename pcmk_host_map=a:a-dump op"));
}

TEST_F(Import, CmanFenceAttributesThatTheInstalledAgentLacksAreLeftOut) {
  const auto imported = [&] {
    return fenced("fence_x", "hostname='h' udpport='9' power-wait='4' vmpasswd='sesame'", "slot='7'");
  };
  EXPECT_THAT(imported(),
              HasSubstr("params ipaddr=h ipport=9 power-wait=4 vmpasswd=sesame slot=7 pcmk_host_list"));
  fence_agents["fence_x"] = {"hostname", "ipport", "power_wait"};
  EXPECT_THAT(imported(), HasSubstr("params hostname=h ipport=9 power_wait=4 pcmk_host_list=a op"));
  EXPECT_THAT(reports,
              AllOf(HasSubstr("c:2: vmpasswd is left out: the installed fence_x has no such parameter\n"),
                    HasSubstr("c:1: slot is left out"), HasSubstr("If it named the machine of a,"),
                    Not(HasSubstr("sesame"))));
}

TEST_F(Import, CmanExclusiveServicesTakeAllCapacityOfANode) {
  const auto imported = [&](const std::string& web_domain) {
    return cman(
        "<failoverdomains><failoverdomain name='a'><failoverdomainnode name='a'/></failoverdomain>"
        "<failoverdomain name='ab' restricted='1' ordered='1'><failoverdomainnode name='a' priority='1'/>"
        "<failoverdomainnode name='b' priority='2'/></failoverdomain>"
        "<failoverdomain name='c' restricted='1'><failoverdomainnode "
        "name='c'/></failoverdomain></failoverdomains>"
        "<vm name='web' domain='" +
        web_domain +
        "'/><service name='db' exclusive='1' domain='ab'>"
        "<ip address='192.0.2.8'/></service>");
  };
  EXPECT_THAT(imported(""), AllOf(HasSubstr("node c utilization service-slots=1000\n"),
                                  HasSubstr("ip=192.0.2.8 utilization service-slots=1000 "),
                                  HasSubstr(" utilization service-slots=1 "),
                                  HasSubstr(" web-holder meta resource-stickiness=100000\n"),
                                  HasSubstr("db ip-192.0.2.8 db-holder meta resource-stickiness=1\n"),
                                  HasSubstr("placement-strategy=minimal"), Not(HasSubstr("colocation"))));
  EXPECT_THAT(reports, Not(HasSubstr("fail back")));
  EXPECT_THAT(imported("c"), Not(HasSubstr("service-slots=1 ")));
  EXPECT_THAT(imported("a"), AllOf(HasSubstr(" web-holder meta resource-stickiness=1\n"),
                                   HasSubstr("db ip-192.0.2.8 db-holder meta resource-stickiness=100000\n")));
  EXPECT_THAT(reports, HasSubstr("does not fail back, because it could displace \"vm:web\""));
  EXPECT_THAT(cman("<vm name='web' exclusive='0'/>"), Not(HasSubstr("service-slots")));
}

TEST_F(Import, CmanScriptsOnEachNodeBecomeClonesInTheirOrder) {
  const std::string stack = "><script ref='drbd'><script ref='lvm'><clusterfs ref='gfs'/></script></script>";
  EXPECT_THAT(on_each_node(stack, stack),
              AllOf(HasSubstr("clone drbd-clone drbd meta interleave=true\n"),
                    HasSubstr("drbd-clone rule -inf: #uname ne a and #uname ne b\n"),
                    HasSubstr("gfs-clone rule -inf: #uname ne a and #uname ne b\n"),
                    HasSubstr("Mandatory: drbd-clone lvm-clone\n"), HasSubstr("inf: lvm-clone drbd-clone\n"),
                    HasSubstr("Mandatory: lvm-clone gfs-clone\n"), Not(HasSubstr("group"))));
  EXPECT_THAT(reports, Not(HasSubstr("active twice")));
  EXPECT_THAT(on_each_node(stack, stack, "<service name='any'><clusterfs ref='gfs'/></service>"),
              AllOf(HasSubstr("Optional: lvm-clone gfs-clone\n"), Not(HasSubstr("gfs-clone rule"))));
  EXPECT_THAT(on_each_node(stack, stack, "<vm name='guest' depend='service:s1'/>"),
              AllOf(HasSubstr("Mandatory: gfs-clone s1\n"), HasSubstr("Mandatory: s1 guest\n"),
                    Not(HasSubstr("group s2"))));
  EXPECT_THAT(
      on_each_node(
          " autostart='0'><script name='x' file='/etc/init.d/drbd'><ip address='192.0.2.1'/></script>",
          " autostart='0'><script name='y' file='/etc/rc.d/init.d/drbd'/>"),
      AllOf(HasSubstr("clone x-clone x meta interleave=true target-role=Stopped\n"),
            HasSubstr("group s1 ip-192.0.2.1 "), HasSubstr("Mandatory: x-clone s1\n"),
            Not(HasSubstr("primitive y"))));
}

TEST_F(Import, CmanScriptsThatNoCloneCanStandForAreProbedOnTheirOwnNodes) {
  const std::string script = "><script ref='drbd'/>";
  for (const std::string& second :
       {" autostart='0'" + script, " depend='s1'" + script, " exclusive='1'" + script,
        script + "<fs name='f' device='/dev/f' mountpoint='/f'/>"}) {
    EXPECT_THAT(
        on_each_node(script, second),
        AllOf(HasSubstr(" resource-discovery=never rule -inf: #uname ne a\n"),
              HasSubstr(" resource-discovery=never rule -inf: #uname ne b\n"), Not(HasSubstr("clone"))))
        << second;
    EXPECT_THAT(reports, Not(HasSubstr("active twice")));
  }
  EXPECT_THAT(on_each_node(script, script,
                           "\n<service name='any'><script name='z' file='/etc/init.d/drbd'/></service>"),
              Not(HasSubstr("clone")));
  EXPECT_THAT(reports, HasSubstr("c:3: this <script> is in use already"));
}

TEST_F(Import, CmanDomainsRecoveryAndDependencies) {
  const std::string text = cman(
      "<failoverdomains><failoverdomain name='d' ordered='1' restricted='1'><failoverdomainnode name='A' "
      "priority='10'/>"
      "<failoverdomainnode name='b' priority='9'/></failoverdomain></failoverdomains>"
      "<resources><netfs name='m' host='h' export='/e' mountpoint='/m'/></resources>"
      "<service name='1 x' domain='d' max_restarts='2' restart_expire_time='60'><netfs ref='m'/><ip "
      "address='192.0.2.9'>"
      "<action name='status' interval='5'/></ip></service>"
      "<service name='y' exclusive='1' depend='service:1 x'><netfs ref='m'/><ip "
      "address='192.0.2.8'/></service>"
      "<vm name='guest' path='/vms'/>");
  EXPECT_THAT(
      text, AllOf(HasSubstr("service-1-x 100: a\n"), HasSubstr("service-1-x 200: b\n"),
                  HasSubstr("-inf: #uname ne a and #uname ne b\n"), HasSubstr("op monitor interval=5s"),
                  HasSubstr("migration-threshold=3 failure-timeout=60"), HasSubstr("Mandatory: m-clone y\n"),
                  HasSubstr("Mandatory: service-1-x y\n"), HasSubstr("config=/vms/guest.xml"),
                  HasSubstr("op migrate_to timeout=120s op migrate_from timeout=120s\n"),
                  HasSubstr("stonith:meatware params hostlist=\"a b c\"")));
  EXPECT_THAT(conf, AllOf(HasSubstr("nodeid: 2\nname: a\n"), HasSubstr("nodeid: 1\nname: b\n"),
                          HasSubstr("nodeid: 3\nname: c\n")));
}

}  // namespace
}  // namespace systole::importers
