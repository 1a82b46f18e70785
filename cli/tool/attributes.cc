#include "cli/tool/attributes.h"

#include "admin/session/attribute_parts.h"
#include "admin/session/document_session.h"
#include "admin/session/node_names.h"
#include "base/pattern.h"
#include "cib/ops/remote_entry.h"
#include "cli/tool/exit_codes.h"
#include "cli/tool/option_guard.h"
#include "cli/tool/values.h"
#include "pengine/analysis/cluster_status.h"

namespace systole::cli {
namespace {

using Verb = AttributeCommand::Verb;

struct Pair {
  std::string id, set, name, value;
};

class Run {
 public:
  Run(Context& context, Answer& answer, const AttributeCommand& command, Session& session)
      : context_(context), answer_(answer), command_(command), session_(session) {}

  int run() {
    if (!command_.name.empty() && !command_.pattern.empty())
      return answer_.usage("--name and --pattern cannot be used together");
    const auto found = kept_by_daemon() ? from_daemon() : from_document();
    if (!found) return answer_.fail(found.error());
    if (command_.verb == Verb::kSet && command_.pattern.empty())
      return answer_.finish(guard(command_.name).and_then([&] { return store(command_.name); }));
    if (!command_.name.empty() && found->size() > 1 && !transient()) return several(*found);
    if (command_.verb == Verb::kGet) return query(*found);
    // The value may come from a shared set, or be transient.
    if (command_.verb == Verb::kDelete && found->empty() && !transient() && !command_.name.empty())
      return answer_.finish(
          change_in_cib(command_.name, std::nullopt, command_.set, command_.id).transform([](const auto&) {
          }));
    for (const Pair& pair : *found)
      if (const auto allowed = guard(pair.name); !allowed) return answer_.fail(allowed.error());
    for (const Pair& pair : *found) {
      const auto done = command_.verb == Verb::kSet ? store(pair.name) : erase(pair);
      if (!done) return answer_.fail(done.error());
    }
    return answer_.finish();
  }

 private:
  bool transient() const { return command_.scope == "status"; }

  bool is_plain() const { return !command_.utilization && command_.set.empty() && command_.id.empty(); }

  // The daemon dampens and counts plain values. It takes an empty one for a deletion, and knows no sets.
  bool kept_by_daemon() const {
    return transient() && is_plain() && (command_.verb != Verb::kSet || !command_.value.empty()) &&
           session_.place() == Session::Place::kLive;
  }

  Result<std::vector<Pair>> matching(std::vector<Pair> pairs) const {
    if (command_.pattern.empty()) return pairs;
    const Pattern pattern(command_.pattern);
    if (!pattern.valid())
      return fail(Errc::kInvalidArgument, "\"{}\" is not a regular expression", command_.pattern);
    std::erase_if(pairs, [&](const Pair& pair) { return !pattern.matches(pair.name); });
    return pairs;
  }

  Result<std::vector<Pair>> from_daemon() {
    std::vector<Pair> pairs;
    if (command_.verb == Verb::kSet && command_.pattern.empty()) return pairs;
    const auto values = session_.attributes(command_.name, command_.node);
    if (!values) return fail(values.error());
    const bool lists_all = command_.name.empty() && command_.pattern.empty();
    for (const AttributeValue& each : *values)
      if (!each.is_private || !lists_all) pairs.push_back({"", "", each.name, each.value});
    return matching(std::move(pairs));
  }

  crm::SetValue request(const std::string& name, const std::string& set, const std::string& id) const {
    using enum crm::SetValue::Of;
    return {.of = transient()                        ? kNodeStatus
                  : command_.scope == "nodes"        ? kNode
                  : command_.scope == "crm_config"   ? kCluster
                  : command_.scope == "rsc_defaults" ? kResourceDefaults
                                                     : kOperationDefaults,
            .owner = command_.node,
            .element = command_.utilization ? "utilization" : crm::SetValue().element,
            .name = name,
            .set = set,
            .pair = id,
            .counts = true,
            .names_lifetime = command_.names_lifetime,
            .force = command_.force};
  }

