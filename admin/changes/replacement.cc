#include "admin/changes/replacement.h"

#include "admin/changes/patch.h"

namespace systole::crm {

Result<AgentsParts> replace_configuration(cli::Session& session, const cib::Document& wanted,
                                          const cib::Document* origin) {
  constexpr int kMostTries = 50;
  if (!wanted.section("configuration")) return fail(Errc::kInvalidConfig, "The CIB has no configuration");
  const Configuration copied(origin == nullptr ? pugi::xml_node() : origin->root());
  for (int tries = 0; tries < kMostTries; ++tries) {
    auto live = session.document();
    if (!live) return fail(live.error());
    WorkingCopy copy = WorkingCopy::of(std::move(*live));
    copy.mine.root().remove_child("configuration");
    copy.mine.root().prepend_copy(wanted.section("configuration"));
    auto kept = keep_agent_state(Configuration(copy.base.root()), Configuration(copy.mine.root()),
                                 origin == nullptr ? nullptr : &copied);
    if (!kept || !copy.changed()) return kept;
    const auto done = commit_unmerged(session, copy);
    if (done) return kept;
    if (done.error().code != Errc::kOld) return fail(done.error());
  }
  return fail(Errc::kConflict, "The configuration changes faster than this commit can follow; try again");
}

}  // namespace systole::crm
