// FTP (RFC 959, RFC 2428): log in, and retrieve a file in passive mode if one is named. libcurl is not used:
// it waits for some replies without returning to the event loop.

#include "balancer/checks/socket.h"
#include "base/text.h"

namespace systole::balancer::checks {
namespace {

// From "229 ... (|||port|)" or "227 ... (a,b,c,d,high,low)"; 0 if there is none. The address is ignored.
std::uint16_t passive_port(std::string_view reply) {
  std::vector<unsigned> numbers;
  std::string_view rest = reply;
  for (std::size_t at = 4; (at = rest.find_first_of("0123456789", at)) != std::string_view::npos; at = 0) {
    rest.remove_prefix(at);
    numbers.push_back(take_number<unsigned>(rest).value_or(0));
  }
  unsigned port = 0;
  if (reply.starts_with("229") && !numbers.empty()) port = numbers.back();
  if (reply.starts_with("227") && numbers.size() >= 6) port = numbers[4] * 256 + numbers[5];
  return port <= UINT16_MAX ? static_cast<std::uint16_t>(port) : std::uint16_t{0};
}

Impairment ftp_impairment(std::string_view reply) {
  if (reply.starts_with("421")) return Impairment::kBusy;
  return is_one_of(reply.substr(0, 3), "332 530 532 534") ? Impairment::kRefused : Impairment::kNone;
}

class FtpDownload final : public StreamProbe {
 public:
  FtpDownload(Context& context, const Check& check, std::uint16_t port)
      : StreamProbe(context, check, false),
        port_(port),
        search_(context.pattern(check.receive, {"multiline"})) {}

 private:
  void start() override { connect(check_.address, port_); }
  void on_data(std::string_view bytes) override { search_.feed(bytes); }
  void on_end() override { finish(judge_search(search_, check_.receive, "File retrieved")); }

  std::uint16_t port_;
  Search search_;
};

class FtpProbe final : public LineProbe {
 public:
  FtpProbe(Context& context, const Check& check) : LineProbe(context, check, false) {}

 private:
  void command(std::string_view verb, const std::string& argument = {}) {
    last_ = verb;
    send(fmt::format("{}{}{}\r\n", verb, argument.empty() ? "" : " ", argument));
  }

  void on_line(std::string_view line) override {
    // A reply of several lines runs from "NNN-" to "NNN ".
    if (last_line_.empty() && line.size() > 3 && line[3] == '-')
      last_line_ = std::string(line.substr(0, 3)) + ' ';
    if (!line.starts_with(last_line_)) return;
    last_line_.clear();
    // 120 says when the server will greet.
    delay_ = line.starts_with("120") ? std::optional(failed(line, Impairment::kLoading)) : std::nullopt;
    if (!line.starts_with('1')) on_reply(line);
  }

  std::optional<Outcome> outcome_so_far() override { return delay_; }

  void on_reply(std::string_view reply) {
    if (last_ == "USER" && reply.starts_with("331"))
      return command("PASS", check_.password.empty() ? default_identity() : check_.password);
    if (last_ == "EPSV" && reply.starts_with('5')) return command("PASV");
    if (!reply.starts_with('2')) {
      // Without `receive`, the greeting is all that ldirectord asks for.
      const bool suffices =
          check_.dialect == Dialect::kLdirectord && check_.receive.empty() && last_ != "Greeting";
      return leave(suffices ? passed(fmt::format("Greeting succeeded, {} failed: {}", last_, reply))
                            : failed(fmt::format("{} failed: {}", last_, reply), ftp_impairment(reply)));
    }
    if (last_ == "Greeting") return command("USER", check_.login.empty() ? "anonymous" : check_.login);
    if (last_ == "USER" || last_ == "PASS")
      return check_.request.empty() ? leave(passed("Login succeeded")) : command("TYPE", "I");
    if (last_ == "TYPE") return command("EPSV");
    if (last_ == "RETR") {
      confirmed_ = true;
      return conclude();
    }
    const std::uint16_t port = passive_port(reply);
    if (port == 0) return leave(failed(fmt::format("The reply names no port: {}", reply)));
    download_.emplace(context_, check_, port).run(downloaded_);
    command("RETR", check_.request.starts_with('/') ? check_.request : "/" + check_.request);
  }

  // The end of the download and the server's reply to RETR come in either order.
  void conclude() {
    const auto& result = download_->outcome();
    if (result && (confirmed_ || result->shortage)) leave(*result);
  }

  void leave(const Outcome& result) {
    send("QUIT\r\n");
    flush();
    finish(result);
  }

  std::string_view last_ = "Greeting";
  std::string last_line_;
  std::optional<Outcome> delay_;
  bool confirmed_ = false;
  Timer downloaded_{context_.poller, [this] { conclude(); }};
  std::optional<FtpDownload> download_;
};

}  // namespace

ProbePtr ftp_probe(Context& context, const Check& check) {
  return std::make_unique<FtpProbe>(context, check);
}

}  // namespace systole::balancer::checks
