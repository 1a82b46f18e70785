#include "controller/standby/comparison.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "base/ocf.h"
#include "base/shell_quoted.h"
#include "pengine/analysis/standby/drift_objects.h"

namespace systole::controller::standby {
namespace {

using ipc::exam::Need;
using ipc::exam::Report;
using ipc::exam::Validation;
using Drift = ipc::Memory::Drift;

// A link that is missing on the standby may lead to the root file system on the other node.
bool may_lack_mount(const Need& model, const Need& own) {
  return model.mount() != "/" && model.mount() != own.mount();
}

// One resource on one standby.
class Pair {
 public:
  Pair(const std::string& active, const Report& model, const std::string& node, Drifts& drifts)
      : active_(active), model_(model), node_(node), drifts_(drifts) {}

  // Returns whether the standby has reported on the same resource.
  bool compare(const Report* found) {
    if (found == nullptr || found->runs() || found->definition() != model_.definition()) {
      unexamined("", "it has not reported on this resource");
      return false;
    }
    std::set<std::string> doubts(model_.doubts().begin(), model_.doubts().end());
    doubts.insert(found->doubts().begin(), found->doubts().end());
    for (const std::string& doubt : doubts) unexamined("", doubt);
    for (const Need& need : model_.needs())
      if (const auto own = std::ranges::find(found->needs(), need.key(), &Need::key);
          own != found->needs().end() && need.weight() != Need::LEFT_OUT)
        compare(need, *own, found->missing());
    if (!lacks_something_ || found->validation().exit_code() == ocf::kNotConfigured)
      compare_validations(*found);
    return true;
  }

 private:
  void add(Drift::Kind kind, const std::string& object, const std::string& problem,
           const std::string& remedy) {
    const auto [place, is_new] = told_.try_emplace(problem, drifts_.size());
    Drift& drift = is_new ? drifts_.emplace_back() : drifts_[place->second];
    if (!is_new && drift.kind() >= kind) return;
    drift.set_resource(model_.resource());
    drift.set_node(node_);
    drift.set_kind(kind);
    drift.set_object(object);
    drift.set_problem(problem);
    drift.set_remedy(remedy);
    lacks_something_ |= kind == Drift::NOT_READY;
  }
  void unexamined(const std::string& object, const std::string& why) {
    add(Drift::UNEXAMINED, object, why, "");
  }
  std::string copy_command(const std::string& path) const {
    return fmt::format("on {}, run: crm cluster copy {} {}", active_, shell_quoted(path),
                       shell_quoted(node_));
  }

  // `missing` is an earlier resource that the standby does not run.
  void compare(const Need& model, const Need& own, const std::string& missing) {
    const std::string& name = own.name();
    if (model.weight() == Need::OWN && (own.found() != Need::DIRECTORY || model.mount() != own.mount()))
      return;
    if (!missing.empty() && (may_lack_mount(model, own) || model.mount() == "/dev"))
      return unexamined(name, fmt::format("{} may be provided by {}", name, missing));
    if (own.found() == Need::UNREADABLE) return unexamined(name, name + " could not be looked at");
    if (own.found() == Need::MISSING) return add_missing(model, own);
    if (model.weight() == Need::DOUBTFUL) return;
    if (own.read_only() && !model.read_only())
      return add(Drift::NOT_READY, name, name + " is on a file system that is read-only",
                 fmt::format("see the kernel's log on {}, and mount it for writing", node_));
    if (own.found() == Need::MASKED)
      return add(Drift::NOT_READY, name, fmt::format("the unit {} is masked", name),
                 fmt::format("on {}, run: systemctl unmask {}", node_, shell_quoted(name)));
    const Drift::Kind kind = model.weight() == Need::REQUIRED ? Drift::NOT_READY : Drift::DIFFERS;
    if ((model.found() == Need::DIRECTORY) != (own.found() == Need::DIRECTORY))
      return add(kind, name,
                 fmt::format("{} is {} directory", name, own.found() == Need::DIRECTORY ? "a" : "no"),
                 fmt::format("make it what it is on {}", active_));
    if (model.found() == Need::PROGRAM && own.found() != Need::PROGRAM)
      return add(kind, name, name + " is not executable for its user", copy_command(model.name()));
    if (model.kind() == Need::UNIT && model.packaged() != own.packaged())
      return add(
          Drift::DIFFERS, name,
          fmt::format("the package's unit {} is replaced only on {}", name, own.packaged() ? active_ : node_),
          fmt::format("compare what this prints on both nodes: systemctl cat {}", shell_quoted(name)));
    if (!model_.cloned() && model.name() == name) compare_entries(model, own);
  }

  void add_missing(const Need& model, const Need& own) {
    const std::string& name = own.name();
    if (model.weight() == Need::DOUBTFUL)
      return unexamined(name, name + " is missing, but the service may create it");
    const auto lacks = [&](const char* what, const std::string& remedy) {
      add(model.weight() == Need::REQUIRED ? Drift::NOT_READY : Drift::DIFFERS, name,
          fmt::format("{}{} is missing", what, name), remedy);
    };
    const std::string install = "install it on " + node_, create = "create it on " + node_;
    switch (model.kind()) {
      case Need::AGENT:
        return lacks("the agent ", install);
      case Need::UNIT:
        return lacks("the unit ", install);
      case Need::USER:
        return lacks("the user ", create);
      case Need::GROUP:
        return lacks("the group ", create);
      default:
        break;
    }
    if (model.packaged() || !name.starts_with('/'))
      return lacks(name.starts_with('/') ? "" : "the program ", install);
    if (model.mount() == "/dev") return lacks("the device ", "connect it to " + node_);
    if (may_lack_mount(model, own))
      return lacks("", fmt::format("mount {} on {}, as it is on {}", model.mount(), node_, active_));
    lacks("", model.name() == name ? copy_command(name) : create);
  }

