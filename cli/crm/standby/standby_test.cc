#include <gmock/gmock.h>

#include "cli/crm/standby/named.h"
#include "cli/crm/standby/servers.h"

namespace systole::crm::standby {
namespace {

using testing::ElementsAre;

std::vector<std::string> names_in(const std::vector<Named>& all) {
  std::vector<std::string> names;
  names.reserve(all.size());
  for (const Named& each : all) names.push_back(each.name + (each.label.empty() ? "" : " " + each.label));
  return names;
}

TEST(NamedThings, AmongArguments) {
  EXPECT_THAT(names_in(named_by_parameters(
                  {{"arguments", "-f /a.cfg --log=/b -c/c -v /d:/e '/f g' http://h/i x/y"}}, nullptr)),
              ElementsAre("/a.cfg -f", "/b --log=", "/c -c", "/d -v", "/f g argument", "/f argument"));
  EXPECT_THAT(names_in(named_by_parameters({{"command", "haproxy"}, {"password", "lrm://"}, {"user", "www"}},
                                           nullptr)),
              ElementsAre("haproxy command", "www user"));
}

TEST(NamedThings, InAConfigurationFile) {
  EXPECT_THAT(names_in(mentioned_in(
                  "include /etc/a/*.conf; # /etc/old\nlocation /x {\nDAEMON=\"/opt/d\"\n; /etc/b\n")),
              ElementsAre("/etc/a include", "/opt/d DAEMON"));
}

TEST(NamedThings, IncludedFilesAndKeysAreShared) {
  for (const char* line :
       {"!includedir /etc/mysql/mariadb.conf.d/", "SSLCertificateFile /etc/a", "ssl_key_file = '/etc/a'"})
    EXPECT_TRUE(names_shared_settings(mentioned_in(line).at(0))) << line;
  EXPECT_FALSE(names_shared_settings(mentioned_in("ssl_cert_file = /etc/ssl/ssl-cert-snakeoil.pem").at(0)));
}

TEST(NamedThings, InAUnit) {
  const std::string unit =
      "[Service]\nUser=app\nEnvironmentFile=-/etc/default/app\nExecStart=/opt/app/run -c /etc/app.ini\n";
  EXPECT_THAT(names_in(named_by_unit(unit)),
              ElementsAre("app", "/etc/default/app config", "/opt/app/run command", "/etc/app.ini -c"));
  EXPECT_THAT(names_in(named_by_unit("User=app\nDynamicUser=yes\n")), ElementsAre());
}

TEST(NamedThings, WhatAServiceMakesIsToldByItsName) {
  EXPECT_EQ(nature_of("/srv/app.pid"), Nature::kVolatile);
  EXPECT_EQ(nature_of("/run/app/x.conf", "config"), Nature::kVolatile);
  EXPECT_EQ(nature_of("/srv/maria", "datadir"), Nature::kData);
  EXPECT_EQ(nature_of("/srv/prom", "--storage.tsdb.path="), Nature::kData);
  EXPECT_EQ(nature_of("/etc/app/logging.yaml", "--log-config"), Nature::kSettings);
  EXPECT_EQ(nature_of("/var/lib/app", "directory"), Nature::kWorkplace);
  EXPECT_EQ(nature_of("/srv/www", "--root"), Nature::kUnknown);
}

TEST(NamedThings, AreExemptWithAllBelowThem) {
  const FileChoice choice = FileChoice::from("/etc/a/ !/etc/a/b !/etc/a/*.local '/x y' c");
  EXPECT_THAT(choice.added, ElementsAre("/etc/a", "/x y"));
  EXPECT_THAT(choice.mistakes, ElementsAre("c"));
  EXPECT_TRUE(choice.exempts("/etc/a/b/c") && choice.exempts("/etc/a/z.local"));
  EXPECT_FALSE(choice.exempts("/etc/a/bc") || choice.exempts("/etc/a"));
}

ipc::exam::Server replica_saying(ServerKind kind, std::string_view answer) {
  ipc::exam::Server server;
  read_replica(kind, answer, server);
  return server;
}

TEST(ServerAnswers, OfMysql) {
  using enum ServerKind;
  EXPECT_EQ(replica_saying(kMysql, "\n").detail(), "it has no source");
  EXPECT_EQ(
      replica_saying(kMysql, "Slave_IO_Running:Yes\nSlave_SQL_Running:No\nLast_SQL_Errno:1062\n").detail(),
      "its SQL thread has stopped, after error 1062");
  EXPECT_EQ(replica_saying(kMysql, "Slave_IO_Running:Connecting\nSlave_SQL_Running:Yes\n").state(),
            ipc::exam::Server::BROKEN);
  EXPECT_EQ(replica_saying(kMysql, "Slave_IO_Running:Yes\nSlave_SQL_Running:Yes\nSeconds_Behind_Master:7\n")
                .lag_seconds(),
            7);
}

TEST(ServerAnswers, OfRedis) {
  using enum ServerKind;
  EXPECT_EQ(replica_saying(kRedis, "role:slave\r\nmaster_link_status:down\r\n").state(),
            ipc::exam::Server::BROKEN);
  EXPECT_EQ(replica_saying(kRedis, "role:slave\r\nmaster_link_status:down\r\nmaster_sync_in_progress:1\r\n")
                .state(),
            ipc::exam::Server::SYNCING);
  ipc::exam::Server primary;
  read_primary(
      kRedis,
      "role:master\r\nslave0:ip=fd00::2,port=6379,state=online,offset=90,lag=0\r\nmaster_repl_offset:100\r\n",
      primary);
  EXPECT_EQ(primary.behind().at("fd00::2"), 10);
}

}  // namespace
}  // namespace systole::crm::standby
