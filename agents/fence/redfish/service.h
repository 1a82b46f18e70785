// A BMC's Redfish service (DMTF DSP0266): requests with credentials, and the life of the kept session.
//
// A request uses the kept session, or else Basic authentication. So fencing neither waits for a login nor
// needs a free session, unless the BMC refuses Basic authentication.
#pragma once

#include <optional>

#include "agents/fence/redfish/https.h"
#include "agents/fence/redfish/json.h"
#include "agents/fence/redfish/state_file.h"

namespace systole::fence::redfish {

// "the BMC answers 409 (Base.1.8.NoOperation)". It leaves out the BMC's own text, which may quote a password.
std::string refusal_text(const Response& response);
// A word from the BMC as a message may show it.
std::string shown_word(const std::string& word);

class Service {
 public:
  Service(const Options& options, Trace& trace, StateFile& state);
  Service(const Service&) = delete;
  Service& operator=(const Service&) = delete;
  // Logs out of a session that this call has opened, unless it may be kept.
  ~Service();

  // Gets the password, and gives up a kept session that another password has opened.
  Result<void> open();
  // A fresh JSON object. kNotFound if the BMC has no such resource.
  Result<Json> get(const std::string& path);
  Result<Response> post(const std::string& path, const Json& body);
  Result<Json> get_root();
  Result<std::string> path_of(const std::string& link) const { return https_.path_of(link); }

  // Whether a request has failed because the BMC has refused the password, and not for want of a session.
  bool login_refused() const { return login_refused_; }
  bool login_given_up() const { return login_error_.has_value(); }

  // From now on requests prove the password, which a kept session does not.
  void prove_password();
  // For a moment when nothing is urgent. Opens a session for later calls if there is none. After
  // prove_password() it also keeps the present one from expiring. A failure is only traced.
  void tend_session();

 private:
  Result<Response> send(Request request);
  Result<Response> send_in_session(Request request);
  Result<void> log_in();
  Result<void> find_login();
  Result<void> post_login();
  void log_out();
  void keep_or_log_out();
  void learn_sessions_path(const Json& root);
  Milliseconds time_limit() const;

  const Options& options_;
  Trace& trace_;
  StateFile& state_;
  Kept& kept_;
  Https https_;
  std::string password_;
  Time began_ = monotonic_now();
  std::optional<Time> deadline_;      // Of tend_session().
  std::optional<Error> login_error_;  // A refused login is not repeated, because that can lock the account.
  bool basic_refused_ = false;        // Nor is Basic authentication.
  bool login_refused_ = false;
  std::optional<Error> login_failure_;  // Of the last failed login. It is the answer until `next_login_`.
  Time next_login_{};
  unsigned failed_logins_ = 0;
  bool proving_ = false;
  bool new_session_ = false;  // This call has opened the session, and not yet decided to keep it.
};

}  // namespace systole::fence::redfish
