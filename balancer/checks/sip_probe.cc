// SIP (RFC 3261): OPTIONS must be answered with 200.
#include "balancer/checks/socket.h"
#include "base/text.h"

namespace systole::balancer::checks {
namespace {

std::string sip_options(const Check& check, int fd) {
  std::string token;
  for (const char byte : random_bytes(12)) token += fmt::format("{:02x}", static_cast<unsigned char>(byte));
  return fmt::format(
      "OPTIONS sip:{0} SIP/2.0\r\nVia: SIP/2.0/{1} {2};branch=z9hG4bK{3};rport\r\nMax-Forwards: 70\r\n"
      "From: <sip:{0}>;tag={3}\r\nTo: <sip:{0}>\r\nCall-ID: {3}\r\nCSeq: 1 OPTIONS\r\nContact: <sip:{2}>\r\n"
      "Content-Length: 0\r\n\r\n",
      check.login.empty() ? default_identity() : check.login, check.udp ? "UDP" : "TCP", local_endpoint(fd),
      token);
}

Impairment sip_impairment(int status) {
  if (status == 486 || status == 600) return Impairment::kBusy;
  if (status == 401 || status == 403 || status == 407) return Impairment::kRefused;
  // Servers say this while they start, and under overload. A start had better wait for both.
  return status == 503 ? Impairment::kLoading : Impairment::kNone;
}

// Nothing for a provisional response. ldirectord takes only the first, and only with the usual reason phrase.
std::optional<Outcome> judge_sip(std::string_view response, const Check& check) {
  if (check.dialect == Dialect::kLdirectord && !response.starts_with("SIP/2.0 200 OK"))
    return failed(fmt::format("OPTIONS failed: {}", response));
  if (response.starts_with("SIP/2.0 1")) return std::nullopt;
  constexpr std::string_view kVersion = "SIP/2.0 ";
  const int status =
      response.starts_with(kVersion) ? leading_number<int>(response.substr(kVersion.size(), 3)) : 0;
  const auto has_status = [&](const auto& range) { return status >= range.first && status <= range.second; };
  if (check.sip_codes.empty() ? status == 200 : std::ranges::any_of(check.sip_codes, has_status))
    return passed(fmt::format("SIP status {}", status));
  return failed(fmt::format("OPTIONS failed: {}", response), sip_impairment(status));
}

class SipUdpProbe final : public DatagramProbe {
 public:
  SipUdpProbe(Context& context, const Check& check) : DatagramProbe(context, check, true) {}

 private:
  std::string request() override { return sip_options(check_, socket()); }
  void on_reply(std::string_view bytes) override {
    if (auto judged = judge_sip(bytes, check_)) finish(*judged);
  }
};

class SipTcpProbe final : public StreamProbe {
 public:
  SipTcpProbe(Context& context, const Check& check) : StreamProbe(context, check, false) {}

 private:
  void on_connected() override { send(sip_options(check_, socket())); }
  void on_data(std::string_view bytes) override {
    input_ += bytes;
    for (std::size_t end = 0; (end = input_.find("\r\n\r\n")) != std::string::npos; input_.erase(0, end + 4))
      if (auto judged = judge_sip(input_, check_)) return finish(*judged);
    if (input_.size() > 64 << 10) finish(failed("The response's header is longer than 64 KiB"));
  }
  std::string input_;
};

}  // namespace

ProbePtr sip_probe(Context& context, const Check& check) {
  if (check.udp) return std::make_unique<SipUdpProbe>(context, check);
  return std::make_unique<SipTcpProbe>(context, check);
}

}  // namespace systole::balancer::checks
