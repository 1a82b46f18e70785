// Resolver: the attributes of nodes and resources as they apply at one time, after references, scores, rules,
// templates, containers and defaults. Valid while the CIB is unchanged. Pure.
#pragma once

#include <map>
#include "cib/rules/properties.h"
#include "cib/rules/rules.h"

namespace systole::cib::rules {

class Resolver {
 public:
  Resolver(pugi::xml_node cib, LocalTime now);
  // For an answer that is kept until the configuration changes: sets with a rule are left out.
  static Resolver without_rules(pugi::xml_node cib);

  const ClusterProperties& properties() const { return properties_; }
  // The element that names a primitive's agent: its template, or itself.
  pugi::xml_node definition(pugi::xml_node primitive);
  AttributeMap parameters(pugi::xml_node resource, const std::string& node);
  AttributeMap own_parameters(pugi::xml_node resource, const std::string& node);  // Without its containers'.
  // Without a node, no rule about node attributes holds. That is how the scheduler reads them.
  AttributeMap meta(pugi::xml_node resource, const std::string& node = {});
  AttributeMap utilization(pugi::xml_node resource_or_node);
  AttributeMap permanent_attributes(const std::string& node);
  // Built-in attributes override transient ones, and those override permanent ones. None is private.
  const AttributeMap& node_attributes(const std::string& node);
  // The score that a location constraint gives the node.
  int location_score(pugi::xml_node location, const std::string& node);
  // Whether an answer so far may differ on another node or at another time.
  bool met_rules() const { return met_rules_; }

 private:
  void add_sets(pugi::xml_node owner, const char* tag, const RuleInput& input, AttributeMap& values);
  AttributeMap inherited(pugi::xml_node resource, const char* tag, const AttributeMap* of_node,
                         pugi::xml_node defaults, pugi::xml_node until = {});
  pugi::xml_node node_entry(const std::string& node) const;

  pugi::xml_node cib_;
  LocalTime now_;
  ClusterProperties properties_;
  References references_;
  std::map<std::string, AttributeMap> nodes_;
  bool met_rules_ = false, with_rules_ = true;
};

}  // namespace systole::cib::rules
