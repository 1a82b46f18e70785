#include "base/input/options.h"

#include <getopt.h>

#include <algorithm>
#include <cctype>
#include <deque>

#include "base/text.h"

namespace systole {
namespace {

using Groups = std::vector<OptionGroup>;

const Option kShortHelp{"help", 'h', Option::Takes::kNothing, "",
                        nullptr};  // Unless the tool has its own -h.

bool answers_to(const Option& option, std::string_view name) {
  if (name == option.key) return true;
  // Pacemaker's tools have an option for each part of their help.
  if (&option == &kHelpOption && name.starts_with("help-")) return true;
  return is_one_of(name, option.also);
}

template <typename Match>
const Option* find(const Groups& groups, Match match) {
  for (const OptionGroup& group : groups) {
    for (const Option& option : group.options) {
      if (match(option)) return &option;
    }
  }
  if (match(kHelpOption)) return &kHelpOption;
  if (match(kShortHelp)) return &kShortHelp;
  return match(kVersionOption) ? &kVersionOption : nullptr;
}

// The option that shares most of its beginning with what was typed.
std::string closest(const Groups& groups, std::string_view name) {
  std::string best;
  std::size_t most = 2;
  for (const OptionGroup& group : groups) {
    for (const Option& option : group.options) {
      const std::string_view key = option.key;
      std::size_t same = 0;
      while (same < key.size() && same < name.size() && key[same] == name[same]) ++same;
      if (same > most) {
        most = same;
        best = key;
      }
    }
  }
  return best.empty() ? "" : "; did you mean --" + best + "?";
}

// The options in the form that getopt_long() takes. Operands come back in order, as 1.
struct GetoptTable {
  static constexpr int kFirstLong = 256;

  explicit GetoptTable(const Groups& groups) {
    find(groups, [this](const Option& each) {
      add(each);
      return false;
    });
    longs.push_back({});
  }

  void add(const Option& each) {
    const int takes = each.takes == Option::Takes::kValue   ? required_argument
                      : each.takes == Option::Takes::kMaybe ? optional_argument
                                                            : no_argument;
    // -? is left out, because getopt_long() returns '?' for every error.
    if (each.letter != 0 && each.letter != '?' && letters.find(each.letter) == std::string::npos)
      letters.append(1, each.letter).append(static_cast<std::size_t>(takes), ':');
    const std::string all = fmt::format("{} {}", each.key, each.also);
    for (std::size_t at = 0; at < all.size(); at += names.back().size() + 1) {
      names.push_back(all.substr(at, all.find(' ', at) - at));
      longs.push_back({names.back().c_str(), takes, nullptr, kFirstLong + static_cast<int>(longs.size())});
    }
  }

  std::string letters = "-:";
  std::deque<std::string> names;
  std::vector<option> longs;
};

// getopt_long(), with what the tools add: no abbreviations, -x=value, and an optional value in the next word.
class Reader {
 public:
  Reader(const Groups& groups, std::vector<std::string> args) : groups_(groups), table_(groups) {
    restart(std::move(args));
  }

  Result<Parsed> read() {
    for (;;) {
      const std::string word = next_word();  // Before getopt_long() moves on.
      const int code = ::getopt_long(static_cast<int>(words_.size()), argv_.data(), table_.letters.c_str(),
                                     table_.longs.data(), nullptr);
      if (code == -1) break;
      if (code == 1) {
        parsed_.operands.push_back(word);
      } else if (auto done = word.starts_with("--") ? long_option(word, code) : short_option(code); !done) {
        return fail(done.error());
      }
    }
    parsed_.operands.insert(parsed_.operands.end(), words_.begin() + ::optind, words_.end());
    return std::move(parsed_);
  }

 private:
  void restart(std::vector<std::string> args) {
    words_ = std::move(args);
    words_.insert(words_.begin(), "");
    argv_.clear();
    for (std::string& word : words_) argv_.push_back(word.data());
    argv_.push_back(nullptr);
    ::optind = 0;
  }

  std::string next_word() const {
    const auto at = static_cast<std::size_t>(std::max(::optind, 1));
    return at < words_.size() ? words_[at] : "";
  }

  Result<void> long_option(const std::string& word, int code) {
    const std::string name = word.substr(2, word.find('=') - 2);
    const Option* known = name.starts_with('-') ? nullptr : option_named(groups_, name);
    if (known == nullptr)
      return fail(Errc::kInvalidArgument, "unknown option --{}{}", name, closest(groups_, name));
    if (code == '?' && known != &kHelpOption)
      return fail(Errc::kInvalidArgument, "--{} takes no value", name);
    if (code == ':') return fail(Errc::kInvalidArgument, "--{} needs a value ({})", name, known->value);
    take(*known, ::optarg);
    return {};
  }

  Result<void> short_option(int code) {
    const auto letter = static_cast<char>(code == '?' || code == ':' ? ::optopt : code);
    const Option* known = find(groups_, [&](const Option& o) { return o.letter == letter; });
    if (known == nullptr) return fail(Errc::kInvalidArgument, "unknown option -{}", letter);
    if (code == ':') return fail(Errc::kInvalidArgument, "-{} needs a value ({})", letter, known->value);
    const char* value = ::optarg;
    const bool attached = value != nullptr && value != argv_[static_cast<std::size_t>(::optind - 1)];
    if (attached && known->takes == Option::Takes::kMaybe &&
        std::isdigit(static_cast<unsigned char>(*value)) == 0) {
      // Not a value, but more letters: crm_mon -mrf.
      parsed_.given.emplace_back(known->key, "");
      std::vector<std::string> rest(words_.begin() + ::optind, words_.end());
      rest.insert(rest.begin(), std::string("-").append(value));
      restart(std::move(rest));
      return {};
    }
    take(*known, attached && *value == '=' ? value + 1 : value);
    return {};
  }

  void take(const Option& known, const char* value) {
    const char* next = argv_[static_cast<std::size_t>(::optind)];
    if (value == nullptr && known.takes == Option::Takes::kMaybe && next != nullptr && *next != '-') {
      value = next;
      ++::optind;
    }
    parsed_.given.emplace_back(known.key, value != nullptr ? value : "");
  }

  const Groups& groups_;
  GetoptTable table_;
  std::vector<std::string> words_;  // After an empty program name.
  std::vector<char*> argv_;
  Parsed parsed_;
};

}  // namespace

int Parsed::count(std::string_view key) const {
  return static_cast<int>(
      std::count_if(given.begin(), given.end(), [&](const auto& g) { return g.first == key; }));
}

std::string Parsed::value(std::string_view key, std::string otherwise) const {
  for (auto it = given.rbegin(); it != given.rend(); ++it) {
    if (it->first == key) return it->second;
  }
  return otherwise;
}

std::vector<std::string> Parsed::values(std::string_view key) const {
  std::vector<std::string> all;
  for (const auto& [name, value] : given) {
    if (name == key) all.push_back(value);
  }
  return all;
}

std::string Parsed::last_of(const std::vector<std::string_view>& keys) const {
  for (auto it = given.rbegin(); it != given.rend(); ++it) {
    if (std::find(keys.begin(), keys.end(), it->first) != keys.end()) return it->first;
  }
  return "";
}

const Option* option_named(const Groups& groups, std::string_view name) {
  return find(groups, [&](const Option& o) { return answers_to(o, name); });
}

Result<Parsed> read_options(const Groups& groups, const std::vector<std::string>& args) {
  return Reader(groups, args).read();
}

}  // namespace systole
