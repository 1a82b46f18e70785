#include "admin/edit/redis_clones.h"

#include <algorithm>

#include "admin/language/words.h"
#include "cib/document/configuration_index.h"
#include "cib/document/values.h"
#include "cib/reading/resources.h"
#include "cib/rules/resolver.h"

namespace systole::crm {
namespace {

constexpr const char* kRedisThreshold = "migration-threshold";
constexpr const char* kRedisExpiry = "failure-timeout";
// It outlasts a failover. Redis is down for at most so long after it has crashed on every node.
constexpr const char* kRedisExpiryValue = "60s";

bool is_redis(cib::ConfigurationIndex& index, pugi::xml_node primitive) {
  return index.agent_part(primitive, "type") == "redis" &&
         index.agent_part(primitive, "provider") == "heartbeat";
}

// In the primitive, its template or one of its containers.
bool has_own_option(cib::ConfigurationIndex& index, pugi::xml_node primitive, std::string_view name) {
  const auto has = [&](pugi::xml_node owner) {
    return std::ranges::contains(index.pairs(owner, "meta_attributes"), name,
                                 &cib::ConfigurationIndex::Pair::name);
  };
  for (pugi::xml_node owner = primitive; cib::is_resource(owner); owner = owner.parent())
    if (has(owner)) return true;
  return has(index.template_of(primitive));
}

RedisClone read_redis_clone(cib::ConfigurationIndex& index, cib::rules::Resolver& resolver,
                            pugi::xml_node primitive) {
  const auto meta = resolver.meta(primitive);
  const std::string threshold(meta.get(kRedisThreshold)), expiry(meta.get(kRedisExpiry));
  RedisClone clone{.id = cib::top_resource(primitive).attribute("id").value(),
                   .primitive = primitive.attribute("id").value(),
                   .present = {{kRedisThreshold, threshold}, {kRedisExpiry, expiry}}};
  clone.promotes_old_data = cib::parse_score(threshold) == 1 &&
                            !cib::is_true(resolver.parameters(primitive, "").get("wait_last_known_master"));
  if (cib::parse_score(threshold) != 1) {
    if (has_own_option(index, primitive, kRedisThreshold)) return clone;
    clone.lacking.push_back({kRedisThreshold, "1"});
  }
  if (cib::parse_interval_ms(expiry) <= 0 && !has_own_option(index, primitive, kRedisExpiry))
    clone.lacking.push_back({kRedisExpiry, kRedisExpiryValue});
  return clone;
}

}  // namespace

bool RedisClone::lacks_threshold() const {
  return std::ranges::contains(lacking, kRedisThreshold, &Option::name);
}

std::string RedisClone::lacking_text() const {
  std::vector<std::string> words;
  words.reserve(lacking.size());
  for (const Option& option : lacking) words.push_back(option.name + "=" + option.value);
  return join(words, " ");
}

RedisClones redis_clones(pugi::xml_node cib) {
  const pugi::xml_node configuration = cib.child("configuration");
  cib::ConfigurationIndex index(configuration);
  RedisClones clones;
  for (const pugi::xml_node top : configuration.child("resources")) {
    if (!cib::is_clone(top)) continue;
    const std::vector<pugi::xml_node> primitives = cib::primitives_in(top);
    const auto redis = std::ranges::find_if(primitives, [&](auto each) { return is_redis(index, each); });
    if (redis == primitives.end()) continue;
    auto resolver = cib::rules::Resolver::without_rules(cib);
    const auto meta = resolver.meta(top);
    // A single instance that had to leave its node would start without its data.
    if ((top.name() == std::string_view("master") || cib::is_true(meta.get("promotable"))) &&
        cib::parse_int(meta.get("clone-max")) != 1)
      clones.push_back(read_redis_clone(index, resolver, *redis));
  }
  return clones;
}

}  // namespace systole::crm
