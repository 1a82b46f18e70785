// What all stages of the scheduler count with: typed indexes, sets of nodes, roles, tasks and scores.
#pragma once

#include <algorithm>
#include <compare>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cib/document/values.h"
#include "cib/reading/resources.h"
#include "cib/rules/rules.h"
#include "pengine/scheduler.h"

namespace systole::pengine::engine {

// An index into a Table. The default is "none".
template <class Tag>
class Id {
 public:
  constexpr Id() = default;
  constexpr explicit Id(std::size_t index) : value_(static_cast<std::int32_t>(index)) {}
  constexpr explicit operator bool() const { return value_ >= 0; }
  constexpr std::size_t index() const { return static_cast<std::size_t>(value_); }
  constexpr auto operator<=>(const Id&) const = default;

 private:
  std::int32_t value_ = -1;
};
using NodeId = Id<struct NodeTag>;
using ResourceId = Id<struct ResourceTag>;
using DefinitionId = Id<struct DefinitionTag>;
using FailureId = Id<struct FailureTag>;

// The ids from 0 up to a limit, for range-based loops.
template <class Key>
struct IdRange {
  struct Iterator {
    std::size_t at;
    Key operator*() const { return Key(at); }
    void operator++() { ++at; }
    bool operator==(const Iterator&) const = default;
  };
  std::size_t count;
  Iterator begin() const { return {0}; }
  Iterator end() const { return {count}; }
};

// A vector that only its own kind of id indexes.
template <class Key, class Value>
class Table : public std::vector<Value> {
  using Base = std::vector<Value>;

 public:
  using Base::Base;
  typename Base::reference operator[](Key id) { return Base::operator[](id.index()); }
  typename Base::const_reference operator[](Key id) const { return Base::operator[](id.index()); }
  IdRange<Key> ids() const { return {Base::size()}; }
  Key add(Value value) {
    Base::push_back(std::move(value));
    return Key(Base::size() - 1);
  }
};

// Allocates nothing for the first 64 nodes.
class NodeSet {
 public:
  bool contains(NodeId node) const {
    const std::size_t word = node.index() / 64;
    if (!node || word > rest_.size()) return false;
    return (((word == 0 ? first_ : rest_[word - 1]) >> (node.index() % 64)) & 1U) != 0;
  }
  void insert(NodeId node) {
    const std::size_t word = node.index() / 64;
    if (word > rest_.size()) rest_.resize(word);
    (word == 0 ? first_ : rest_[word - 1]) |= std::uint64_t{1} << (node.index() % 64);
  }
  void insert(const NodeSet& other) {
    first_ |= other.first_;
    rest_.resize(std::max(rest_.size(), other.rest_.size()));
    for (std::size_t i = 0; i < other.rest_.size(); ++i) rest_[i] |= other.rest_[i];
  }
  bool empty() const { return first_ == 0 && rest_.empty(); }

 private:
  std::uint64_t first_ = 0;
  std::vector<std::uint64_t> rest_;
};

// In rising order. kUnknown stands for "not given" and, in a constraint, for "any".
enum class Role : std::uint8_t { kUnknown, kStopped, kStarted, kUnpromoted, kPromoted };
const char* role_name(Role role);
Role role_from(std::string_view text);  // Also "Master" and "Slave"; in any case.

// The operations of an agent that the scheduler has rules for.
enum class Task : std::uint8_t {
  kStart,
  kStop,
  kPromote,
  kDemote,
  kMonitor,
  kMigrateTo,
  kMigrateFrom,
  kReload,
  kNotify,
  kOther
};
const char* task_name(Task task);  // "start", "migrate_to"…
Task task_from(std::string_view name);
Task opposite(Task task);  // Start and stop, promote and demote; any other is its own.

// "web_monitor_10000"
std::string op_key(std::string_view resource, std::string_view task, Milliseconds interval = {});

// Orders names as people do: "n2" before "n10", without letter case. Below, at or above zero.
int compare_numeric(std::string_view a, std::string_view b);

using cib::parse_int, cib::parse_interval_ms, cib::parse_score, cib::without_instance;

using cib::References, cib::rules::AttributeMap, cib::rules::NvSet, cib::rules::Rule, cib::rules::RuleInput;
using cib::rules::evaluate, cib::rules::evaluate_sets, cib::rules::parse_date, cib::rules::parse_rule,
    cib::rules::parse_sets, cib::rules::with_matches;

}  // namespace systole::pengine::engine
