#include "membership/wire.h"

#include <map>
#include <set>
#include <utility>

#include "base/codec.h"

namespace systole::membership {
namespace {

constexpr std::size_t kMaxVoterName = 255;

void put_type(Writer& w, FrameType type) { w.u8(static_cast<std::uint8_t>(type)); }

Reader open(ByteView frame, FrameType type, bool& right) {
  Reader r(frame);
  right = r.u8() == static_cast<std::uint8_t>(type);
  return r;
}

void put_levels(Writer& w, Levels levels) {
  w.u8(levels.oldest);
  w.u8(levels.newest);
}

Levels get_levels(Reader& r) {
  Levels levels;
  levels.oldest = r.u8();
  levels.newest = r.u8();
  if (levels.oldest == 0 || levels.newest < levels.oldest) r.refuse();
  return levels;
}

void put_opinions(Writer& w, const std::vector<Opinion>& nodes) {
  w.u16(static_cast<std::uint16_t>(nodes.size()));
  for (const Opinion& o : nodes) {
    w.life(o.life);
    w.u8(o.flags);
  }
}

std::vector<Opinion> get_opinions(Reader& r) {
  std::vector<Opinion> nodes(r.count(2 * kMaxNodes, 13));
  for (Opinion& o : nodes) {
    o.life = r.life();
    o.flags = r.u8();
  }
  return nodes;
}

void put_nodes(Writer& w, const std::vector<NodeId>& nodes) {
  w.u16(static_cast<std::uint16_t>(nodes.size()));
  for (const NodeId id : nodes) w.node(id);
}

void get_nodes(Reader& r, std::vector<NodeId>& nodes) {
  nodes.resize(r.count(kMaxNodes, 4));
  for (NodeId& id : nodes) id = r.node();
}

// Flags of QuorumFacts.
enum Known : std::uint8_t {
  kSeenAll = 1,
  kQuorate = 2,
  kSeated = 4,
  kOvertaken = 8,
  kRounds = 16,
  kVotes = 32,
  kAll = 63
};

std::uint8_t flags_of(const QuorumFacts& q) {
  const Electorates& e = q.electorates;
  return static_cast<std::uint8_t>(
      (q.seen_all ? kSeenAll : 0) | (q.quorate ? kQuorate : 0) | (e.seated.view.sequence != 0 ? kSeated : 0) |
      (q.overtaken > 0 ? kOvertaken : 0) | (e.seated.round != 0 || !e.proposed.empty() ? kRounds : 0) |
      (q.listed_votes > 0 ? kVotes : 0));
}

void put_rounds(Writer& w, const Electorates& electorates) {
  w.u32(electorates.seated.round);
  w.u16(static_cast<std::uint16_t>(electorates.proposed.size()));
  for (const Electorate& one : electorates.proposed) put(w, one);
}

void get_rounds(Reader& r, Electorates& electorates) {
  electorates.seated.round = r.u32();
  electorates.proposed.resize(r.count(kMaxProposed, 22));
  for (Electorate& one : electorates.proposed) one = get_electorate(r);
}

void put_member(Writer& w, const CommitMember& m) {
  w.life(m.life);
  w.ring(m.old_ring);
  w.u64(m.aru);
  w.u64(m.high_delivered);
  const std::uint8_t flags = flags_of(m.quorum);
  const Electorate& seated = m.quorum.electorates.seated;
  w.u8(flags);
  w.u32(m.quorum.expected_votes);
  w.ring(m.quorum.last_quorate);
  w.node(seated.tie_breaker);
  if ((flags & kSeated) != 0) w.ring(seated.view);
  if ((flags & kOvertaken) != 0) w.u64(m.quorum.overtaken);
  put_nodes(w, m.obligations);
  put_nodes(w, m.left_well);
  if ((flags & kSeated) != 0) put_nodes(w, seated.electors);
  if ((flags & kRounds) != 0) put_rounds(w, m.quorum.electorates);
  if ((flags & kVotes) == 0) return;
  w.ring(m.quorum.votes_changed.view);
  w.u32(m.quorum.votes_changed.number);
  w.u32(m.quorum.listed_votes);
}

CommitMember get_member(Reader& r) {
  CommitMember m;
  m.life = r.life();
  m.old_ring = r.ring();
  m.aru = r.u64();
  m.high_delivered = r.u64();
  const std::uint8_t flags = r.u8();
  if (flags > kAll) r.refuse();
  Electorate& seated = m.quorum.electorates.seated;
  m.quorum.seen_all = (flags & kSeenAll) != 0;
  m.quorum.quorate = (flags & kQuorate) != 0;
  m.quorum.expected_votes = r.u32();
  m.quorum.last_quorate = r.ring();
  seated.tie_breaker = r.node();
  if ((flags & kSeated) != 0) seated.view = r.ring();
  if ((flags & kOvertaken) != 0) m.quorum.overtaken = r.u64();
  get_nodes(r, m.obligations);
  get_nodes(r, m.left_well);
  if ((flags & kSeated) != 0) get_nodes(r, seated.electors);
  if ((flags & kRounds) != 0) get_rounds(r, m.quorum.electorates);
  if ((flags & kVotes) == 0) return m;
  m.quorum.votes_changed.view = r.ring();
  m.quorum.votes_changed.number = r.u32();
  m.quorum.listed_votes = r.u32();
  return m;
}

// It follows all that the previous release reads of a commit.
void put_voters(Writer& w, const VoterFacts& facts) {
  w.u32(facts.listed).u32(facts.name);
  w.u16(static_cast<std::uint16_t>(facts.remembered ? facts.remembered->nodes.size() : 0));
  if (!facts.remembered) return;
  for (const Voters::Node& node : facts.remembered->nodes)
    w.node(node.id).u32(node.votes).text(std::string_view(node.name).substr(0, kMaxVoterName));
  w.u32(facts.remembered->device_votes).ring(facts.remembered->view).u32(facts.remembered->change);
}

VoterFacts get_voters(Reader& r) {
  VoterFacts facts{r.u32(), r.u32(), {}};
  Voters voters;
  voters.nodes.resize(r.count(kMaxNodes, 12));
  if (voters.nodes.empty()) return facts;
  for (Voters::Node& node : voters.nodes) node = {r.node(), r.u32(), r.text(kMaxVoterName)};
  voters.device_votes = r.u32();
  voters.view = r.ring();
  voters.change = r.u32();
  facts.remembered = std::move(voters);
  return facts;
}

void put_packet(Writer& w, RingId ring, const Packet& packet) {
  w.ring(ring);
  w.u64(packet.seq);
  w.node(packet.sender);
  w.u8(packet.flags);
  w.bytes(packet.payload);
}

std::optional<DataView> get_packet(Reader& r) {
  DataView d;
  d.ring = r.ring();
  d.seq = r.u64();
  d.sender = r.node();
  d.flags = r.u8();
  d.payload = r.rest();
  if (!r.ok() || d.seq == 0 || (d.flags & ~(Packet::kSafe | Packet::kOldRing)) != 0) return {};
  return d;
}

template <typename T>
std::optional<T> finished(const Reader& r, bool right, T&& value) {
  if (!right || !r.done()) return {};
  return std::forward<T>(value);
}

// Of a frame to which later versions may have added fields.
template <typename T>
std::optional<T> known_part(const Reader& r, bool right, T&& value) {
  if (!right || !r.ok()) return {};
  return std::forward<T>(value);
}

}  // namespace

void CommitInfo::share_electorates() {
  Electorates all;
  for (CommitMember& member : members) all.add(std::exchange(member.quorum.electorates, {}));
  members.front().quorum.electorates = std::move(all);
}

void CommitInfo::share_voters() {
  ViewVoters all;
  const CommitMember* counts = nullptr;
  for (const CommitMember& member : members)
    if (all.add(member.quorum.voters, member.quorum.quorate)) counts = &member;
  for (CommitMember& member : members)
    if (&member != counts) member.quorum.voters.remembered.reset();
}

void CommitInfo::share_obligations() {
  std::map<RingId, std::set<NodeId>> owed;
  for (CommitMember& member : members) {
    owed[member.old_ring].insert(member.obligations.begin(), member.obligations.end());
    member.obligations.clear();
  }
  for (CommitMember& member : members) {
    const auto all = owed.extract(member.old_ring);
    if (!all.empty()) member.obligations.assign(all.mapped().begin(), all.mapped().end());
  }
}

void put(Writer& w, const Electorate& one) {
  w.ring(one.view);
  w.u32(one.round);
  w.node(one.tie_breaker);
  put_nodes(w, one.electors);
}

Electorate get_electorate(Reader& r) {
  Electorate one;
  one.view = r.ring();
  one.round = r.u32();
  one.tie_breaker = r.node();
  get_nodes(r, one.electors);
  return one;
}

void encode_data(Bytes& out, RingId ring, const Packet& packet) {
  Writer w(out);
  put_type(w, FrameType::kData);
  put_packet(w, ring, packet);
}

Bytes encapsulate(RingId ring, const Packet& packet) {
  Bytes out;
  out.reserve(packet.payload.size() + kDataOverhead);
  Writer w(out);
  put_packet(w, ring, packet);
  return out;
}

void encode(Bytes& out, const Token& token) {
  Writer w(out);
  put_type(w, FrameType::kToken);
  w.ring(token.ring);
  w.u64(token.number);
  w.u64(token.seq);
  w.u64(token.aru);
  w.node(token.aru_by);
  w.u32(token.fcc);
  w.u32(token.backlog);
  w.u32(token.idle);
  w.u16(token.window);
  w.node(token.home);
  w.node(token.retransmitting);
  w.node(token.congested);
  w.u16(static_cast<std::uint16_t>(token.missing.size()));
  for (const Token::Range& range : token.missing) {
    w.u64(range.first);
    w.u16(range.count);
  }
}

void encode(Bytes& out, const Join& join) {
  Writer w(out);
  put_type(w, FrameType::kJoin);
  put_levels(w, join.levels);
  w.u64(join.number);
  w.u64(join.ring_sequence);
  put_opinions(w, join.nodes);
}

void encode(Bytes& out, const Heartbeat& heartbeat) {
  Writer w(out);
  put_type(w, FrameType::kHeartbeat);
  put_levels(w, heartbeat.levels);
  w.u64(heartbeat.number);
  w.ring(heartbeat.ring);
  w.u8(heartbeat.operational ? 1 : 0);
  put_opinions(w, heartbeat.nodes);
}

void encode(Bytes& out, const CommitRequest& request) {
  Writer w(out);
  put_type(w, FrameType::kCommitRequest);
  w.ring(request.ring);
  w.u16(static_cast<std::uint16_t>(request.members.size()));
  for (const NodeLife& life : request.members) w.life(life);
  w.u8(request.level);
}

void encode(Bytes& out, const CommitReply& reply) {
  Writer w(out);
  put_type(w, FrameType::kCommitReply);
  w.ring(reply.ring);
  put_member(w, reply.member);
  put_voters(w, reply.member.quorum.voters);
}

void encode(Bytes& out, const CommitInfo& info) {
  Writer w(out);
  put_type(w, FrameType::kCommitInfo);
  w.ring(info.ring);
  w.u16(static_cast<std::uint16_t>(info.members.size()));
  for (const CommitMember& m : info.members) put_member(w, m);
  for (const CommitMember& m : info.members) put_voters(w, m.quorum.voters);
}

void encode(Bytes& out, const Want& want) {
  Writer w(out);
  put_type(w, FrameType::kWant);
  w.ring(want.ring);
}

void encode(Bytes& out, const TokenSeen& seen) {
  Writer w(out);
  put_type(w, FrameType::kTokenSeen);
  w.ring(seen.ring);
  w.u64(seen.number);
}

void encode(Bytes& out, const Probe& probe, FrameType type) {
  Writer w(out);
  put_type(w, type);
  w.u64(probe.stamp);
}

void encode_goodbye(Bytes& out) {
  Writer w(out);
  put_type(w, FrameType::kGoodbye);
}

void encode_aside(Bytes& out, ByteView message) {
  Writer w(out);
  put_type(w, FrameType::kAside);
  w.bytes(message);
}

std::optional<ByteView> decode_aside(ByteView frame) {
  if (frame_type(frame) != FrameType::kAside) return {};
  return frame.subspan(1);
}

std::optional<FrameType> frame_type(ByteView frame) {
  if (frame.empty() || frame[0] < 1 || frame[0] > static_cast<std::uint8_t>(FrameType::kNodelist)) return {};
  return static_cast<FrameType>(frame[0]);
}

std::optional<Levels> decode_levels(ByteView frame) {
  const auto type = frame_type(frame);
  if (type != FrameType::kJoin && type != FrameType::kHeartbeat) return {};
  Reader r(frame.subspan(1));
  const Levels levels = get_levels(r);
  return known_part(r, true, Levels(levels));
}

std::optional<std::uint64_t> decode_ring_sequence(ByteView frame) {
  if (!decode_levels(frame)) return {};
  Reader r(frame.subspan(1));
  (void)get_levels(r);
  (void)r.u64();  // The frame's number.
  const std::uint64_t sequence = r.u64();
  return known_part(r, true, std::uint64_t{sequence});
}

std::optional<DataView> decode_data(ByteView frame) {
  bool right = false;
  Reader r = open(frame, FrameType::kData, right);
  if (!right) return {};
  return get_packet(r);
}

std::optional<DataView> decode_encapsulated(ByteView payload) {
  Reader r(payload);
  auto packet = get_packet(r);
  if (packet && (packet->flags & Packet::kOldRing) != 0) return {};  // Never nested.
  return packet;
}

std::optional<Token> decode_token(ByteView frame) {
  bool right = false;
  Reader r = open(frame, FrameType::kToken, right);
  Token t;
  t.ring = r.ring();
  t.number = r.u64();
  t.seq = r.u64();
  t.aru = r.u64();
  t.aru_by = r.node();
  t.fcc = r.u32();
  t.backlog = r.u32();
  t.idle = r.u32();
  t.window = r.u16();
  t.home = r.node();
  t.retransmitting = r.node();
  t.congested = r.node();
  t.missing.resize(r.count(kMaxMissingRanges, 10));
  // Ascending and up to seq: else a member's work for one token would have no bound.
  std::uint64_t end = 0;
  for (Token::Range& range : t.missing) {
    range.first = r.u64();
    range.count = r.u16();
    if (range.first < end || range.first > t.seq || range.count > t.seq - range.first + 1) return {};
    end = range.end();
  }
  if (t.aru > t.seq) return {};
  return finished(r, right, std::move(t));
}

std::optional<Join> decode_join(ByteView frame) {
  bool right = false;
  Reader r = open(frame, FrameType::kJoin, right);
  Join j;
  j.levels = get_levels(r);
  j.number = r.u64();
  j.ring_sequence = r.u64();
  j.nodes = get_opinions(r);
  return known_part(r, right, std::move(j));
}

std::optional<Heartbeat> decode_heartbeat(ByteView frame) {
  bool right = false;
  Reader r = open(frame, FrameType::kHeartbeat, right);
  Heartbeat h;
  h.levels = get_levels(r);
  h.number = r.u64();
  h.ring = r.ring();
  h.operational = r.boolean();
  h.nodes = get_opinions(r);
  return known_part(r, right, std::move(h));
}

std::optional<CommitRequest> decode_commit_request(ByteView frame) {
  bool right = false;
  Reader r = open(frame, FrameType::kCommitRequest, right);
  CommitRequest c;
  c.ring = r.ring();
  c.members.resize(r.count(kMaxNodes, 12));
  for (NodeLife& life : c.members) life = r.life();
  c.level = r.u8();
  return known_part(r, right, std::move(c));
}

std::optional<CommitReply> decode_commit_reply(ByteView frame) {
  bool right = false;
  Reader r = open(frame, FrameType::kCommitReply, right);
  CommitReply c;
  c.ring = r.ring();
  c.member = get_member(r);
  if (!r.done()) c.member.quorum.voters = get_voters(r);
  return known_part(r, right, std::move(c));
}

std::optional<CommitInfo> decode_commit_info(ByteView frame) {
  bool right = false;
  Reader r = open(frame, FrameType::kCommitInfo, right);
  CommitInfo c;
  c.ring = r.ring();
  const std::size_t count = r.count(kMaxNodes, 65);
  for (std::size_t i = 0; i < count && r.ok(); ++i) c.members.push_back(get_member(r));
  if (!r.done())
    for (CommitMember& m : c.members) m.quorum.voters = get_voters(r);
  return known_part(r, right, std::move(c));
}

std::optional<Want> decode_want(ByteView frame) {
  bool right = false;
  Reader r = open(frame, FrameType::kWant, right);
  return finished(r, right, Want{r.ring()});
}

std::optional<TokenSeen> decode_token_seen(ByteView frame) {
  bool right = false;
  Reader r = open(frame, FrameType::kTokenSeen, right);
  const RingId ring = r.ring();
  return finished(r, right, TokenSeen{ring, r.u64()});
}

std::optional<Probe> decode_probe(ByteView frame) {
  const auto type = frame_type(frame);
  if (type != FrameType::kProbe && type != FrameType::kProbeReply) return {};
  Reader r(frame.subspan(1));
  return finished(r, true, Probe{r.u64()});
}

}  // namespace systole::membership
