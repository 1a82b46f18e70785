#include "cib/replica/keeper.h"

#include <cstring>
#include <utility>

#include "cib/document/edit.h"

namespace systole::cib {
namespace {

constexpr std::size_t kPatchesPerWhole = 512;
constexpr std::size_t kPatchBytesPerWhole = 8U << 20;
constexpr Seconds kSaveRetry{1};

constexpr const char* kMark = "update-quorum";

// The document as it is kept: what belongs to this run stays out.
std::string kept_text(const Document& document, const std::string& mark) {
  pugi::xml_document copy;
  pugi::xml_node cib = copy.append_child("cib");
  for (const pugi::xml_attribute a : document.root().attributes())
    if (classify_root_attribute(a.name()) != RootAttribute::kRuntime) cib.append_copy(a);
  if (!mark.empty()) {
    if (!cib.attribute(kMark)) cib.append_attribute(kMark);
    cib.attribute(kMark) = mark.c_str();
  }
  for (const pugi::xml_node child : document.root().children()) {
    if (std::strcmp(child.name(), "status") == 0)
      cib.append_child("status");
    else
      cib.append_copy(child);
  }
  return to_xml(cib);
}

}  // namespace

Keeper::Keeper(Timers& timers, Logger log, Journal& journal, std::function<const Document&()> document,
               std::function<void()> progressed, const Clock* clock)
    : timers_(timers),
      clock_(clock),
      log_(std::move(log)),
      journal_(journal),
      document_(std::move(document)),
      progressed_(std::move(progressed)),
      chain_(std::make_shared<std::uint64_t>(0)) {}

Keeper::~Keeper() {
  journal_.silence();
  timers_.cancel(retry_);
}

Result<Document> Keeper::load(Journal::Records* records, RingId* unsaved_majority) {
  auto loaded = journal_.load();
  if (!loaded) return fail(std::move(loaded.error()));
  if (records != nullptr) *records = std::move(loaded->records);
  if (unsaved_majority != nullptr) *unsaved_majority = loaded->unsaved_majority;
  for (const std::string& damage : loaded->damage) log_.error("{}", damage);
  if (!loaded->document) {
    log_.notice("the journal holds no configuration: starting with an empty one");
    journaled_ = Version{};
    return Document::empty();
  }
  Document document = std::move(*loaded->document);
  Version version = document.version();
  log_.info("configuration {} read from the journal", to_string(version));
  version.num_updates = 0;
  document.set_version(version);
  journaled_ = version;
  return document;
}

JournalEntry Keeper::current(std::string note) const {
  const Document& document = document_();
  JournalEntry entry;
  entry.version = document.version();
  entry.digest = document.configuration_digest();
  if (clock_ != nullptr) entry.when = clock_->wall();
  entry.note = std::move(note);
  return entry;
}

JournalEntry Keeper::whole(std::string note) const {
  JournalEntry entry = current(std::move(note));
  entry.document = identity_ + kept_text(document_(), mark_);
  return entry;
}

JournalEntry Keeper::whole_again() {
  mark_due_ = false;
  return whole("written again after the disk had refused");
}

void Keeper::keep_mark(const std::string& mark) {
  const Document& document = document_();
  if (mark == (mark_.empty() ? document.root().attribute(kMark).value() : mark_)) return;
  mark_ = mark;
  mark_due_ = failing_;
  if (failing_) return;  // The next retry writes it, or who finds that the last one has succeeded.
  if (whole_due_ || ++patches_ >= kPatchesPerWhole) {
    whole_due_ = false;
    patches_ = patch_bytes_ = 0;
    return append(whole(kMajorityNote));
  }
  JournalEntry entry = current(kMajorityNote);
  Document bare = Document::empty();
  Edit edit(bare);
  edit.set(edit.root(), kMark, mark);
  entry.patch = edit.patch(&entry.version, &entry.version);
  append(std::move(entry));
}

void Keeper::change_identity(std::string comment) {
  identity_ = std::move(comment);
  identity_due_ = whole_due_ = true;
}

void Keeper::store_identity() {
  if (!identity_due_ || failing_) return;  // The next retry writes it.
  whole_due_ = false;
  patches_ = patch_bytes_ = 0;
  append(whole(kMajorityNote));
}

void Keeper::changed(const Op& op, const Applied& applied, const std::string& author, Journal::Word word) {
  if (!op.quorum_view.empty()) mark_.clear();
  if (failing_) {  // The next retry writes the document as it then is.
    refused_ = std::max(refused_, document_().version());
    return progressed_();
  }
  // A patch that touches the status too cannot be replayed on a document without it.
  const bool needs_whole = whole_due_ || applied.changed_status || applied.patch.empty();
  JournalEntry entry;
  if (needs_whole || ++patches_ >= kPatchesPerWhole ||
      (patch_bytes_ += applied.patch.size()) >= kPatchBytesPerWhole) {
    entry = whole({});
    whole_due_ = false;
    patches_ = patch_bytes_ = 0;
  } else {
    entry.version = document_().version();
    entry.digest = document_().configuration_digest();
  }
  entry.author = author;
  entry.when = op.when;
  entry.patch = applied.patch;
  append(std::move(entry), std::move(word), true);
}

void Keeper::keep_loser(const std::string& note) {
  losers_.push_back(whole(note));
  append_losers();
}

// One that the disk refuses is tried again before the next whole document, with which it is compared.
void Keeper::append_losers() {
  for (const JournalEntry& loser : std::exchange(losers_, {})) {
    journal_.append(loser, [this, loser, alive = std::weak_ptr(chain_)](const Result<void>& done) {
      if (!done && alive.lock()) losers_.push_back(loser);
    });
  }
}

void Keeper::replaced(const std::string& note) {
  ++*chain_;
  mark_.clear();
  journaled_.reset();
  whole_due_ = false;
  patches_ = patch_bytes_ = 0;
  append(whole(note));
}

void Keeper::append(JournalEntry entry, Journal::Word word, bool quiet) {
  const Version version = entry.version;
  const bool is_whole = !entry.document.empty();
  if (is_whole) append_losers();
  if (is_whole) identity_due_ = false;
  const std::uint64_t chain = *chain_;
  const auto done = [this, version, is_whole, chain,
                     alive = std::weak_ptr(chain_)](const Result<void>& result) {
    const auto current = alive.lock();
    if (!current) return;
    --unanswered_;
    if (*current != chain) return;  // Of a document that is no longer ours.
    if (result)
      written(version, is_whole);
    else
      refused_by_disk(version, result.error());
  };
  ++unanswered_;
  if (!quiet) return journal_.append(std::move(entry), done);
  if (word.say) {
    word.say = [say = std::move(word.say), alive = std::weak_ptr(chain_)] {
      if (alive.lock()) say();
    };
  }
  journal_.append_quietly(std::move(entry), std::move(word), done);
}

void Keeper::written(const Version& version, bool is_whole) {
  if (failing_ && !is_whole) return;  // A patch on top of a gap.
  for (const JournalEntry& loser : std::exchange(losers_, {}))
    log_.warning("Could not save this node's CIB, which {}. Its changes are lost and cannot be listed",
                 loser.note);
  if (std::exchange(failing_, false)) {
    log_.notice("The journal is writable again; version {} is stored", to_string(version));
    // What changed while this was written is not in it.
    if (refused_ > version || mark_due_ || identity_due_) append(whole_again());
  }
  journaled_ = version;
  progressed_();
}

void Keeper::refused_by_disk(const Version& version, const Error& error) {
  if (!failing_)
    log_.critical("Could not store configuration {} on this node's disk: {}; retrying every second",
                  to_string(version), error.message);
  failing_ = true;
  refused_ = std::max(refused_, version);
  reason_ = error.message;
  whole_due_ = true;
  if (retry_ == 0) {
    retry_ = timers_.after(kSaveRetry, [this] {
      retry_ = 0;
      if (!failing_) return;
      whole_due_ = false;
      append(whole_again());
    });
  }
  progressed_();
}

}  // namespace systole::cib
