#include "cib/journal/new_values.h"

#include "cib/agents/basis.h"
#include "cib/agents/record.h"
#include "cib/journal/notes.h"
#include "cib/ops/ops.h"
#include "cib/reading/agent_record.h"

namespace systole::cib {
namespace {

constexpr std::size_t kSearchedEntries = 1000;

bool follows_directly(const JournalEntry& entry, const JournalEntry& previous) {
  return entry.version.admin_epoch == previous.version.admin_epoch && !is_superseded_note(previous.note) &&
         (entry.version.epoch == previous.version.epoch || entry.version.epoch == previous.version.epoch + 1);
}

// What the versions so far say about one part.
struct PartsPast {
  bool is_complete = false;  // No version is missing since one in which the agent had not written it yet.
  bool held_wanted = false;

  void see(const AgentsPart& each, const Document& document, const Document& wanted) {
    const tree::Objects then(document.root());
    const std::vector<pugi::xml_node> elements = elements_of(then, each.part);
    held_wanted = held_wanted || same_part(elements, elements_of(tree::Objects(wanted.root()), each.part));
    // A part that came with its resource, by an import or a restore, has a past elsewhere.
    is_complete = is_complete || (elements.empty() && !record_entry(document, each.part.key()) &&
                                  may_have_run(each.agent, then));
  }
};

}  // namespace

Result<AgentsParts> never_held(JournalReader& journal, const AgentsParts& parts, const Document& wanted,
                               const Version& now) {
  const auto newest = journal.history(kSearchedEntries);
  if (!newest) return fail(newest.error());
  if (newest->empty() || configuration_version(newest->front().version) < configuration_version(now))
    return AgentsParts();
  const auto entries = journal.range(newest->back().sequence, newest->front().sequence);
  if (!entries) return fail(entries.error());
  std::vector<PartsPast> pasts(parts.size());
  Result<Document> document = Document::empty();
  const JournalEntry* previous = nullptr;
  for (const JournalEntry& entry : *entries) {
    if (!entry.document.empty())
      document = Document::parse(entry.document, kMaxWritten);
    else if (previous == nullptr)
      continue;
    else if (auto replayed = replay(*document, entry.patch); !replayed)
      return fail(std::move(replayed.error()));
    if (!document) return fail(std::move(document.error()));
    for (std::size_t i = 0; i < parts.size(); ++i) {
      if (previous != nullptr && !follows_directly(entry, *previous)) pasts[i].is_complete = false;
      pasts[i].see(parts[i], *document, wanted);
    }
    previous = &entry;
  }
  AgentsParts found;
  for (std::size_t i = 0; i < parts.size(); ++i)
    if (pasts[i].is_complete && !pasts[i].held_wanted) found.push_back(parts[i]);
  return found;
}

}  // namespace systole::cib
