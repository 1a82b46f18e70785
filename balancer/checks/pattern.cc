#include "balancer/checks/pattern.h"

#define PCRE2_CODE_UNIT_WIDTH 8
#include <pcre2.h>

#include <array>
#include <ctime>
#include <map>

namespace systole::balancer::checks {
namespace {

constexpr std::size_t kSearchStep = 32 << 10;
constexpr std::size_t kMaxKeptText = 256 << 10;
constexpr std::uint32_t kMaxHeapKib = 8 << 10;
constexpr std::int64_t kMaxSearchNs = 100'000'000;

std::int64_t thread_cpu_ns() {
  timespec time{};
  ::clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time);
  return time.tv_sec * 1'000'000'000 + time.tv_nsec;
}

// PCRE2's own match limit starts again at each offset, so it does not bound the time of a search. This does.
struct SearchBudget {
  std::int64_t spent_ns;
  std::int64_t last_ns = 0;
  std::uint32_t steps = 0;
};

int charge_search_step(pcre2_callout_block* /*block*/, void* data) {
  auto& budget = *static_cast<SearchBudget*>(data);
  if (++budget.steps % 256 != 0) return 0;
  const std::int64_t now = thread_cpu_ns();
  if (budget.last_ns != 0) budget.spent_ns += now - budget.last_ns;
  budget.last_ns = now;
  return budget.spent_ns > kMaxSearchNs ? PCRE2_ERROR_CALLOUT : 0;
}

}  // namespace

Result<Pattern> compile_pattern(const std::string& text, const std::vector<std::string>& options) {
  static const std::map<std::string_view, std::uint32_t> known = {
      {"allow_empty_class", PCRE2_ALLOW_EMPTY_CLASS},
      {"alt_bsux", PCRE2_ALT_BSUX},
      {"alt_circumflex", PCRE2_ALT_CIRCUMFLEX},
      {"alt_verbnames", PCRE2_ALT_VERBNAMES},
      {"auto_callout", PCRE2_AUTO_CALLOUT},
      {"caseless", PCRE2_CASELESS},
      {"dollar_endonly", PCRE2_DOLLAR_ENDONLY},
      {"dotall", PCRE2_DOTALL},
      {"dupnames", PCRE2_DUPNAMES},
      {"extended", PCRE2_EXTENDED},
      {"firstline", PCRE2_FIRSTLINE},
      {"match_unset_backref", PCRE2_MATCH_UNSET_BACKREF},
      {"multiline", PCRE2_MULTILINE},
      {"never_backslash_c", PCRE2_NEVER_BACKSLASH_C},
      {"never_ucp", PCRE2_NEVER_UCP},
      {"never_utf", PCRE2_NEVER_UTF},
      {"no_auto_capture", PCRE2_NO_AUTO_CAPTURE},
      {"no_auto_possess", PCRE2_NO_AUTO_POSSESS},
      {"no_dotstar_anchor", PCRE2_NO_DOTSTAR_ANCHOR},
      {"no_start_optimize", PCRE2_NO_START_OPTIMIZE},
      {"ucp", PCRE2_UCP},
      {"ungreedy", PCRE2_UNGREEDY},
      {"use_offset_limit", PCRE2_USE_OFFSET_LIMIT},
      {"utf", PCRE2_UTF | PCRE2_MATCH_INVALID_UTF}};
  std::uint32_t flags = PCRE2_AUTO_CALLOUT | PCRE2_USE_OFFSET_LIMIT;
  for (const std::string& option : options) {
    const auto found = known.find(option);
    if (found == known.end())
      return fail(Errc::kInvalidConfig, "Unknown regular expression option \"{}\"", option);
    flags |= found->second;
  }
  int error = 0;
  PCRE2_SIZE offset = 0;
  pcre2_code* code =
      pcre2_compile(reinterpret_cast<PCRE2_SPTR>(text.c_str()), text.size(), flags, &error, &offset, nullptr);
  if (code != nullptr) return Pattern(code, pcre2_code_free);
  std::array<PCRE2_UCHAR, 256> message{};
  pcre2_get_error_message(error, message.data(), message.size());
  return fail(Errc::kParse,
              "Invalid regular expression \"{}\": {} at offset {}; escape special characters with \\", text,
              reinterpret_cast<const char*>(message.data()), offset);
}

int Search::match(std::uint32_t options, std::size_t& start) {
  if (next_ - dropped_ > text_.size()) return PCRE2_ERROR_NOMATCH;
  const std::unique_ptr<pcre2_match_data, void (*)(pcre2_match_data*)> data(
      pcre2_match_data_create(1, nullptr), pcre2_match_data_free);
  const std::unique_ptr<pcre2_match_context, void (*)(pcre2_match_context*)> context(
      pcre2_match_context_create(nullptr), pcre2_match_context_free);
  if (!data || !context) return PCRE2_ERROR_NOMEMORY;
  SearchBudget budget{spent_ns_};
  pcre2_set_callout(context.get(), charge_search_step, &budget);
  pcre2_set_heap_limit(context.get(), kMaxHeapKib);
  if (max_offset_ != 0) pcre2_set_offset_limit(context.get(), max_offset_ - dropped_);
  const int result =
      pcre2_match(pattern_.get(), reinterpret_cast<PCRE2_SPTR>(text_.c_str()), text_.size(), next_ - dropped_,
                  options | (dropped_ > 0 ? PCRE2_NOTBOL : 0), data.get(), context.get());
  spent_ns_ = budget.spent_ns;
  if (result == PCRE2_ERROR_PARTIAL) start = pcre2_get_ovector_pointer(data.get())[0];
  return result;
}

void Search::advance() {
  unsearched_ = 0;
  std::size_t start = text_.size();
  int result = match(PCRE2_PARTIAL_HARD, start);
  // "OK.*" on a long line could always match more, but what it has matched is enough.
  if (result == PCRE2_ERROR_PARTIAL && text_.size() - start >= kMaxKeptText / 2 &&
      match(PCRE2_NOTEOL, start) >= 0)
    result = 0;
  next_ = std::max(next_, dropped_ + start);
  std::uint32_t lookbehind = 0;
  pcre2_pattern_info(pattern_.get(), PCRE2_INFO_MAXLOOKBEHIND, &lookbehind);
  // Four bytes a character at most, and one character more for ^ and \b.
  const std::size_t drop = start - std::min<std::size_t>(start, 4 * (lookbehind + std::size_t{1}));
  text_.erase(0, drop);
  dropped_ += drop;

  if (result >= 0)
    state_ = State::kFound;
  else if ((result != PCRE2_ERROR_NOMATCH && result != PCRE2_ERROR_PARTIAL) || text_.size() > kMaxKeptText)
    state_ = State::kTooCostly;
  else if (max_offset_ != 0 && next_ > max_offset_)
    state_ = State::kAbsent;
}

void Search::feed(std::string_view piece) {
  if (state_ != State::kSearching) return;
  text_ += piece;
  unsearched_ += piece.size();
  if (unsearched_ >= kSearchStep) advance();
}

Result<bool> Search::found() {
  if (state_ == State::kSearching) {
    std::size_t unused = 0;
    const int result = match(0, unused);
    if (result >= 0 || result == PCRE2_ERROR_NOMATCH) return result >= 0;
    state_ = State::kTooCostly;
  }
  if (state_ == State::kTooCostly)
    return fail(Errc::kTimeout,
                "The regular expression needs too much time or memory on this reply; simplify it");
  return state_ == State::kFound;
}

}  // namespace systole::balancer::checks
