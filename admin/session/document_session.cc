#include "admin/session/document_session.h"

#include <cstring>

#include "admin/session/host.h"
#include "admin/session/local_agents.h"
#include "base/text.h"
#include "cib/acl/operations.h"
#include "cib/agents/basis.h"
#include "cib/document/agent_limits.h"
#include "cib/document/fail_counts.h"
#include "cib/ops/formats.h"
#include "cib/ops/op_target.h"
#include "cib/reading/counting.h"
#include "cib/reading/nodes.h"
#include "cib/rules/properties.h"
#include "report/status/cluster_view.h"

namespace systole::cli {
namespace {

std::string attribute(const pugi::xml_node& node, const char* name) { return node.attribute(name).value(); }

}  // namespace

std::string property(const cib::Document& document, std::string_view name, std::string_view otherwise) {
  const cib::ClusterProperties properties(document.root(), local_time(host_now()));
  return std::string(properties.configured(name).value_or(otherwise));
}

std::string xpath_literal(std::string_view text) {
  if (text.find('\'') == std::string_view::npos) return fmt::format("'{}'", text);
  if (text.find('"') == std::string_view::npos) return fmt::format("\"{}\"", text);
  std::string parts = "concat(''";
  for (std::size_t at = 0; at < text.size();) {
    const std::size_t quote = std::min(text.find('\'', at), text.size());
    if (quote > at) parts += fmt::format(",'{}'", text.substr(at, quote - at));
    if (quote < text.size()) parts += ",\"'\"";
    at = quote + 1;
  }
  return parts + ")";
}

std::string xml_id(std::string_view text) {
  std::string id(text);
  for (char& c : id) {
    const bool good = is_id_character(c) || (static_cast<unsigned char>(c) & 0x80) != 0;
    if (!good) c = '.';
  }
  return id;
}

std::string unused_id(pugi::xml_node scope, std::string_view text) {
  const std::string base = xml_id(text);
  std::string id = base;
  const auto has_id = [&id](pugi::xml_node element) { return id == element.attribute("id").value(); };
  for (int suffix = 2; scope.find_node(has_id); ++suffix) id = fmt::format("{}-{}", base, suffix);
  return id;
}

std::optional<std::string> increment_of(std::string_view value) {
  if (value.starts_with("value+")) value.remove_prefix(std::string_view("value").size());
  if (value == "++") return "+=1";
  return value.starts_with("+=") ? std::optional<std::string>(value) : std::nullopt;
}

std::string counted_value(std::string_view current, std::string_view value) {
  const auto increment = increment_of(value);
  return increment ? cib::counted(current, *increment) : std::string(value);
}

DocumentSession::DocumentSession(Place place, std::string name, Storage storage, Paths paths,
                                 std::string client, std::string user)
    : place_(place),
      name_(std::move(name)),
      storage_(std::move(storage)),
      paths_(std::move(paths)),
      client_(std::move(client)),
      user_(std::move(user)) {}

std::unexpected<Error> DocumentSession::needs_cluster(const char* what) const {
  return fail(Errc::kUnavailable,
              "cannot {} on {}: this needs the running cluster (unset CIB_file and CIB_shadow)", what, name_);
}

Result<cib::Document*> DocumentSession::loaded() {
  if (!document_) {
    const auto text = storage_.load();
    if (!text) return fail(text.error());
    auto parsed = cib::Document::parse(*text);
    if (!parsed) return fail(parsed.error().code, "{}: {}", name_, parsed.error().message);
    document_.emplace(std::move(*parsed));
  }
  return &*document_;
}

Result<std::string> DocumentSession::cib(cib::Op op, bool dry_run) {
  const auto document = loaded();
  if (!document) return fail(document.error());
  op.when = host_now();
  op.user = user_;
  const bool edits_copy =
      place() != Place::kLive && op.kind != cib::Op::Kind::kQuery && !cib::is_for_status(op);
  op.client = edits_copy ? client_ + cib::base_remark(**document) : client_;
  op.origin = host_name();
  if (is_restricted(**document)) {
    const auto permissions = cib::acl::permissions_of(**document, {user_, {}});
    const auto denied = [this](const Error& error) {
      return error.code == Errc::kDenied ? Error{error.code, fmt::format("User {} {}", user_, error.message)}
                                         : error;
    };
    if (op.kind == cib::Op::Kind::kQuery)
      return cib::acl::query(**document, permissions, op).transform_error(denied);
    auto allowed = cib::acl::authorize(**document, permissions, op);
    if (!allowed) return fail(denied(allowed.error()));
    op = std::move(*allowed);
  }
  if (op.kind == cib::Op::Kind::kQuery) {
    auto answer = cib::apply(**document, op);
    if (!answer) return fail(answer.error());
    return answer->answer;
  }
  const auto resolved = cib::with_formats_resolved(**document, std::move(op));
  if (!resolved) return fail(resolved.error());
  cib::Document changed = (*document)->clone();
  auto applied = cib::apply(changed, *resolved);
  if (!applied) return fail(applied.error());
  if (applied->changed_configuration)
    if (auto passable = cib::refuse_new_unpassable(**document, changed); !passable)
      return fail(passable.error());
  if (!dry_run) {
    if (auto saved = storage_.save(changed); !saved) return fail(saved.error());
    *document_ = std::move(changed);
  }
  return applied->answer;
}

Result<cib::Document> DocumentSession::document() {
  const auto document = loaded();
  if (!document) return fail(document.error());
  if (!is_restricted(**document)) return (*document)->clone();
  return cib({}, false).and_then([](const std::string& xml) { return cib::Document::parse(xml); });
}

bool DocumentSession::is_restricted(const cib::Document& whole) const {
  return under_acls_ && user_ != "root" && user_ != "hacluster" && is_true(property(whole, "enable-acl"));
}

Result<ClusterInfo> DocumentSession::info(bool) { return needs_cluster("ask for the membership"); }
Result<std::string> DocumentSession::local_node() { return host_name(); }
Result<void> DocumentSession::wait_idle(Duration) { return {}; }
Result<void> DocumentSession::shutdown(const std::string&) { return needs_cluster("stop a node"); }
Result<void> DocumentSession::recheck() { return {}; }
Result<void> DocumentSession::reprobe(const std::string&) { return needs_cluster("probe resources"); }
Result<void> DocumentSession::set_expected_votes(unsigned) { return needs_cluster("set expected votes"); }
Result<void> DocumentSession::cancel_wait_for_all() { return needs_cluster("cancel wait_for_all"); }
Result<std::vector<std::string>> DocumentSession::reload_ring() {
  return needs_cluster("reload corosync.conf");
}
Result<void> DocumentSession::rotate_key() { return needs_cluster("rotate the cluster's key"); }
Result<FilesOnDisk> DocumentSession::check_files() { return needs_cluster("look at a node's files"); }
Result<std::vector<JournalVersion>> DocumentSession::history(unsigned) {
  return needs_cluster("read the journal");
}

Result<std::vector<AttributeValue>> DocumentSession::attributes(const std::string& name,
                                                                const std::string& node) {
  const auto document = loaded();
  if (!document) return fail(document.error());
  return transient_attributes(**document, name, node.empty() ? host_name() : node);
}

Result<std::string> DocumentSession::node_id(const std::string& node) {
  const auto document = loaded();
  if (!document) return fail(document.error());
  for (const pugi::xml_node entry : (*document)->section("nodes").children("node")) {
    if (node == entry.attribute("uname").value()) return attribute(entry, "id");
  }
  if (const pugi::xml_node state = cib::node_state(**document, node)) return attribute(state, "id");
  return fail(Errc::kNotFound, "node {} is not known in {}: `crm_node -l` lists the nodes", node, name_);
}

Result<void> DocumentSession::set_attribute(const std::string& given, const std::string& name,
                                            const std::string& value, Milliseconds, bool) {
  const std::string node = given.empty() ? host_name() : given;
  const auto id = node_id(node);
  if (!id) return fail(id.error());
  const auto before = attributes(name, node);
  const std::string counted = cib::counted(before && !before->empty() ? before->front().value : "",
                                           increment_of(value).value_or(value));
  pugi::xml_document xml;
  pugi::xml_node state = xml.append_child("node_state");
  state.append_attribute("id") = id->c_str();
  state.append_attribute("uname") = node.c_str();
  pugi::xml_node transient = state.append_child("transient_attributes");
  transient.append_attribute("id") = id->c_str();
  pugi::xml_node set = transient.append_child("instance_attributes");
  set.append_attribute("id") = ("status-" + *id).c_str();
  pugi::xml_node pair = set.append_child("nvpair");
  const pugi::xml_node known =
      document_->section("status")
          .find_child_by_attribute("node_state", "id", id->c_str())
          .child("transient_attributes")
          .find_child_by_attribute("instance_attributes", "id", set.attribute("id").value());
  const std::string pair_id = attribute(known.find_child_by_attribute("nvpair", "name", name.c_str()), "id");
  pair.append_attribute("id") =
      (pair_id.empty() ? unused_id(known, "status-" + *id + "-" + name) : pair_id).c_str();
  pair.append_attribute("name") = name.c_str();
  pair.append_attribute("value") = counted.c_str();
  cib::Op op;
  op.kind = cib::Op::Kind::kModify;
  op.section = "status";
  op.allow_create = true;
  op.xml = cib::to_xml(state);
  if (const auto done = cib(std::move(op), false); !done) return fail(done.error());
  return {};
}

Result<void> DocumentSession::erase(const std::string& xpath) {
  cib::Op op;
  op.kind = cib::Op::Kind::kDeleteAll;
  op.xpath = xpath;
  op.force = true;
  const auto done = cib(std::move(op), false);
  if (!done && done.error().code != Errc::kNotFound) return fail(done.error());
  return {};
}

Result<void> DocumentSession::delete_attribute(const std::string& given, const std::string& name) {
  const std::string node = given.empty() ? host_name() : given;
  return erase(fmt::format(
      "/cib/status/node_state[@uname={}]/transient_attributes/instance_attributes/nvpair[@name={}]",
      xpath_literal(node), xpath_literal(name)));
}

Result<void> DocumentSession::cleanup(const Cleanup& what) {
  const std::string nodes = what.node.empty() ? "" : fmt::format("[@uname={}]", xpath_literal(what.node));
  std::string resource, counts = "[starts-with(@name,'fail-count-') or starts-with(@name,'last-failure-')]";
  if (!what.resource.empty()) {
    resource = fmt::format("[@id={0} or starts-with(@id,concat({0},':'))]", xpath_literal(what.resource));
    counts = "[";
    for (const char* kind : {cib::kFailCount, cib::kLastFailure}) {
      const std::string name = xpath_literal(kind + what.resource);
      counts += fmt::format("{0}@name={1} or starts-with(@name,concat({1},'#'))",
                            counts.size() > 1 ? " or " : "", name);
    }
    counts += "]";
  }
  if (auto done =
          erase(fmt::format("/cib/status/node_state{}/lrm/lrm_resources/lrm_resource{}", nodes, resource));
      !done) {
    return done;
  }
  return erase(fmt::format("/cib/status/node_state{}/transient_attributes//nvpair{}", nodes, counts));
}

Result<std::vector<FenceEvent>> DocumentSession::fence(const std::string&, const std::string&, Milliseconds) {
  return needs_cluster("fence a node");
}
Result<void> DocumentSession::confirm_off(const std::string&) { return needs_cluster("confirm fencing"); }
Result<std::vector<FenceEvent>> DocumentSession::fence_history() { return std::vector<FenceEvent>{}; }

Result<std::vector<std::string>> DocumentSession::fence_devices(const std::string& target) {
  if (!target.empty()) return needs_cluster("tell which devices can fence a node");
  const auto document = loaded();
  if (!document) return fail(document.error());
  std::vector<std::string> devices;
  for (const auto& match :
       (*document)->root().select_nodes("configuration/resources//primitive[@class='stonith']")) {
    devices.push_back(attribute(match.node(), "id"));
  }
  return devices;
}

Result<std::vector<std::string>> DocumentSession::agent_classes() { return local_classes(paths_); }
Result<std::vector<std::string>> DocumentSession::agent_providers(const std::string& agent_class) {
  return local_providers(paths_, agent_class);
}
Result<std::vector<std::string>> DocumentSession::agent_types(const std::string& agent_class,
                                                              const std::string& provider) {
  return local_types(paths_, agent_class, provider);
}
Result<std::string> DocumentSession::agent_metadata(const std::string& agent_class,
                                                    const std::string& provider, const std::string& type) {
  return local_metadata(paths_, agent_class, provider, type);
}

Result<bool> DocumentSession::wait_change(Duration wait) {
  sleep_for(wait);
  return false;
}

}  // namespace systole::cli
