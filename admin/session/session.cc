#include "admin/session/session.h"

#include <cstdlib>

#include "admin/language/input_text.h"
#include "admin/session/calling_agent.h"
#include "admin/session/cib_server.h"
#include "admin/session/document_session.h"
#include "admin/session/host.h"
#include "admin/session/live_session.h"
#include "ipc/systole.pb.h"

namespace systole::cli {
namespace {

std::string variable(const char* name) {
  const char* value = std::getenv(name);
  return value == nullptr ? "" : value;
}

// A shadow is ours and replaced whole. CIB_file is the caller's, who may hold it open, as pcs does.
DocumentSession::Storage file_storage(const std::string& path, bool in_place) {
  return {[path] { return read_file(path).and_then(decode_xml); },
          [path, in_place](const cib::Document& document) {
            const std::string xml = document.serialize(true);
            return in_place && is_regular_file(path) ? overwrite_file(path, xml) : write_file(path, xml);
          }};
}

}  // namespace

Result<std::vector<DroppedChange>> Session::dropped_changes(const std::vector<std::string>&) {
  return fail(Errc::kUnavailable, "{} has no journal: this command needs a running cluster", name());
}

Result<ipc::Response> Session::ask_daemon(const ipc::Request&, Duration) {
  return fail(Errc::kUnavailable, "{} is only a configuration: this command needs a running cluster", name());
}

SessionChoice choice_from_environment() {
  return {variable("CIB_file"), variable("CIB_shadow"), variable("CIB_shadow_dir"), variable("CIB_user")};
}

bool run_by_agent() { return calling_agent().has_value(); }

Result<std::string> shadow_path(const SessionChoice& choice, const Paths& paths, const std::string& name) {
  if (name.empty() || name[0] == '.' || name.find('/') != std::string::npos) {
    return fail(Errc::kInvalidArgument, "\"{}\" is not a shadow's name: use letters, digits, '-' and '_'",
                name);
  }
  return (choice.shadow_dir.empty() ? paths.cib : choice.shadow_dir) + "/shadow." + name;
}

std::string shadow_base_path(std::string shadow_path) {
  return shadow_path.insert(shadow_path.rfind('/') + 1, "base-of-");
}

Result<std::unique_ptr<Session>> open_session(const SessionChoice& choice, const Paths& paths,
                                              const std::string& client) {
  const std::string user = choice.user.empty() ? user_name() : choice.user;
  const auto on_file = [&](Session::Place place, const std::string& name, const std::string& path) {
    auto session = std::make_unique<DocumentSession>(
        place, name, file_storage(path, place == Session::Place::kFile), paths, client, user);
    if (!choice.user.empty()) session->apply_acls();
    return session;
  };
  if (!choice.file.empty()) return on_file(Session::Place::kFile, choice.file, choice.file);
  if (!choice.shadow.empty()) {
    const auto path = shadow_path(choice, paths, choice.shadow);
    if (!path) return fail(path.error());
    return on_file(Session::Place::kShadow, choice.shadow, *path);
  }
  if (const auto local = check_no_cib_server(); !local) return fail(local.error());
  return live_session(paths, client, identity_named(choice.user), calling_agent);
}

std::unique_ptr<Session> memory_session(cib::Document& document, const Paths& paths,
                                        const std::string& client) {
  DocumentSession::Storage storage{[&document]() -> Result<std::string> { return document.serialize(); },
                                   [&document](const cib::Document& changed) -> Result<void> {
                                     document = changed.clone();
                                     return {};
                                   }};
  return std::make_unique<DocumentSession>(Session::Place::kFile, "memory", std::move(storage), paths, client,
                                           "root");
}

}  // namespace systole::cli
