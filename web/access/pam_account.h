// Checks an account with PAM (service systole-web) and requires membership of haclient.
#pragma once

#include "web/access/credentials.h"

namespace systole::web {

// A CheckAccount. Every refusal of a password takes 2 s, whatever its reason.
Result<Account> check_with_pam(const Credentials& credentials);

}  // namespace systole::web