  void compare_entries(const Need& model, const Need& own) {
    constexpr int kMostNamed = 5;
    if (model.entries().empty() || own.entries().empty()) return;
    std::map<std::string, std::pair<const Need::Entry*, const Need::Entry*>> paths;
    for (const Need::Entry& entry : model.entries()) paths[entry.path()].first = &entry;
    for (const Need::Entry& entry : own.entries()) paths[entry.path()].second = &entry;
    int count = 0;
    for (const auto& [path, entries] : paths) {
      // A unit or a program may be in another directory on each node.
      if (model.found() != Need::DIRECTORY && paths.size() > 1) return;
      const std::string problem = difference(path, entries.first, entries.second);
      if (!problem.empty() && (is_generated(entries.first) || is_generated(entries.second))) {
        unexamined(path, path + " differs, but was written during a start");
        continue;
      }
      if (problem.empty() || ++count > kMostNamed) continue;
      // A directory of which only the owner is compared may hold the data of a running service.
      if (path == own.name() && entries.first != nullptr && model.found() == Need::DIRECTORY &&
          entries.first->mode() == 0) {
        add(Drift::DIFFERS, path, problem,
            fmt::format("on {}, give it and what is in it to {} with chown", node_, entries.first->owner()));
        continue;
      }
      add(Drift::DIFFERS, path, problem,
          fmt::format("crm cluster diff {0} shows the difference, and crm cluster copy {0} sends the right "
                      "version from "
                      "its node. If it is meant to differ, add !{1} to the meta attribute examine-files",
                      shell_quoted(path), path));
    }
    if (count > kMostNamed)
      add(Drift::DIFFERS, own.name(),
          fmt::format("{} more files in {} differ", count - kMostNamed, own.name()),
          fmt::format("on {}, run: crm cluster diff {} {}", active_, shell_quoted(own.name()),
                      shell_quoted(node_)));
  }

  static bool is_generated(const Need::Entry* entry) { return entry != nullptr && entry->generated(); }

  std::string difference(const std::string& path, const Need::Entry* model, const Need::Entry* own) const {
    if (own == nullptr) return path + " is missing";
    if (model == nullptr) return fmt::format("{} exists, and does not on {}", path, active_);
    if (!model->sum().empty() && !own->sum().empty() && model->sum() != own->sum())
      return fmt::format("{} has another content than on {}", path, active_);
    if (model->owner() != own->owner())
      return fmt::format("{} belongs to {}, and on {} to {}", path, own->owner(), active_, model->owner());
    if (model->mode() != own->mode())
      return fmt::format("{} has the mode {:04o}, and on {} {:04o}", path, own->mode(), active_,
                         model->mode());
    return "";
  }

  void compare_validations(const Report& own) {
    if (!own.validates()) return;
    if (!own.has_validation()) return unexamined("", "validate-all has not been run yet");
    if (own.validation().outcome() == Validation::PASSED) return;
    if (own.validation().outcome() != Validation::FAILED)
      return unexamined("", "validate-all gave no result: " + own.validation().reason());
    if (!model_.has_validation() || model_.validation().outcome() != Validation::PASSED)
      return unexamined("", fmt::format("validate-all fails, but has not passed on {} either", active_));
    const bool is_fatal = own.validation().exit_code() == ocf::kNotConfigured;
    add(Drift::NOT_READY, std::string(is_fatal ? pengine::kRejectedParameters : pengine::kFailedValidation),
        fmt::format("validate-all fails: {}{}", own.validation().reason(),
                    is_fatal ? "; a start that fails like that stops the resource on all nodes" : ""),
        fmt::format("on {}, see what this says: crm_resource --validate -r {}", node_,
                    shell_quoted(model_.resource())));
  }

  const std::string& active_;
  const Report& model_;
  const std::string& node_;
  Drifts& drifts_;
  std::map<std::string, std::size_t> told_;  // A file may be named several times. The gravest verdict counts.
  bool lacks_something_ = false;
};

}  // namespace

Comparison compare(const std::map<std::string, const Reports*>& members) {
  Comparison result;
  Drifts& drifts = result.drifts;
  std::set<std::string_view> compared;
  const auto report_of = [&](const std::string& node, const std::string& resource) -> const Report* {
    const auto member = members.find(node);
    if (member == members.end()) return nullptr;
    const auto found = member->second->find(resource);
    return found == member->second->end() ? nullptr : &found->second;
  };
  for (const auto& [active, reports] : members)
    for (const auto& [resource, model] : *reports)
      if (model.runs() && compared.insert(resource).second)
        for (const std::string& node : model.standbys())
          if (Pair(active, model, node, drifts).compare(report_of(node, resource))) ++result.compared[node];
  for (const auto& [node, reports] : members)
    for (const auto& [resource, report] : *reports)
      if (!compared.contains(resource)) {
        Drift& drift = drifts.emplace_back();
        drift.set_resource(resource);
        drift.set_node(node);
        drift.set_problem("the node where it runs has not reported on it");
      }
  return result;
}

}  // namespace systole::controller::standby
