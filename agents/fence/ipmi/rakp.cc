// The handshake of IPMI 2.0 (specification, sections 13.17 to 13.23 and 13.31).
#include <algorithm>

#include "agents/fence/ipmi/session.h"

namespace systole::fence::ipmi {
namespace {

constexpr std::uint8_t kLookUpByNameOnly = 0x10, kNoResources = 0x01, kInvalidIntegrityValue = 0x0f;
constexpr std::size_t kKeySize = 20, kNonceSize = 16;

bool means_no_slot(std::uint8_t status) { return status == kNoResources || status == 0x0b; }

std::string setup_status_text(std::uint8_t status) {
  const auto text = [status](const char* what) {
    return fmt::format("the BMC answered \"{}\" (status {:#04x})", what, status);
  };
  if (means_no_slot(status)) return text("no free session");
  switch (status) {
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

Error refusal(std::uint8_t status) {
  const bool credentials = status == 0x0c || status == 0x0d || status == kInvalidIntegrityValue;
  const Errc kind = credentials ? Errc::kDenied : Errc::kInvalidArgument;
  return {means_no_slot(status) ? Errc::kUnavailable : kind, setup_status_text(status)};
}

// A cipher suite that is proposed to the BMC.
struct Proposal {
  Bytes payload(std::uint8_t privilege) const {
    const auto algorithm = [](std::uint8_t kind, std::uint8_t number) {
      return Bytes{kind, 0, 0, 8, number, 0, 0, 0};
    };
    return concat({Bytes{privilege, 0, 0}, own_id, algorithm(0, suite.authentication),
                   algorithm(1, suite.integrity), algorithm(2, suite.confidentiality)});
  }
  bool is_agreed_in(ByteView answer) const {
    return answer[16] == suite.authentication && answer[24] == suite.integrity &&
           answer[32] == suite.confidentiality;
  }

  CipherSuite suite;
  Bytes own_id = le32(read_le32(random_bytes(4), 0) | 1U);
  Bytes bmc_id = {};  // Of the latest session that the BMC has offered for it.
  std::optional<Error> refused = {};
};

class Handshake {
 public:
  Handshake(Link& link, const Login& login)
      : link_(link),
        login_(login),
        user_key_(padded(login.password, kKeySize)),
        identity_(concat({Bytes{static_cast<std::uint8_t>(kLookUpByNameOnly | login.privilege),
                                static_cast<std::uint8_t>(login.user.size())},
                          as_bytes(login.user)})) {
    for (const CipherSuite& suite : login.suites) proposals_.push_back({suite});
  }
  Handshake(const Handshake&) = delete;
  Handshake& operator=(const Handshake&) = delete;
  ~Handshake() { cancel_all_but({}); }

  // Returns the suite that was agreed on.
  Result<int> propose() {
    for (;;) {
      std::vector<Proposal*> open;
      for (Proposal& proposal : proposals_) {
        if (!proposal.bmc_id.empty()) {
          chosen_ = &proposal;
          cancel_all_but(proposal.bmc_id);
          return proposal.suite.id;
        }
        if (!proposal.refused) open.push_back(&proposal);
      }
      if (open.empty()) return all_refused();
      if (const auto asked = propose_in_turn(open); !asked) return fail(asked.error());
    }
  }

  Result<void> authenticate(Channel& channel) {
    constexpr std::string_view kStep = "logging in";
    if (const auto known = exchange_nonces(); !known)
      return failed_step(kStep, known.error(), login_remedy(known.error(), "username, password and privlvl"));
    const CipherSuite& suite = chosen_->suite;
    const Bytes &own_id = chosen_->own_id, &bmc_id = chosen_->bmc_id;
    const Bytes key = hmac(suite.hash, login_.kg.empty() ? user_key_ : login_.kg,
                           concat({own_nonce_, bmc_nonce_, identity_}));
    channel = {{}, SessionKeys(suite, key), read_le32(bmc_id, 0), read_le32(own_id, 0), 1, std::nullopt};
    const Bytes proof = hmac(suite.hash, user_key_, concat({bmc_nonce_, own_id, identity_}));
    const auto answer = ask(SetupType::kRakp3, concat({Bytes{0, 0, 0}, bmc_id, proof}), 8 + suite.code_size);
    if (!answer)
      return failed_step(kStep, answer.error(), login_remedy(answer.error(), "password and privlvl"));
    const Bytes expected = hmac(suite.hash, key, concat({own_nonce_, bmc_id, guid_}));
    if (!same_code(ByteView(*answer).subspan(8, suite.code_size), ByteView(expected).first(suite.code_size)))
      return failed_step(kStep, {Errc::kDenied, "the BMC derived another session key"}, "hexadecimal_kg");
    std::erase(half_open_, bmc_id);
    return {};
  }

 private:
  struct Answer {
    std::size_t message;  // Index into `sent_`.
    Bytes payload;        // The status is at 1.
  };
  struct Sent {
    std::uint8_t tag;
    Proposal* proposal;
  };

  // Some BMCs ignore a proposal that they do not support, so each copy proposes the next suite.
  Result<void> propose_in_turn(const std::vector<Proposal*>& open) {
    const std::size_t first = sent_.size();
    const auto build = [&] {
      Proposal* proposal = open[(sent_.size() - first) % open.size()];
      return tagged(SetupType::kOpenSession, proposal, proposal->payload(login_.privilege));
    };
    const auto accept = [&](ByteView datagram) -> Result<std::size_t> {
      const auto answer = match(SetupType::kOpenSession, datagram, 36);
      if (!answer) return fail(answer.error());
      note_offer(*sent_[answer->message].proposal, answer->payload);
      return copy_number(*answer, first);
    };
    return link_.exchange({build, accept, true}, login_.limit);
  }

  void note_offer(Proposal& proposal, ByteView answer) {
    if (answer[1] != 0) {
      proposal.refused = refusal(answer[1]);
      return;
    }
    const Bytes id = le32(read_le32(answer, 8));
    if (std::ranges::count(half_open_, id) == 0) half_open_.push_back(id);
    if (proposal.is_agreed_in(answer))
      proposal.bmc_id = id;
    else
      proposal.refused = Error{Errc::kDenied, "the BMC chose other algorithms"};
  }

  std::unexpected<Error> all_refused() const {
    std::string reasons;
    for (const Proposal& proposal : proposals_) {
      if (!proposal.refused) continue;
      if (proposal.refused->code == Errc::kUnavailable) return fail(*proposal.refused);
      reasons += fmt::format("{}cipher suite {}: {}", reasons.empty() ? "" : "; ", proposal.suite.id,
                             proposal.refused->message);
    }
    return fail(Errc::kInvalidArgument, "{}", reasons);
  }

  Result<void> exchange_nonces() {
    const ByteView identity(identity_);
    const Hash hash = chosen_->suite.hash;
    const std::size_t code_size = hash == Hash::kSha1 ? 20 : 32;
    const auto answer = ask(SetupType::kRakp1,
                            concat({Bytes{0, 0, 0}, chosen_->bmc_id, own_nonce_, identity.first(1),
                                    Bytes{0, 0}, identity.subspan(1)}),
                            40 + code_size);
    if (!answer) return fail(answer.error());
    bmc_nonce_ = concat({ByteView(*answer).subspan(8, kNonceSize)});
    guid_ = concat({ByteView(*answer).subspan(24, 16)});
    const Bytes expected =
        hmac(hash, user_key_,
             concat({chosen_->own_id, chosen_->bmc_id, own_nonce_, bmc_nonce_, guid_, identity_}));
    if (same_code(ByteView(*answer).subspan(40, code_size), expected)) return {};
    cancel_all_but({}, kInvalidIntegrityValue);
    return fail(Errc::kDenied, "the BMC has another password for this user");
  }

  // The answer to the latest copy that the BMC has accepted: it draws a new random number for each RAKP 1.
  Result<Bytes> ask(SetupType type, const Bytes& payload, std::size_t least) {
    const std::size_t first = sent_.size();
    Answer latest{first, {}};
    std::uint8_t status = 0;
    const auto accept = [&](ByteView datagram) -> Result<std::size_t> {
      const auto answer = match(type, datagram, least);
      if (!answer) return fail(answer.error());
      return copy_number(*answer, first).transform([&](std::size_t copy) {
        if (answer->payload[1] != 0)
          status = answer->payload[1];
        else if (answer->message >= latest.message)
          latest = *answer;
        return copy;
      });
    };
    const auto done = link_.exchange(
        {[&] { return tagged(type, chosen_, payload); }, accept, type == SetupType::kRakp3}, login_.limit);
    if (!done) return fail(done.error());
    if (latest.payload.empty()) return fail(refusal(status));
    return latest.payload;
  }

  // Each message has a tag of its own, which the answer repeats.
  Bytes tagged(SetupType type, Proposal* proposal, ByteView rest) {
    sent_.push_back({next_tag_++, proposal});
    return encode_setup(type, concat({Bytes{sent_.back().tag}, rest}));
  }

  Result<Answer> match(SetupType type, ByteView datagram, std::size_t least) const {
    const auto payload = decode_setup_answer(datagram, type);
    if (!payload) return fail(payload.error());
    const auto sent = std::ranges::find(sent_.rbegin(), sent_.rend(), (*payload)[0], &Sent::tag);
    if (sent == sent_.rend()) return fail(Errc::kOld, "answered another request");
    if ((*payload)[1] == 0) {
      if (payload->size() < least) return fail(Errc::kParse, "was malformed");
      if (le32(read_le32(*payload, 4)) != sent->proposal->own_id)
        return fail(Errc::kOld, "belonged to another session");
    }
    return Answer{static_cast<std::size_t>(sent_.rend() - sent) - 1, *payload};
  }

  static Result<std::size_t> copy_number(const Answer& answer, std::size_t first) {
    if (answer.message < first) return fail(Errc::kOld, "answered another request");
    return answer.message - first;
  }

  // A RAKP 3 that reports an error frees the slot of a session that is not open yet. It gets no answer.
  void cancel_all_but(const Bytes& kept, std::uint8_t status = kNoResources) {
    for (const Bytes& id : half_open_)
      if (id != kept)
        link_.send(encode_setup(SetupType::kRakp3, concat({Bytes{next_tag_++, status, 0, 0}, id})));
    std::erase_if(half_open_, [&](const Bytes& id) { return id != kept; });
  }

  Link& link_;
  const Login& login_;
  Bytes user_key_, identity_;        // identity_: role, length of the name, name.
  std::vector<Proposal> proposals_;  // In order of preference.
  Proposal* chosen_ = nullptr;
  std::vector<Sent> sent_;
  std::uint8_t next_tag_ = random_bytes(1).front();  // Unlike those of an earlier handshake.
  std::vector<Bytes> half_open_;                     // The BMC's ids of sessions.
  Bytes own_nonce_ = random_bytes(kNonceSize), bmc_nonce_, guid_;
};

}  // namespace

Result<void> open_lanplus(Link& link, const Login& login, Trace& trace, Channel& channel) {
  if (login.password.size() > kKeySize)
    return failed_step("logging in", {Errc::kDenied, "the password exceeds 20 bytes"}, "password");
  Handshake handshake(link, login);
  const auto suite = handshake.propose();
  if (!suite) {
    return failed_step("opening an IPMI 2.0 session", suite.error(),
                       login_remedy(suite.error(), "cipher, lanplus and privlvl"));
  }
  trace.note(fmt::format("Logging in with IPMI 2.0, cipher suite {}", *suite));
  return handshake.authenticate(channel);
}

}  // namespace systole::fence::ipmi