  // Only a change needs the whole CIB, where the value's set may have other users. Agents often delete what
  // is not there.
  Result<std::vector<Pair>> from_document() {
    if (command_.verb == Verb::kSet || session_.place() != Session::Place::kLive)
      return pairs_in(whole_document());
    const bool reads = command_.verb == Verb::kGet;
    auto found = pairs_in(read_parts(session_, {.section = transient() ? "nodes" : command_.scope,
                                                .node = reads && !transient() ? "" : command_.node}));
    // Only the resources tell of a remote node that has never been connected. It has no attributes, so a
    // query without a default fails for it just as for an unknown node.
    if (!found && found.error().code == Errc::kNotFound && command_.scope == "nodes" &&
        (!reads || command_.otherwise))
      return pairs_in(whole_document());
    if (!found || reads) return found;
    const auto refers = [](pugi::xml_node part) { return !part.attribute("id-ref").empty(); };
    const bool is_absent = found->empty() && command_.set.empty() && command_.id.empty() &&
                           document_->root().find_node(refers).empty();
    return is_absent ? found : pairs_in(whole_document());
  }

  // A remote node gets its entry at its first connection, or with its first permanent attribute. pgsql is not
  // promoted until it has set one for each of its peers.
  Result<cib::Document> whole_document() {
    auto document = session_.document();
    if (!document || command_.scope != "nodes" ||
        !find_node_entry(document->section("nodes"), command_.node).empty())
      return document;
    const pengine::ClusterStatus status = pengine::cluster_status(*document, local_time(context_.now()));
    const auto node = std::ranges::find(status.nodes, command_.node, &pengine::NodeStatus::name);
    if (node != status.nodes.end() && node->kind != pengine::NodeStatus::Kind::kMember)
      cib::append_remote_entry(document->section("nodes"), node->name);
    return document;
  }

  Result<std::vector<Pair>> pairs_in(Result<cib::Document> document) {
    if (!document) return fail(document.error());
    document_.emplace(std::move(*document));
    const auto attribute =
        crm::attribute_of(request(command_.name, command_.set, command_.id), document_->root());
    if (!attribute) return fail(attribute.error());
    owner_id_ = crm::attr(attribute->owner, "id");
    std::vector<Pair> pairs;
    for (const pugi::xml_node pair : crm::own_pairs(*attribute))
      pairs.push_back({pair.attribute("id").value(), pair.parent().attribute("id").value(),
                       pair.attribute("name").value(), pair.attribute("value").value()});
    return matching(std::move(pairs));
  }

  // Refuses to set an option to a value that it does not take.
  Result<void> guard(const std::string& name) const {
    if (command_.verb != Verb::kSet || command_.utilization || !command_.guarded) return {};
    const auto scope = command_.scope == "crm_config"     ? cib::OptionScope::kCluster
                       : command_.scope == "rsc_defaults" ? cib::OptionScope::kResource
                       : command_.scope == "op_defaults"  ? cib::OptionScope::kOperation
                                                          : cib::OptionScope::kNode;
    return guard_option(context_, scope, name, command_.value, command_.force);
  }

  Result<void> store(const std::string& name) {
    if (kept_by_daemon())
      return session_.set_attribute(command_.node, name, command_.value, command_.delay, command_.is_private);
    if (transient() && session_.place() == Session::Place::kLive && is_plain()) return store_empty(name);
    // "NAME++" counts as "++" does.
    const std::string after_name = command_.value.starts_with(name) ? command_.value.substr(name.size()) : "";
    return change_in_cib(name, increment_of(after_name).value_or(command_.value), command_.set, command_.id)
        .transform([](const auto&) {});
  }

  // A value that the daemon has, or still dampens, would come back in place of the empty one.
  Result<void> store_empty(const std::string& name) {
    const auto old = session_.attributes(name, command_.node);
    if (!old) return fail(old.error());
    const bool is_private = old->empty() ? command_.is_private : old->front().is_private;
    if (!old->empty()) {
      if (old->front().value.empty()) return {};
      const auto emptied =
          session_.delete_attribute_later(command_.node, name, Milliseconds(0)).and_then([&] {
            return from_document();
          });
      if (!emptied) return fail(emptied.error());
    }
    return change_in_cib(name, "", is_private ? std::string(cib::kPrivateSet) + owner_id_ : "", "")
        .transform([](const auto&) {});
  }

