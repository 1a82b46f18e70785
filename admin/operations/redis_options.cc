#include "admin/operations/redis_options.h"

#include <fmt/format.h>

#include "admin/operations/pairs.h"

namespace systole::crm {

Notes RedisOptions::add_to(const Configuration& after, bool from_file) const {
  Notes notes;
  for (const RedisClone& clone : redis_clones(after.cib())) {
    const auto old = std::ranges::find(before_, clone.primitive, &RedisClone::primitive);
    bool is_news = old == before_.end();
    if (!is_news && (!from_file || !old->lacking.empty())) continue;
    for (const RedisClone::Option& option : clone.lacking) {
      write_pair({after.find_resource(clone.id), "meta_attributes", option.name}, option.value,
                 Sharing::kSpared);
      is_news = is_news || !std::ranges::contains(old->present, option);
    }
    if (is_news && !clone.lacking.empty())
      notes.push_back({Note::Severity::kInfo, Note::Kind::kOption, clone.id,
                       fmt::format("{} gets {}, so that a replica takes over when the Redis primary crashes",
                                   clone.id, clone.lacking_text())});
  }
  return notes;
}

}  // namespace systole::crm
