// Writes what the agent ocf:systole:PostgreSQL would keep in the CIB for the resource "db".
#pragma once

#include "cib/reading/nodes.h"
#include "cib/reading/replication.h"
#include "pengine/xml.h"

namespace systole::cli {

class MadeUpDatabase {
 public:
  using Report = cib::replication::Report;
  static constexpr const char* kConfiguration =
      "primitive db ocf:systole:PostgreSQL op monitor interval=10s role=Promoted op monitor interval=11s\n"
      "clone db-clone db meta promotable=true\nprimitive ip Dummy\n"
      "colocation with inf: ip db-clone:Promoted\n"
      "order after Mandatory: db-clone:promote ip:start symmetrical=false\n";

  explicit MadeUpDatabase(cib::Document& document) : document_(document) {}

  // The first is the primary.
  void record(const std::vector<std::string>& holders) {
    cib::replication::Record record{.version = {1, 1, ++serial_}, .system = "7", .primary = holders.front()};
    for (const std::string& node : holders) record.holders[node] = {1, 1};
    put(document_.section("crm_config"), "cluster_property_set", cib::replication::kRecordSet, "db-record",
        record.text());
  }
  // A report has the database, unless it says "none".
  void report(const std::string& node, Report report, const std::string& score = "-INFINITY",
              unsigned level = 1) {
    report.level = level;
    report.system = report.system == "none" ? "" : report.system.empty() ? "7" : report.system;
    report.directory = "/srv/pg";
    const pugi::xml_node state = cib::node_state(document_, node);
    pugi::xml_node attributes = state.child("transient_attributes");
    if (!attributes) attributes = pengine::element(state, "transient_attributes", {{"id", node}});
    put(attributes, "instance_attributes", "private-" + node, "db-report", report.text());
    put(attributes, "instance_attributes", "status-" + node, "master-db", score);
  }
  void pulse(const std::string& node, const cib::replication::Pulse& pulse) {  // After its report.
    put(cib::node_state(document_, node).child("transient_attributes"), "instance_attributes",
        "pulse-" + node, "db-pulse", pulse.text());
  }
  void replicate(const std::string& primary, const std::string& replica) {
    using enum cib::replication::State;
    record({primary, replica});
    report(primary, {.state = kPrimary, .replicas = {{replica, {2048, 1, true}}}}, "1010");
    report(replica, {.state = kStreaming, .promotable = true}, "1000");
  }

 private:
  static void put(pugi::xml_node owner, const char* kind, const std::string& id, const std::string& name,
                  const std::string& value) {
    while (const pugi::xml_node old =
               owner.find_node([&](pugi::xml_node pair) { return name == pair.attribute("name").value(); }))
      owner.remove_child(old.parent());
    pengine::element(pengine::element(owner, kind, {{"id", id}}), "nvpair",
                     {{"id", id + "-" + name}, {"name", name}, {"value", value}});
  }

  cib::Document& document_;
  std::uint64_t serial_ = 0;
};

}  // namespace systole::cli
