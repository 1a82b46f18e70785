#include "controller/availability/catalog.h"

#include <algorithm>
#include <utility>

#include "base/text.h"
#include "cib/document/values.h"
#include "cib/reading/replication.h"
#include "cib/reading/resources.h"
#include "cib/rules/resolver.h"

namespace systole::controller::availability {

class Catalog::Reader {
 public:
  Reader(const cib::Document& document, LocalTime now, Catalog& catalog)
      : document_(document), catalog_(catalog), resolver_(document.root(), now) {}

  void read() {
    for (const pugi::xml_node element : document_.section("resources").children()) add(element, {});
    for (const pugi::xml_node constraint : document_.section("constraints").children()) relate(constraint);
    for (Item& item : catalog_.items_) item.family = family_of(item.id);
    const auto is_timed = [](pugi::xml_node each) {
      return std::string_view(each.name()) == "date_expression";
    };
    catalog_.has_rules_ = document_.section("resources").find_node(is_timed) ||
                          document_.section("rsc_defaults").find_node(is_timed);
  }

 private:
  static bool promotes(pugi::xml_node clone, const cib::rules::AttributeMap& meta) {
    const bool promotable =
        std::string_view(clone.name()) == "master" || cib::is_true(meta.get("promotable"));
    return promotable && meta.get("promoted-max") != "0" && meta.get("master-max") != "0";
  }

  // `outer` is the container's item, or an empty one.
  void add(pugi::xml_node element, const Item& outer) {
    const std::string_view name = element.name();
    if (!cib::is_resource(element)) return;
    const bool clone = cib::is_clone(element);
    const cib::rules::AttributeMap meta = resolver_.meta(element);
    Item item = outer;
    item.id = element.attribute("id").value();
    item.parent = outer.id;
    item.disabled |= equal_ignoring_case(meta.get("target-role"), "Stopped");
    item.maintenance = cib::is_true(meta.get("maintenance"));
    item.cloned |= clone || name == "bundle";
    item.needs_promotion |= clone && promotes(element, meta);
    if (clone)
      item.has_one_primary =
          item.needs_promotion && cib::parse_int(meta.get("promoted-max"))
                                          .value_or(cib::parse_int(meta.get("master-max")).value_or(1)) == 1;
    catalog_.replaces_vrrp_ |= std::string_view(element.attribute("type").value()) == "vrrp-notify";
    const std::vector<pugi::xml_node> primitives = cib::primitives_in(element);
    item.fence_device =
        !primitives.empty() && std::ranges::all_of(primitives, [this](pugi::xml_node primitive) {
          return cib::agent_part(document_, primitive, "class") == "stonith";
        });
    item.kind = !clone ? name : item.needs_promotion ? "promotable" : "clone";
    if (!catalog_.index_.emplace(item.id, catalog_.items_.size()).second) return;
    catalog_.items_.push_back(item);
    if (name == "primitive" && item.needs_promotion &&
        cib::agent_name(document_, element) == cib::replication::kAgent)
      catalog_.databases_.insert(item.id);
    if (!outer.id.empty()) {
      catalog_.items_[catalog_.index_.at(outer.id)].members.push_back(item.id);
      join(item.id, outer.id);
    }
    if (clone || name == "group")
      for (const pugi::xml_node member : element.children()) add(member, item);
    if (name == "bundle") add_inner(element, item);
  }

  // A bundle counts its containers, so the primitive in them is a service of its own.
  void add_inner(pugi::xml_node bundle, Item outer) {
    const std::string id = std::exchange(outer.id, ""),
                      inner = bundle.child("primitive").attribute("id").value();
    if (inner.empty()) return;
    outer.needs_promotion =
        promotes(bundle, resolver_.meta(bundle)) || bundle.find_child([](pugi::xml_node engine) {
          return engine.attribute("promoted-max").as_int(engine.attribute("masters").as_int()) > 0;
        });
    add(bundle.child("primitive"), outer);
    join(inner, id);
  }

  void relate(pugi::xml_node constraint) {
    const std::string_view name = constraint.name();
    if (name != "rsc_order" && name != "rsc_colocation") return;
    const std::string id = constraint.attribute("id").value();
    const auto relate_to = [&](const char* resource) {
      join(resource, id);
      const pugi::xml_node tag = document_.section("tags").find_child_by_attribute("tag", "id", resource);
      for (const pugi::xml_node tagged : tag.children("obj_ref")) join(tagged.attribute("id").value(), id);
    };
    for (const char* side : {"rsc", "with-rsc", "first", "then"})
      if (const pugi::xml_attribute resource = constraint.attribute(side)) relate_to(resource.value());
    for (const pugi::xml_node set : constraint.children("resource_set"))
      for (const pugi::xml_node member : set.children("resource_ref"))
        relate_to(member.attribute("id").value());
  }

  // Union-find with path halving.
  std::string family_of(std::string id) {
    for (auto link = links_.find(id); link != links_.end(); link = links_.find(id)) {
      if (const auto next = links_.find(link->second); next != links_.end()) link->second = next->second;
      id = link->second;
    }
    return id;
  }

  void join(const std::string& a, const std::string& b) {
    const std::string from = family_of(a), to = family_of(b);
    if (from != to) links_[from] = to;
  }

  const cib::Document& document_;
  Catalog& catalog_;
  std::map<std::string, std::string> links_;
  cib::rules::Resolver resolver_;
};

Catalog::Catalog(const cib::Document& document, LocalTime now) { Reader(document, now, *this).read(); }

const Item* Catalog::find(const std::string& id) const {
  const auto found = index_.find(id);
  return found == index_.end() ? nullptr : &items_[found->second];
}

const Item* Catalog::owner_of(const std::string& history_id) const {
  const Item* item = find(history_id);
  if (item == nullptr) item = find(cib::configured_id(history_id));
  if (item != nullptr) return item->kind == "primitive" ? item : nullptr;
  for (const char* runtime : {"-docker-", "-podman-", "-rkt-"}) {
    const Item* bundle = find(history_id.substr(0, history_id.rfind(runtime)));
    if (bundle != nullptr && bundle->kind == "bundle") return bundle;
  }
  return nullptr;
}

}  // namespace systole::controller::availability
