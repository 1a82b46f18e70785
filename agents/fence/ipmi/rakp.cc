// The handshake of IPMI 2.0 (specification, sections 13.17 to 13.23 and 13.31).
#include "agents/fence/ipmi/session.h"

namespace systole::fence::ipmi {
namespace {

constexpr std::uint8_t kLookUpByNameOnly = 0x10, kInvalidIntegrityValue = 0x0f;
constexpr std::size_t kKeySize = 20, kNonceSize = 16;
// Some BMCs ignore a proposal that they do not support, so the next suite is tried after this time.
constexpr Milliseconds kProposalLimit{1000};

std::string setup_status_text(std::uint8_t status) {
  const auto text = [status](const char* what) {
    return fmt::format("the BMC answered \"{}\" (status {:#04x})", what, status);
  };
  switch (status) {
    case 0x01:
    case 0x0b:
      return text("no free session");
    case 0x04:
    case 0x05:
    case 0x10:
    case 0x11:
      return text("cipher suite not supported");
    case 0x09:
    case 0x0a:
      return text("privilege level not allowed");
    case 0x0c:
    case 0x0d:
      return text("unknown user");
    case 0x0f:
      return text("wrong password");
    default:
      return text("error");
  }
}

class Handshake {
 public:
  Handshake(Link& link, const Login& login, const CipherSuite& suite)
      : link_(link),
        login_(login),
        suite_(suite),
        user_key_(padded(login.password, kKeySize)),
        identity_(concat({Bytes{static_cast<std::uint8_t>(kLookUpByNameOnly | login.privilege),
                                static_cast<std::uint8_t>(login.user.size())},
                          as_bytes(login.user)})) {}

  Result<void> propose(Milliseconds limit) {
    const auto algorithm = [](std::uint8_t kind, std::uint8_t number) {
      return Bytes{kind, 0, 0, 8, number, 0, 0, 0};
    };
    const auto answer =
        ask(SetupType::kOpenSession,
            concat({Bytes{tag(), login_.privilege, 0, 0}, own_id_, algorithm(0, suite_.authentication),
                    algorithm(1, suite_.integrity), algorithm(2, suite_.confidentiality)}),
            36, limit);
    if (!answer) return fail(answer.error());
    if ((*answer)[16] != suite_.authentication || (*answer)[24] != suite_.integrity ||
        (*answer)[32] != suite_.confidentiality) {
      return fail(Errc::kDenied, "the BMC chose other algorithms");
    }
    bmc_id_ = le32(read_le32(*answer, 8));
    return {};
  }

  Result<Channel> authenticate() {
    constexpr std::string_view kStep = "logging in";
    if (const auto known = exchange_nonces(); !known)
      return failed_step(kStep, known.error(), "username, password and privlvl");
    const Bytes proof = hmac(suite_.hash, user_key_, concat({bmc_nonce_, own_id_, identity_}));
    const auto answer = ask(SetupType::kRakp3, concat({Bytes{tag(), 0, 0, 0}, bmc_id_, proof}),
                            8 + suite_.code_size, login_.limit);
    if (!answer) return failed_step(kStep, answer.error(), "password and privlvl");
    const Bytes key = hmac(suite_.hash, login_.kg.empty() ? user_key_ : login_.kg,
                           concat({own_nonce_, bmc_nonce_, identity_}));
    const Bytes expected = hmac(suite_.hash, key, concat({own_nonce_, bmc_id_, guid_}));
    if (!same_code(ByteView(*answer).subspan(8, suite_.code_size),
                   ByteView(expected).first(suite_.code_size)))
      return failed_step(kStep, {Errc::kDenied, "the BMC derived another session key"}, "hexadecimal_kg");
    return Channel{{},          SessionKeys(suite_, key), read_le32(bmc_id_, 0), read_le32(own_id_, 0), 1,
                   std::nullopt};
  }

 private:
  // Differs between suites, so that a late answer to the previous proposal is not taken for this one's.
  std::uint8_t tag() const { return static_cast<std::uint8_t>(suite_.id); }

  Result<void> exchange_nonces() {
    const ByteView identity(identity_);
    const std::size_t code_size = suite_.hash == Hash::kSha1 ? 20 : 32;
    const auto answer = ask(SetupType::kRakp1,
                            concat({Bytes{tag(), 0, 0, 0}, bmc_id_, own_nonce_, identity.first(1),
                                    Bytes{0, 0}, identity.subspan(1)}),
                            40 + code_size, login_.limit);
    if (!answer) return fail(answer.error());
    bmc_nonce_ = concat({ByteView(*answer).subspan(8, kNonceSize)});
    guid_ = concat({ByteView(*answer).subspan(24, 16)});
    const Bytes expected =
        hmac(suite_.hash, user_key_, concat({own_id_, bmc_id_, own_nonce_, bmc_nonce_, guid_, identity_}));
    if (same_code(ByteView(*answer).subspan(40, code_size), expected)) return {};
    // Frees the BMC's session slot.
    link_.send(
        encode_setup(SetupType::kRakp3, concat({Bytes{tag(), kInvalidIntegrityValue, 0, 0}, bmc_id_})));
    return fail(Errc::kDenied, "the BMC has another password for this user");
  }

  Result<Bytes> ask(SetupType type, const Bytes& payload, std::size_t least, Milliseconds limit) {
    Bytes answer;
    const auto accept = [&](ByteView datagram) -> Result<void> {
      auto decoded = decode_setup_answer(datagram, type);
      if (!decoded) return fail(decoded.error());
      answer = std::move(*decoded);
      if (answer[0] != tag()) return fail(Errc::kOld, "answered another request");
      if (answer[1] != 0) return {};
      if (answer.size() < least) return fail(Errc::kParse, "was malformed");
      if (le32(read_le32(answer, 4)) != own_id_) return fail(Errc::kOld, "belonged to another session");
      return {};
    };
    const auto done = link_.exchange([&] { return encode_setup(type, payload); }, accept, limit);
    if (!done) return fail(done.error());
    if (answer[1] != 0) return fail(Errc::kDenied, "{}", setup_status_text(answer[1]));
    return answer;
  }

  Link& link_;
  const Login& login_;
  CipherSuite suite_;
  Bytes user_key_, identity_;  // identity_: role, length of the name, name.
  Bytes own_id_ = le32(read_le32(random_bytes(4), 0) | 1U), own_nonce_ = random_bytes(kNonceSize);
  Bytes bmc_id_, bmc_nonce_, guid_;
};

}  // namespace

Result<Channel> open_lanplus(Link& link, const Login& login, Trace& trace) {
  if (login.password.size() > kKeySize)
    return failed_step("logging in", {Errc::kDenied, "the password exceeds 20 bytes"}, "password");
  std::string reasons;
  for (const CipherSuite& suite : login.suites) {
    Handshake handshake(link, login, suite);
    const bool last = &suite == &login.suites.back();
    const auto agreed = handshake.propose(last ? login.limit : std::min(login.limit, kProposalLimit));
    if (agreed) {
      trace.note(fmt::format("Logging in with IPMI 2.0, cipher suite {}", suite.id));
      return handshake.authenticate();
    }
    reasons +=
        fmt::format("{}cipher suite {}: {}", reasons.empty() ? "" : "; ", suite.id, agreed.error().message);
  }
  return failed_step("opening an IPMI 2.0 session", {Errc::kDenied, reasons}, "cipher, lanplus and privlvl");
}

}  // namespace systole::fence::ipmi
