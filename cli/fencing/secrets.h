// Secrets: what `cibsecret` and `crm resource secret` do. Values are read from this node's files, and written
// on all members through the daemon.
#pragma once

#include <functional>

#include "admin/session/context.h"
#include "admin/session/secret_files.h"

namespace systole::cli {

class Secrets {
 public:
  using Warn = std::function<void(const std::string&)>;
  // Without `use_cib` the CIB is neither read nor changed.
  Secrets(const Paths& paths, Session& session, Warn warn, bool use_cib = true);

  Result<void> set(const SecretName& name, const std::string& value);
  Result<std::string> get(const SecretName& name);
  Result<void> check(const SecretName& name);  // Every member has the same, intact value.
  Result<void> stash(const SecretName& name);
  Result<void> unstash(const SecretName& name);
  Result<void> remove(const SecretName& name);
  Result<void> sync();  // Copies this node's secrets to all members.

  // One of the above by its name ("show" is get, "delete" is remove); returns what to print. For "set"
  // without a value, standard input is read.
  Result<std::string> run(Console& console, const std::string& action, const SecretName& name,
                          const std::optional<std::string>& value);

 private:
  enum class Action { kCheck, kSet, kDelete };
  Result<void> on_members(Action action, const SecretName& name, const std::string& value = {});
  Result<std::optional<std::string>> configured(const SecretName& name);
  Result<void> require_secret(const SecretName& name);
  Result<void> configure(const SecretName& name, const std::optional<std::string>& value);

  SecretFiles files_;
  Session& session_;
  Warn warn_;
  bool use_cib_;
};

}  // namespace systole::cli
