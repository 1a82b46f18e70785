#include "agents/postgresql/owner.h"

#include <unistd.h>

#include "base/check.h"

namespace systole::agents::postgresql {

Result<Owner> find_owner(const std::string& name) {
  auto user = find_user(name);
  if (!user) return fail(Errc::kNotFound, "the user {} does not exist; is PostgreSQL installed?", name);
  if (user->uid == 0)
    return fail(Errc::kInvalidArgument, "the parameter user: PostgreSQL does not run as root");
  user->name = name;  // A directory service may spell it in another way than the database's role.
  return *user;
}

Result<void> act_as(const Owner& owner) {
  if (!act_as_user(owner)) return fail(Errc::kDenied, "only root can act as the user {}", owner.name);
  return {};
}

AsRoot::AsRoot() : before_(::geteuid()) {
  check(::seteuid(::getuid()) == 0, "a process can return to its real user");
}
AsRoot::~AsRoot() { check(::seteuid(before_) == 0, "root can act as any user"); }

}  // namespace systole::agents::postgresql
