// What the parts of read_configuration() share, and what the next stage adds removed resources with.
#pragma once

#include <pugixml.hpp>
#include <string>
#include <unordered_set>
#include <vector>

#include "pengine/config/basics.h"
#include "pengine/config/configuration.h"

namespace systole::pengine::engine {

// A configuration while it is being read.
struct Reading {
  pugi::xml_node cib, configuration;
  Configuration config;
  References references;
  LeftOut left_out;
  std::vector<NvSet> resource_defaults;
  TextTable<pugi::xml_node> templates;
  TextTable<std::vector<std::string>> aliases;  // Tags and templates, with the ids that they stand for.
  std::unordered_set<std::string> said;
  std::string subject = {};      // The id of the object that is being read, for Problem::object.
  bool notices_crashes = false;  // A program or unit without a monitor gets Operation::only_crashes.

  bool leaves_out(std::string_view id) const { return left_out && left_out(id); }

  void error(std::string message) { say(Problem::Severity::kError, std::move(message)); }
  void warning(std::string message) { say(Problem::Severity::kWarning, std::move(message)); }
  void say(Problem::Severity severity, std::string message);
  RuleInput rule_input();
  std::vector<NvSet> sets(pugi::xml_node parent, std::string_view tag);
  AttributeMap values(pugi::xml_node parent, std::string_view tag);  // Of those sets, as they hold now.
  std::vector<Amount> utilization(const AttributeMap& amounts);
};

// The child elements by an attribute's value, so that their order in the document has no effect.
std::vector<pugi::xml_node> sorted_children(pugi::xml_node parent, const char* attribute,
                                            const std::function<bool(pugi::xml_node)>& skip = {});

void read_policy(Reading& reading);
void read_nodes(Reading& reading);
void read_resources(Reading& reading);
void read_node_attributes(Reading& reading);  // After the resources, which add nodes.
void read_constraints(Reading& reading);

// The definition of the element `xml`, with its template merged in and its options inherited from `parent`.
Definition read_definition(Reading& reading, pugi::xml_node xml, DefinitionId parent);
// Completes `definition.meta` from its parent and the defaults, and derives the settings.
void settle_options(Reading& reading, Definition& definition);
// A primitive that the cluster makes for itself; it is monitored at this interval.
Definition implicit_definition(const std::string& id, Agent agent, const AttributeMap& parameters,
                               Seconds interval);
Definition connection_definition(const std::string& id, const AttributeMap& parameters);
bool is_connection(const Agent& agent);

void add_bundle(Reading& reading, pugi::xml_node xml);
// Whether so many more instances may be made. If not, that is an error about resource `id`.
bool has_room(Reading& reading, std::string_view id, std::size_t instances);

// The node that a <node_state> is about, by id or else by name; or none.
NodeId node_of_state(const Configuration& config, pugi::xml_node state);
// None if the name is taken.
NodeId add_node(Configuration& config, const std::string& name, const std::string& id, Node::Kind kind);
// Appends a resource to `parent`, or to the roots. In a clone its id gets the instance number.
ResourceId add_resource(Configuration& config, DefinitionId definition, Resource::Kind kind,
                        ResourceId parent);
// Appends an instance to a clone: `model` is a primitive, or a group and its members.
ResourceId add_instance(Configuration& config, ResourceId clone, const std::vector<DefinitionId>& model);
// Makes a connection provide a node of its name; with a container, a guest node.
NodeId connect_node(Configuration& config, ResourceId connection, ResourceId container);

}  // namespace systole::pengine::engine
