// The options that a CIB can set: names, types, defaults, and whether Systole implements them. Pure.
//
// Names and meanings are those of "Pacemaker Explained". docs/reference/options.md is generated from this
// table, and a test compares the two.
#pragma once

#include <array>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace systole::cib {

enum class OptionScope : std::uint8_t {
  kCluster,    // crm_config
  kResource,   // A resource's meta attributes, and rsc_defaults.
  kOperation,  // An operation's attributes and meta attributes, and op_defaults.
  kFencing,    // The parameters of a fencing device that the cluster reads itself.
  kNode,       // The node attributes that the cluster reads itself.
  kAlert,      // The meta attributes of an alert or its recipient.
};

enum class OptionType : std::uint8_t {
  kText,
  kBoolean,
  kInteger,
  kCount,  // An integer that is not negative.
  kScore,
  kDuration,
  kTimeout,        // A duration above 0.
  kChoice,         // One of Option::words.
  kChoiceAnyCase,  // The same in any case.
  kHostMap,        // "n1:1;n2:2"
  kDelays,         // A duration, or "n1:0s;n2:5s".
};

enum class OptionSupport : std::uint8_t {
  kImplemented,
  kSetByCluster,  // Written by the cluster or by other tools, for information.
  kNotImplemented,
};

struct Option {
  std::string_view name;
  OptionType type = OptionType::kText;
  std::string_view default_value;  // Empty: there is none, or it depends on other options.
  std::string_view description;    // If it is not implemented: what happens instead.
  std::string_view words;          // The choices; for other types, words accepted besides. Blank-separated.
  std::string_view newer_name;     // An alias that takes precedence over `name`.
  std::string_view older_name;     // An alias that `name` takes precedence over.
  OptionSupport support = OptionSupport::kImplemented;
  std::string_view harmless_value;  // If it is not implemented: the value that asks for what happens anyway.

  // By precedence; an alias that it does not have is empty.
  std::array<std::string_view, 3> names() const { return {newer_name, name, older_name}; }
  std::vector<std::string_view> word_list() const;
  // Whether its readers understand `value`. An empty value and "#default" mean that it is not set.
  bool accepts(std::string_view value) const;
  std::string expected() const;  // For messages: "true or false".
  // Whether `value` asks for something that does not happen.
  bool ignores(std::string_view value) const;
};

std::span<const Option> options_of(OptionScope scope);
const Option* find_option(OptionScope scope, std::string_view name);  // By name or alias; null: unknown.
std::string_view scope_noun(OptionScope scope);                       // "cluster property"
// The option that an unknown `name` was probably meant to be; empty when it resembles none.
std::string nearest_option(OptionScope scope, std::string_view name);

}  // namespace systole::cib
