#include "controller/secrets/exchange.h"

#include <algorithm>

#include "cib/reading/nodes.h"
#include "cib/reading/used_secrets.h"
#include "controller/sharing/shared.h"
#include "ipc/systole.pb.h"
#include "lrmd/invocation.h"
#include "lrmd/secrets/secret.h"

namespace systole::controller::secrets {
namespace {

constexpr Milliseconds kSyncLook{20};

bool has_remote_nodes(const cib::Document& document) {
  return static_cast<bool>(document.section("resources").find_node([](pugi::xml_node each) {
    const std::string_view element = each.name();
    if (element == "nvpair") return std::string_view(each.attribute("name").value()) == "remote-node";
    if (element == "bundle") return static_cast<bool>(each.child("primitive"));
    return std::string_view(each.attribute("type").value()) == "remote";
  }));
}

std::set<std::string> names_in_use(const cib::Document& document) {
  std::set<std::string> names;
  for (const cib::UsedSecret& secret : cib::used_secrets(document, lrmd::kSecretReference))
    names.insert(secret.resource + "/" + secret.parameter);
  if (has_remote_nodes(document)) names.insert(lrmd::kRemoteKeyName);
  return names;
}

// The resources that cannot work on this node without it.
std::vector<std::string> users_of(const std::string& name, pugi::xml_node own_state) {
  if (name != lrmd::kRemoteKeyName) return {name.substr(0, name.find('/'))};
  std::vector<std::string> connections;
  for (const pugi::xml_node history : own_state.child("lrm").child("lrm_resources").children("lrm_resource"))
    if (std::string_view(history.attribute("type").value()) == "remote")
      connections.emplace_back(history.attribute("id").value());
  return connections;
}

std::string described(const std::string& name) {
  if (name == lrmd::kRemoteKeyName) return "the key for remote nodes";
  const std::size_t slash = name.find('/');
  return lrmd::printable(fmt::format("secret {} of {}", name.substr(slash + 1), name.substr(0, slash)), 512);
}

bool has_cipher(const membership::EngineKeys& keys) {
  const auto cipher = keys.settings.find("totem.crypto_cipher");
  return cipher != keys.settings.end() && cipher->second.text != "none";
}

}  // namespace

void ask_if_encrypted(Node& node, std::function<void(bool)> done) {
  if (node.config().provider == membership::Provider::kRing) return done(true);
  node.membership().read_engine(
      [done = std::move(done)](const std::shared_ptr<const membership::EngineKeys>& keys) {
        done(keys && has_cipher(*keys));
      });
}

Exchange::Exchange(Ports ports, Logger log, Node& node, Store::Place place)
    : ports_(ports), log_(std::move(log)), node_(node), store_(*ports.processes, std::move(place)) {
  const Lifetime::Watch alive = alive_.watch();
  node.hold_report([this, alive] { return alive && holds_report(); });
  node.on_view([this, alive](const membership::View&) {
    if (alive) on_view();
  });
  node.on_change([this, alive](const cib::Change& change) {
    if (alive && (change.configuration || change.op == nullptr)) on_configuration();
  });
  node.on_shared([this, alive](NodeId sender, ByteView message) {
    if (alive && static_cast<Shared>(message[0]) == Shared::kSecrets)
      on_message(sender, std::string(message.begin() + 1, message.end()));
  });
}

// A probe or a start without the right secret would fail, and could get a healthy service restarted.
bool Exchange::holds_report() const {
  return !settled_ && !used_.empty() && ports_.clock->now() < hold_until_;
}

void Exchange::end_hold() {
  hold_until_ = {};
  node_.report_if_asked();
}

void Exchange::change(const ipc::SecretRequest& request, std::function<void(const Result<void>&)> done) {
  const bool sets = request.kind() == ipc::SecretRequest::SET;
  const auto changed = [this, sets, name = request.resource() + "/" + request.parameter(),
                        done = std::move(done)](const Result<std::string>& printed) {
    if (printed) confirmed_.insert(name);
    if (printed && sets && !printed->empty() && used_.contains(name)) end_failures(name);
    done(printed.transform([](const std::string&) {}));
  };
  if (sets)
    store_.set(request.resource(), request.parameter(), request.value(), changed);
  else
    store_.remove(request.resource(), request.parameter(), changed);
  begin_round();
}

// --- When a round begins ----------------------------------------------------------------------------------

void Exchange::on_view() {
  const std::vector<NodeLife> before = std::exchange(members_, node_.view().members);
  if (before.empty()) used_ = names_in_use(node_.cib().document());
  if (!std::ranges::includes(before, members_)) settled_ = false;
  round_ = {};
  hold_until_ = {};
  if (settled_) return;
  hold_until_ = ports_.clock->now() + kLongestHold;
  ports_.timers->after(kLongestHold, [this, alive = alive_.watch(), until = hold_until_] {
    if (alive && until == hold_until_) end_hold();
  });
  ask_for_round();
}

void Exchange::on_configuration() {
  const std::set<std::string> before = std::exchange(used_, names_in_use(node_.cib().document()));
  if (!std::ranges::includes(before, used_)) ask_for_round();
}

// Several members may ask for the same round. The first request begins it.
void Exchange::ask_for_round() {
  settled_ = false;
  retry_later();
  ports_.timers->post([this, alive = alive_.watch(), round = round_.alive.watch()] {
    if (alive && round) send(round_.number + 1, Kind::kBegin, "");
  });
}

void Exchange::begin_round() {
  round_ = {.number = round_.number + 1};
  settled_ = false;
  retry_later();
  tell_copies();
}

void Exchange::retry_later() {
  ports_.timers->cancel(retry_);
  retry_ = ports_.timers->after(kRetry, [this, alive = alive_.watch()] {
    if (!alive) return;
    retry_ = 0;
    if (!settled_ && !used_.empty()) ask_for_round();
  });
}

// --- Messages ---------------------------------------------------------------------------------------------

std::string Exchange::header(unsigned round, Kind kind) const {
  const RingId view = node_.view().id;
  return fmt::format("{} {} {} {}\n", view.sequence, raw(view.representative), round,
                     static_cast<char>(kind));
}

void Exchange::send(unsigned round, Kind kind, std::string_view body) {
  if (const auto sent = share(node_, Shared::kSecrets, header(round, kind).append(body)); !sent)
    log_.debug("A message about secrets was not sent: {}", sent.error().message);
}

void Exchange::send_if_encrypted(Kind kind, std::string body) {
  ask_if_encrypted(node_, [this, round = round_.alive.watch(), kind, body = std::move(body)](bool encrypted) {
    if (!round) return;
    if (encrypted) return send(round_.number, kind, body);
    end_hold();
  });
}

void Exchange::on_message(NodeId sender, std::string_view message) {
  const std::size_t length = message.find('\n') + 1;
  const std::string_view head = message.substr(0, length), body = message.substr(length);
  if (head == header(round_.number + 1, Kind::kBegin)) return begin_round();
  if (head == header(round_.number, Kind::kCopies)) {
    round_.copies[sender] = lrmd::parse_copies(body).value_or(lrmd::SecretCopies());
    return compare();
  }
  // The other two begin with a line that has the secret's name.
  const std::size_t end = body.find('\n');
  if (end == std::string_view::npos) return;
  const std::string name(body.substr(0, end)), rest(body.substr(end + 1));
  if (head == header(round_.number, Kind::kWant) && rest == std::to_string(raw(node_.self().node)))
    give(name);
  if (head != header(round_.number, Kind::kValue)) return;
  if (const auto wanted = round_.wanted.extract(name)) carry_out(name, wanted.mapped(), rest);
}

// --- A round ----------------------------------------------------------------------------------------------

// A member that cannot read its files says that it has none, so that the others need not wait for it.
void Exchange::tell_copies() {
  round_.copies.erase(node_.self().node);
  store_.list([this, round = round_.alive.watch()](const Result<std::string>& printed) {
    if (!round) return;
    auto copies = printed.and_then([](const std::string& text) { return lrmd::parse_copies(text); });
    if (!copies) {
      if (!used_.empty()) log_.warning("Could not read this node's secrets: {}", copies.error().message);
      round_.tried = used_;
      copies = lrmd::SecretCopies();
    }
    for (auto& [name, copy] : *copies) copy.confirmed = confirmed_.contains(name);
    send_if_encrypted(Kind::kCopies, lrmd::copies_text(*copies));
  });
}

Comparison Exchange::comparison_of(const std::string& name) const {
  Comparison comparison{.copies = {}, .in_use = used_.contains(name)};
  comparison.all_present = std::ranges::all_of(
      node_.config().nodes, [this](const auto& node) { return round_.copies.contains(node.id); });
  for (const NodeLife& member : members_) {
    const lrmd::SecretCopies& copies = round_.copies.at(member.node);
    const auto copy = copies.find(name);
    comparison.copies.push_back(copy == copies.end() ? lrmd::SecretCopy() : copy->second);
  }
  return comparison;
}

void Exchange::compare() {
  const auto has_told = [this](const NodeLife& member) { return round_.copies.contains(member.node); };
  if (round_.changing > 0 || !std::ranges::all_of(members_, has_told)) return;
  // Only the cluster's configuration says which secrets are in use.
  if (!node_.cib().synced()) {
    ports_.timers->after(kSyncLook, [this, round = round_.alive.watch()] {
      if (round) compare();
    });
    return;
  }
  std::set<std::string> names = used_;
  for (const auto& [name, copy] : round_.copies.at(node_.self().node)) names.insert(name);
  const auto own = static_cast<std::size_t>(std::ranges::find(members_, node_.self()) - members_.begin());
  bool failed = false;
  for (const std::string& name : names) {
    const Verdict verdict = judge(comparison_of(name), own);
    if (verdict.confirms) confirmed_.insert(name);
    if (verdict.action == Verdict::Action::kNone) continue;
    if (!round_.tried.insert(name).second) {
      failed = true;
      continue;
    }
    ++round_.changing;
    if (verdict.action == Verdict::Action::kLearn || verdict.action == Verdict::Action::kRemove) {
      carry_out(name, verdict, "");
      continue;
    }
    round_.wanted[name] = verdict;
    send(round_.number, Kind::kWant, fmt::format("{}\n{}", name, raw(members_.at(verdict.source).node)));
  }
  if (round_.changing > 0) return;
  settled_ = !failed;
  node_.report_if_asked();
  if (failed) end_hold();
}

// If the value cannot be read, the answer is empty. The asker then finds that it does not have the right
// mark.
void Exchange::give(const std::string& name) {
  store_.read(name, [this, round = round_.alive.watch(), name](const Result<std::string>& value) {
    if (!value)
      log_.warning("Could not read {} for another node: {}", described(name), value.error().message);
    if (round) send_if_encrypted(Kind::kValue, name + "\n" + value.value_or(""));
  });
}

void Exchange::carry_out(const std::string& name, const Verdict& verdict, const std::string& value) {
  store_.carry_out(
      name, verdict, value,
      [this, round = round_.alive.watch(), name, action = verdict.action](const Result<std::string>& kept) {
        if (!kept) {
          log_.error("Could not bring {} up to date: {}", described(name), kept.error().message);
        } else if (action == Verdict::Action::kRemove) {
          log_.notice("Removed {}, which was deleted or replaced while this node was away", described(name));
        } else if (action != Verdict::Action::kLearn) {
          log_.notice("Received {} from another member{}", described(name),
                      kept->empty() ? "" : ". This node's former copy is in " + lrmd::printable(*kept, 1024));
          end_failures(name);
        }
        if (round && --round_.changing == 0) tell_copies();
      });
}

// A probe or a start may have failed before the value came, or may be about to. Once the cluster is idle, all
// such failures are recorded.
void Exchange::end_failures(const std::string& name) {
  node_.when_idle([this, alive = alive_.watch(), name] {
    if (!alive) return;
    for (const std::string& resource :
         users_of(name, node_state(node_.cib().document(), node_.self().node))) {
      for (const char* operation : {"monitor", "start"}) {
        node_.cleanup({resource, node_.name(), true, operation, {}},
                      [log = log_, resource](const Result<void>& done) {
                        if (!done) log.warning("Could not clean up {}: {}", resource, done.error().message);
                      });
      }
    }
  });
}

}  // namespace systole::controller::secrets
