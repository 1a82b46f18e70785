// Checks over one TCP connection: connect, simpletcp, and the greeting and login of IMAP, NNTP, POP and SMTP.
// libcurl has three of these, but it waits for the reply to QUIT without returning to the event loop.
#include "balancer/checks/socket.h"

#include "base/text.h"

namespace systole::balancer::checks {
namespace {

class ConnectProbe final : public StreamProbe {
 public:
  ConnectProbe(Context& context, const Check& check) : StreamProbe(context, check, false) {}

 private:
  void on_connected() override { finish(passed("Connected")); }
  void on_data(std::string_view /*bytes*/) override {}
};

std::string with_newlines(std::string text) {
  for (std::size_t at = 0; (at = text.find("\\n", at)) != std::string::npos;) text.replace(at, 2, "\n");
  return text;
}

class SimpleTcpProbe final : public StreamProbe {
 public:
  SimpleTcpProbe(Context& context, const Check& check)
      : StreamProbe(context, check, false), search_(context.pattern(check.receive, {"multiline"})) {
    send(with_newlines(check.request));
    if (!check.request.empty()) end_output();
  }

 private:
  void on_connected() override { on_sent(); }
  void on_sent() override {
    if (check_.receive.empty()) finish(passed("Connected"));
  }
  void on_data(std::string_view bytes) override {
    search_.feed(bytes);
    if (search_.found() != false) on_end();
  }
  void on_end() override { finish(judge_search(search_, check_.receive, "The reply matches")); }

  Search search_;
};

class SimpleUdpProbe final : public DatagramProbe {
 public:
  SimpleUdpProbe(Context& context, const Check& check) : DatagramProbe(context, check, true) {}

 private:
  std::string request() override { return with_newlines(check_.request); }
  void on_sent() override {
    // Nothing is expected, but a closed port has time to say so.
    if (check_.receive.empty()) grace_.after(Milliseconds(500));
  }
  void on_reply(std::string_view bytes) override { finish(judge_receive(bytes, "The reply matches")); }

  Timer grace_{context_.poller, [this] { finish(passed("Sent without an error")); }};
};

struct DialogueStep {
  std::string command;  // Empty for the greeting.
  std::string_view good_reply;
  std::string_view name;
  std::string second_try;  // A command for when the first is refused.
};

std::vector<DialogueStep> smtp_dialogue(const Check& check) {
  const std::string name = check.request.empty() ? full_host_name(local_host_name()) : check.request;
  if (check.dialect == Dialect::kKeepalived)
    return {{"", "220", "Greeting"}, {"HELO " + name, "250", "HELO"}, {"QUIT", "", "HELO"}};
  return {{"", check.dialect == Dialect::kLdirectord ? "2" : "220", "Greeting"},
          {"EHLO " + name, "2", "HELO", "HELO " + name}};
}

std::vector<DialogueStep> dialogue_of(const Check& check) {
  const bool login = !check.login.empty();
  switch (check.kind) {
    case CheckKind::kImap:
      if (!login) return {{"", "* OK", "Greeting"}};
      return {
          {"", "* OK", "Greeting"},
          {"a LOGIN " + double_quoted(check.login) + " " + double_quoted(check.password), "a OK", "Login"}};
    case CheckKind::kPop:
      if (!login) return {{"", "+OK", "Greeting"}};
      return {{"", "+OK", "Greeting"},
              {"USER " + check.login, "+OK", "Login"},
              {"PASS " + check.password, "+OK", "Login"}};
    case CheckKind::kSmtp:
      return smtp_dialogue(check);
    default:
      return {{"", "20", "Greeting"}};
  }
}

// Of a reply that is not the good one. The words in brackets are those of RFC 5530 and RFC 3206.
Impairment mail_impairment(CheckKind kind, std::string_view reply, bool is_greeting) {
  if (kind == CheckKind::kSmtp) {
    if (is_one_of(reply.substr(0, 3), "421 450 451 452 454")) return Impairment::kBusy;
    return is_one_of(reply.substr(0, 3), "530 550 554") ? Impairment::kRefused : Impairment::kNone;
  }
  if (reply.starts_with("* BYE")) return Impairment::kBusy;
  const std::string_view objection = kind == CheckKind::kImap ? "a NO" : "-ERR";
  if (!reply.starts_with(objection)) return Impairment::kNone;
  const std::vector<std::string> words = split(reply.substr(objection.size()));
  const std::string code = words.empty() ? "-" : words.front();
  if (is_one_of(code, "[SERVERBUG] [CORRUPTION] [SYS/PERM]")) return Impairment::kNone;
  const bool is_busy =
      is_greeting || is_one_of(code, "[UNAVAILABLE] [INUSE] [LIMIT] [IN-USE] [SYS/TEMP] [LOGIN-DELAY]");
  return is_busy ? Impairment::kBusy : Impairment::kRefused;
}

class DialogueProbe final : public LineProbe {
 public:
  DialogueProbe(Context& context, const Check& check)
      : LineProbe(context, check, check.tls), steps_(dialogue_of(check)) {}

 private:
  bool continues(std::string_view line) const {
    if (check_.dialect == Dialect::kKeepalived) return false;  // It takes each line for a reply.
    if (check_.kind == CheckKind::kSmtp) return line.size() > 3 && line[3] == '-';
    return check_.kind == CheckKind::kImap && step_ > 0 && line.starts_with("* ");
  }

  void on_line(std::string_view line) override {
    DialogueStep& step = steps_[step_];
    // A server may hang up after these, without a reply to what is still open.
    if (line.starts_with("421") || line.starts_with("* BYE")) farewell_ = refusal(step, line);
    if (continues(line)) return;
    if (!line.starts_with(step.good_reply) && !step.second_try.empty())
      return send(std::exchange(step.second_try, "") + "\r\n");
    if (!line.starts_with(step.good_reply)) return finish(refusal(step, line));
    if (++step_ < steps_.size()) return send(steps_[step_].command + "\r\n");
    if (step.command != "QUIT") send(check_.kind == CheckKind::kImap ? "b LOGOUT\r\n" : "QUIT\r\n");
    finish(passed(fmt::format("{} succeeded", step.name)));
  }

  void on_end() override { farewell_ ? finish(*farewell_) : LineProbe::on_end(); }
  void on_broken(const Outcome& cause) override { finish(farewell_.value_or(cause)); }

  Outcome refusal(const DialogueStep& step, std::string_view line) const {
    return failed(fmt::format("{} failed: {}", step.name, line),
                  mail_impairment(check_.kind, line, step_ == 0));
  }

  std::optional<Outcome> farewell_;
  std::vector<DialogueStep> steps_;
  std::size_t step_ = 0;
};

}  // namespace

ProbePtr connect_probe(Context& context, const Check& check) {
  return std::make_unique<ConnectProbe>(context, check);
}
ProbePtr dialogue_probe(Context& context, const Check& check) {
  return std::make_unique<DialogueProbe>(context, check);
}
ProbePtr simple_tcp_probe(Context& context, const Check& check) {
  return std::make_unique<SimpleTcpProbe>(context, check);
}
ProbePtr simple_udp_probe(Context& context, const Check& check) {
  return std::make_unique<SimpleUdpProbe>(context, check);
}

}  // namespace systole::balancer::checks
