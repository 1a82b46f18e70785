#include "web/access/pam_account.h"

#include <security/pam_appl.h>

#include <algorithm>
#include <cstdlib>
#include <cstring>
#include <thread>
#include <vector>

#include <shadow.h>
#include "base/os/process/user.h"
#include "base/time.h"
#include "web/access/privileges.h"
#include "web/access/secret.h"

namespace systole::web {
namespace {

constexpr const char* kPamService = "systole-web";
constexpr Seconds kRefusalTime{2};

// The account, if it is a member of haclient.
Result<Account> member_named(const std::string& user) {
  const auto account = find_user(user);
  // The name stays out of the log: it may be a password typed into the wrong field.
  if (!account) return fail(Errc::kDenied, "there is no account of that name");
  const std::string& name = account->name;
  const uid_t uid = account->uid;
  const std::vector<gid_t> groups = member_groups(*account, account->gid);
  const auto wanted = find_group(kClusterGroup);
  if (!wanted || std::find(groups.begin(), groups.end(), *wanted) == groups.end())
    return fail(Errc::kDenied, "{} is not a member of {}", name, kClusterGroup);
  // PAM's check of an account does not look at the lock that `passwd -l` puts before the hash.
  const spwd* shadow = ::getspnam(name.c_str());
  const std::string hash = shadow == nullptr || shadow->sp_pwdp == nullptr ? "" : shadow->sp_pwdp;
  if (hash.starts_with('!') && hash.find('$') != std::string::npos)
    return fail(Errc::kDenied, "the account of {} is locked", name);
  return Account{name,
                 digest_of(fmt::format("{} {} {}", uid, hash, shadow == nullptr ? 0 : shadow->sp_lstchg)),
                 ipc::identity_of(uid, groups), uid};
}

// Answers each hidden prompt with the password. A visible prompt asks for something that we do not have.
int converse(int count, const pam_message** messages, pam_response** responses, void* password) {
  if (count <= 0) return PAM_CONV_ERR;
  for (int i = 0; i < count; ++i)
    if (messages[i]->msg_style == PAM_PROMPT_ECHO_ON) return PAM_CONV_ERR;
  *responses = static_cast<pam_response*>(std::calloc(static_cast<std::size_t>(count), sizeof(pam_response)));
  if (*responses == nullptr) return PAM_BUF_ERR;
  for (int i = 0; i < count; ++i)
    if (messages[i]->msg_style == PAM_PROMPT_ECHO_OFF)
      (*responses)[i].resp = ::strdup(static_cast<char*>(password));
  return PAM_SUCCESS;
}

void skip_delay(int /*status*/, unsigned /*microseconds*/, void* /*data*/) {}

Result<Account> ask_pam(const Account& account, const Credentials& credentials) {
  const std::string& name = account.name;
  std::string password = credentials.password.value_or("");
  const pam_conv conversation{converse, password.data()};
  pam_handle_t* pam = nullptr;
  int status = ::pam_start(kPamService, name.c_str(), &conversation, &pam);
  if (status != PAM_SUCCESS) return fail(Errc::kIo, "PAM did not start: {}", ::pam_strerror(pam, status));
  ::pam_set_item(pam, PAM_RHOST, credentials.address.c_str());
  ::pam_set_item(pam, PAM_FAIL_DELAY, reinterpret_cast<const void*>(&skip_delay));

  constexpr int kFlags = PAM_SILENT | PAM_DISALLOW_NULL_AUTHTOK;
  const char* subject = "password";
  if (credentials.password) status = ::pam_authenticate(pam, kFlags);
  if (status == PAM_SUCCESS) {
    subject = "account";
    status = ::pam_acct_mgmt(pam, kFlags);
    // The age of a password matters only to whoever presents it.
    if (status == PAM_NEW_AUTHTOK_REQD && !credentials.password) status = PAM_SUCCESS;
  }
  const std::string reason = ::pam_strerror(pam, status);
  ::pam_end(pam, status);
  if (status != PAM_SUCCESS)
    return fail(Errc::kDenied, "PAM refused the {} of {}: {}", subject, name, reason);
  return account;
}

}  // namespace

// Other accounts never reach PAM, so that the console cannot be used to guess root's password or to lock it.
Result<Account> check_with_pam(const Credentials& credentials) {
  const auto began = std::chrono::steady_clock::now();
  auto name = member_named(credentials.user).and_then([&](const Account& member) {
    return ask_pam(member, credentials);
  });
  if (!name && credentials.password) std::this_thread::sleep_until(began + kRefusalTime);
  return name;
}

}  // namespace systole::web
