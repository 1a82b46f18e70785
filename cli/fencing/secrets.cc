#include "cli/fencing/secrets.h"

#include "admin/checks/health_checks.h"
#include "admin/session/fence_requests.h"
#include "admin/session/host.h"
#include "admin/session/secret_transport.h"
#include "admin/state/running.h"
#include "base/monitor_options.h"
#include "cib/reading/resources.h"
#include "cli/tool/output.h"
#include "cli/tool/values.h"
#include "lrmd/secrets/secret.h"
#include "pengine/analysis/cluster_status.h"
#include "report/status/resource_tree.h"

namespace systole::cli {
namespace {

bool has_instance_on(const std::vector<pengine::ResourceStatus>& resources, const std::string& primitive,
                     const std::string& node) {
  return std::ranges::any_of(resources, [&](const pengine::ResourceStatus& each) {
    return (cib::without_instance(each.id) == primitive && std::ranges::count(each.nodes, node) > 0) ||
           has_instance_on(each.children, primitive, node);
  });
}

// Only members get secrets. A new one restarts its resource, and elsewhere that start would fail.
Result<void> check_runs_on_members(Session& session, const std::string& primitive) {
  const auto document = session.document();
  if (!document) return fail(document.error());
  const pengine::ClusterStatus status = pengine::cluster_status(*document, local_time(host_now()));
  for (const pengine::NodeStatus& node : status.nodes) {
    if (node.kind != pengine::NodeStatus::Kind::kMember &&
        has_instance_on(status.resources, primitive, node.name))
      return fail(Errc::kUnsupported,
                  "{} runs on {}, and could not start there again, because only members get secrets. Keep "
                  "the value in the CIB, or move the resource to a member first",
                  primitive, printable(node.name));
  }
  return {};
}

// A health check and a fencing device read their secrets at each use.
bool may_keep_old_value(Session& session, const SecretName& name) {
  const auto document = session.document();
  return document && !is_health_check_secret(name.parameter) &&
         cib::agent_part(*document, find_resource(*document, name.resource), "class") != "stonith" &&
         !crm::places_of(pengine::cluster_status(*document, local_time(host_now())), name.resource).empty();
}

const char* set_element_of(const SecretName& name) {
  return is_health_check_secret(name.parameter) ? "meta_attributes" : "instance_attributes";
}

}  // namespace

Secrets::Secrets(const Paths& paths, Session& session, Warn warn, bool use_cib)
    : files_(lrmd::secrets_directory(paths)), session_(session), warn_(std::move(warn)), use_cib_(use_cib) {}

// The parameter's value in the CIB.
Result<std::optional<std::string>> Secrets::configured(const SecretName& name) {
  if (auto named = check_secret_name(name); !named) return fail(named.error());
  if (!use_cib_) return std::nullopt;
  const auto document = session_.document();
  if (!document) return fail(document.error());
  const pugi::xml_node resource = find_resource(*document, name.resource);
  if (std::string_view(resource.name()) != "primitive" || resource.attribute("id").value() != name.resource)
    return fail(Errc::kNotFound, "There is no primitive {}", name.resource);
  const auto pairs = crm::own_pairs({resource, set_element_of(name), name.parameter});
  if (pairs.size() > 1) {
    return fail(Errc::kInvalidArgument, "Parameter {} of {} is set {} times, but a secret has only one value",
                name.parameter, name.resource, pairs.size());
  }
  if (pairs.empty()) return std::nullopt;
  return pairs.front().attribute("value").value();
}

Result<void> Secrets::require_secret(const SecretName& name) {
  const auto value = configured(name);
  if (!value) return fail(value.error());
  if (!use_cib_ || *value == lrmd::kSecretReference) return {};
  return fail(Errc::kNotFound, "Parameter {} of {} is not a secret", name.parameter, name.resource);
}

// Without a value the parameter is deleted.
Result<void> Secrets::configure(const SecretName& name, const std::optional<std::string>& value) {
  if (!use_cib_) return {};
  return session_.document().and_then([&](cib::Document document) {
    return ValueChange{session_, local_time(host_now()), warn_}
        .make(std::move(document), {{.owner = name.resource,
                                     .element = set_element_of(name),
                                     .name = name.parameter,
                                     .value = value}})
        .transform([](const auto&) {});
  });
}

Result<void> Secrets::on_members(Action action, const SecretName& name, const std::string& value) {
  ipc::Request request;
  ipc::SecretRequest& body = *request.mutable_secret();
  body.set_kind(action == Action::kSet      ? ipc::SecretRequest::SET
                : action == Action::kDelete ? ipc::SecretRequest::DELETE
                                            : ipc::SecretRequest::CHECK);
  body.set_resource(name.resource);
  body.set_parameter(name.parameter);
  body.set_value(value);
  const auto response = session_.ask_daemon(request, Seconds(60));
  if (!response) return fail(response.error());
  for (const ipc::NodeAnswer& answer : response->answers()) {
    if (answer.state() != ipc::NodeAnswer::ABSENT) continue;
    const char* consequence = action == Action::kSet
                                  ? "gets the secret when it joins; check that with `crm cluster health`"
                              : action == Action::kDelete ? "keeps its copy of the secret until it joins"
                                                          : "was not checked";
    warn_(fmt::format("Node {} is not a member and {}", printable(answer.node()), consequence));
  }
  return all_members_did(*response, fmt::format("{} secret {} of {}",
                                                action == Action::kSet      ? "Storing"
                                                : action == Action::kDelete ? "Deleting"
                                                                            : "Checking",
                                                name.parameter, name.resource));
}

Result<void> Secrets::set(const SecretName& name, const std::string& value) {
  if (value.empty() || value == lrmd::kSecretReference)
    return fail(Errc::kInvalidArgument, "A secret cannot be empty or \"{}\"", lrmd::kSecretReference);
  const auto before = configured(name);
  if (!before) return fail(before.error());
  if (use_cib_ && *before != lrmd::kSecretReference) {
    if (auto usable = check_runs_on_members(session_, name.resource); !usable) return usable;
  }
  if (auto safe = check_secret_transport(session_); !safe) return safe;
  if (use_cib_ && is_health_check_secret(name.parameter) && *before != value) {
    for (const crm::Note& note : crm::try_check_secret(session_, name.resource, name.parameter, value)) {
      if (note.severity == crm::Note::Severity::kError) return fail(Errc::kInvalidArgument, "{}", note.text);
      warn_(note.text);
    }
  }
  const bool is_new = files_.read(name).value_or("") != value;
  // The files come first: agents run as soon as the CIB changes.
  if (auto stored = on_members(Action::kSet, name, value); !stored) return stored;
  if (*before == lrmd::kSecretReference) {
    if (is_new && may_keep_old_value(session_, name))
      warn_(fmt::format(
          "{0} is running, and a new secret restarts nothing. A service that has read {1} at its start "
          "keeps the old value until: crm resource restart {0}",
          name.resource, name.parameter));
    return {};
  }
  if (auto changed = configure(name, std::string(lrmd::kSecretReference)); !changed) return changed;
  if (*before)
    warn_(fmt::format(
        "Earlier versions of the CIB, in every node's journal and in backups, still have the old value of {}",
        name.parameter));
  return {};
}

Result<std::string> Secrets::get(const SecretName& name) {
  return require_secret(name).and_then([&] { return files_.read(name); });
}

Result<void> Secrets::check(const SecretName& name) {
  return require_secret(name).and_then([&] {
    if (const auto transport = check_secret_transport(session_);
        !transport && transport.error().code == Errc::kDenied)
      warn_("The members' values are not compared, because Corosync does not encrypt");
    return on_members(Action::kCheck, name);
  });
}

Result<void> Secrets::stash(const SecretName& name) {
  const auto value = configured(name);
  if (!value) return fail(value.error());
  if (!*value) return fail(Errc::kNotFound, "Parameter {} of {} is not set", name.parameter, name.resource);
  if (*value == lrmd::kSecretReference)
    return fail(Errc::kInvalidArgument, "Parameter {} of {} is already a secret", name.parameter,
                name.resource);
  return set(name, **value);
}

Result<void> Secrets::unstash(const SecretName& name) {
  const auto value = get(name);
  if (!value) return fail(value.error());
  return configure(name, *value).and_then([&] { return on_members(Action::kDelete, name); });
}

Result<void> Secrets::remove(const SecretName& name) {
  if (session_.place() != Session::Place::kLive)
    return fail(Errc::kUnavailable, "Secrets are not part of {}: this command needs a running cluster",
                session_.name());
  if (auto known = require_secret(name); !known) return known;
  return configure(name, std::nullopt).and_then([&] { return on_members(Action::kDelete, name); });
}

Result<void> Secrets::sync() {
  const auto names = files_.list();
  if (!names) return fail(names.error());
  if (auto safe = check_secret_transport(session_); !safe) return safe;
  std::string failures;
  for (const SecretName& name : *names) {
    const auto copied = files_.read(name).and_then(
        [&](const std::string& value) { return on_members(Action::kSet, name, value); });
    if (!copied) failures += (failures.empty() ? "" : ". ") + copied.error().message;
  }
  if (!failures.empty()) return fail(Errc::kIo, "{}", failures);
  return {};
}

Result<std::string> Secrets::run(Console& console, const std::string& action, const SecretName& name,
                                 const std::optional<std::string>& value) {
  const auto quietly = [](const Result<void>& done) { return done.transform([] { return std::string(); }); };
  if (action == "get" || action == "show")
    return get(name).transform([](const std::string& text) { return text + "\n"; });
  if (action == "check") return quietly(check(name));
  if (action == "stash") return quietly(stash(name));
  if (action == "unstash") return quietly(unstash(name));
  if (action == "delete") return quietly(remove(name));
  if (action != "set")
    return fail(Errc::kInvalidArgument, "\"{}\" is not an action on a secret", printable(action));
  if (value) return quietly(set(name, *value));
  if (console.terminal()) console.err("Type the value, then Enter and Ctrl-D: ");
  auto typed = console.input();
  if (!typed) return typed;
  if (typed->ends_with('\n')) typed->pop_back();
  return quietly(set(name, *typed));
}

}  // namespace systole::cli