  Result<std::vector<crm::Written>> change_in_cib(const std::string& name,
                                                  const std::optional<std::string>& value,
                                                  const std::string& set, const std::string& id) {
    crm::SetValue wanted = request(name, set, id);
    wanted.value = value;
    const ValueChange change{
        session_, local_time(context_.now()), [this](const std::string& text) {
          context_.console->err(fmt::format("{}: warning: {}\n", context_.name, printable(text)));
        }};
    const auto attempt = [&] {
      auto document = document_ ? Result<cib::Document>(std::move(*document_)) : whole_document();
      document_.reset();
      return document ? change.make(std::move(*document), {wanted}) : fail(document.error());
    };
    auto written = attempt();
    // An agent reads its value back from where it wrote it, and a failure here could get its service stopped.
    if (written || written.error().code != Errc::kInvalidConfig || !run_by_agent()) return written;
    wanted.force = true;
    return attempt();
  }

  Result<void> erase(const Pair& pair) {
    if (kept_by_daemon()) return session_.delete_attribute_later(command_.node, pair.name, command_.delay);
    if (const auto done = change_in_cib(pair.name, std::nullopt, pair.set, pair.id); !done)
      return fail(done.error());
    if (!command_.quiet)
      answer_.text(fmt::format("Deleted {} {}: id={} name={}\n", command_.scope,
                               command_.node.empty() ? "option" : "attribute", printable(pair.id),
                               printable(command_.name.empty() ? pair.name : command_.name)));
    return {};
  }

  void show(const std::string& name, const std::string& value) {
    const pugi::xml_node attribute = add(answer_.root(), "attribute");
    set(attribute, "name", name);
    set(attribute, "value", value);
    set(attribute, "scope", command_.scope);
    if (!command_.id.empty()) set(attribute, "id", command_.id);
    const std::string id = command_.id.empty() ? "" : fmt::format("id={} ", printable(command_.id));
    answer_.text(command_.quiet ? value_line(*context_.console, value)
                                : fmt::format("scope={}  {}name={} value={}\n", command_.scope, id,
                                              printable(name), printable(value)));
  }

  int query(const std::vector<Pair>& found) {
    if (found.empty() && !command_.otherwise) {
      const std::string& which = command_.name.empty() ? command_.pattern : command_.name;
      return answer_.fail(exit_status::kNoSuch,
                          fmt::format("{} has no attribute{}{}{}", command_.scope, which.empty() ? "" : " ",
                                      which, command_.node.empty() ? "" : " of node " + command_.node));
    }
    if (command_.name.empty() && !found.empty())
      for (const Pair& pair : found) show(pair.name, pair.value);
    else
      show(command_.name, found.empty() ? *command_.otherwise : found.front().value);
    return answer_.finish();
  }

  int several(const std::vector<Pair>& pairs) {
    std::string text = fmt::format("Multiple attributes match name={}\n", printable(command_.name));
    for (const Pair& p : pairs) {
      text += fmt::format("  Value: {} \t(set={}, id={})\n", printable(p.value), printable(p.set),
                          printable(p.id));
    }
    if (answer_.xml()) return answer_.fail(exit_status::kMultiple, text);
    answer_.text(text);
    return exit_status::kMultiple;
  }

  Context& context_;
  Answer& answer_;
  const AttributeCommand& command_;
  Session& session_;
  std::optional<cib::Document> document_;  // As last read, until it is changed.
  std::string owner_id_;
};

}  // namespace

Result<std::string> default_node(const Context& context, Session& session) {
  const std::string inside = context.variable("OCF_RESKEY_CRM_meta_on_node");
  if (!inside.empty() && !context.variable("OCF_RESOURCE_INSTANCE").empty()) return inside;
  return session.local_node();
}

Result<std::string> attribute_node(const Context& context, Session& session) {
  const std::string host = context.variable("OCF_RESKEY_CRM_meta_physical_host");
  if (!host.empty() && context.variable("OCF_RESKEY_CRM_meta_container_attribute_target") == "host")
    return host;
  return default_node(context, session);
}

int run_attribute(Context& context, Answer& answer, const AttributeCommand& command) {
  auto session = context.session();
  if (!session) return answer.fail(session.error());
  const bool of_node = command.scope == "status" || command.scope == "nodes";
  const auto node = !of_node               ? std::string()
                    : command.node.empty() ? attribute_node(context, **session)
                                           : node_name(**session, command.node);
  if (!node) return answer.fail(node.error());
  AttributeCommand spelled = command;
  spelled.node = *node;
  return Run(context, answer, spelled, **session).run();
}

Result<void> check_wait(const Parsed& parsed) {
  const std::string until = parsed.value("wait", "no");
  if (until == "no" || until == "local" || until == "cluster") return {};
  return fail(Errc::kInvalidArgument, "--wait takes no, local or cluster, and not \"{}\"", until);
}

}  // namespace systole::cli
