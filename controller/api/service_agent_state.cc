// Changes that must keep agents' state (cib/agents/guarded_change.h) or nodes
// (controller/access/kept_nodes.h): resolves one, submits it, and does so again if another change came first.
#include "cib/acl/operations.h"
#include "cib/agents/basis.h"
#include "cib/agents/guarded_change.h"
#include "cib/journal/new_values.h"
#include "controller/access/kept_nodes.h"
#include "controller/api/service_state.h"

namespace systole::controller {

struct Service::State::Guarded : std::enable_shared_from_this<Guarded> {
  static constexpr int kMostAttempts = 100, kAttemptsBeforeForce = 5;

  Guarded(std::shared_ptr<State> s, Caller c, cib::Op op, bool dry, GuardedDone d)
      : service(std::move(s)),
        caller(std::move(c)),
        change(std::move(op)),
        dry_run(dry),
        done(std::move(d)) {}

  const cib::Document& present() const { return service->node.cib().document(); }

  void resolve() {
    Result<cib::Op> effect = change.request();
    if (service->restricts(caller))
      effect = cib::acl::authorize(present(), service->permissions(caller), *effect);
    if (!effect) return done(service->refusal(caller, effect.error()), {});
    // The nodes come first, because agents' state is kept only on a node that stays.
    auto nodes = with_nodes_kept(std::move(*effect));
    if (!nodes) return done(fail(nodes.error()), {});
    kept_nodes = std::move(nodes->sentences);
    auto result = cib::may_restore_agents_state(change.request())
                      ? change.resolve(present(), std::move(nodes->op))
                      : cib::GuardedChange::Resolved{std::move(nodes->op), {}};
    if (!result) return done(fail(result.error()), {});
    if (auto doubts = change.take_doubts()) return ask_journal(std::move(*doubts));
    resolved = std::move(*result);
    resolved_for = {cib::configuration_version(present().version()), present().configuration_digest()};
    if (dry_run) return finish(cib::Applied());
    submit();
  }

  Result<KeptNodes> with_nodes_kept(cib::Op op) const {
    if (!changes_nodes(present(), op)) return KeptNodes{std::move(op), {}};
    const Node& here = service->node;
    return keep_nodes(present(), needed_nodes(present(), here.view(), here.config(), here.local_now()),
                      std::move(op), change.request().kind);
  }

  // If the journal cannot be read, the doubtful parts are kept.
  void ask_journal(cib::GuardedChange::Doubts asked) {
    const auto doubts = std::make_shared<cib::GuardedChange::Doubts>(std::move(asked));
    service->node.journal().inspect(
        [doubts, now = present().version()](cib::JournalReader& journal) {
          return cib::never_held(journal, doubts->parts, doubts->wanted, now)
              .transform([&](cib::AgentsParts parts) { doubts->parts = std::move(parts); });
        },
        [self = shared_from_this(), doubts](const Result<void>& read) {
          if (self->service->over) return;
          if (read) self->change.accept(doubts->parts);
          self->resolve();
        });
  }

  void submit() {
    service->node.cib().submit(resolved.op, [self = shared_from_this()](const Result<cib::Applied>& applied) {
      const bool overtaken =
          !applied && applied.error().code == Errc::kOld && self->resolved.op.kind == cib::Op::Kind::kPatch;
      if (!overtaken || self->service->over) return self->finish(applied);
      if (++self->attempts == kMostAttempts)
        return self->finish(
            fail(Errc::kConflict, "The CIB changed during each of {} attempts; try again", self->attempts));
      self->service->ports.timers->post([self] {
        if (!self->service->over) self->try_again();
      });
    });
  }

  // Each change of the status makes a new version. The patch then only needs that version, which is quick
  // enough to get through during a transition.
  void try_again() {
    if (resolved_for !=
        std::pair(cib::configuration_version(present().version()), present().configuration_digest()))
      return resolve();
    cib::readdress(resolved.op, present().version());
    resolved.op.force = attempts >= kAttemptsBeforeForce && may_be_forced();
    submit();
  }

  // In a large transition the status may never rest. A forced patch fits any version, and still touches only
  // what the request changes. But the members then ignore its target version, and ACLs were checked for only
  // one configuration.
  bool may_be_forced() const {
    const auto patch = cib::parse_xml(resolved.op.xml, cib::kMaxWritten);
    return patch && !service->restricts(caller) &&
           cib::version_of(patch->child("diff").child("version").child("target")).admin_epoch ==
               present().version().admin_epoch;
  }

  void finish(const Result<cib::Applied>& applied) const {
    std::vector<std::string> sentences = kept_nodes;
    for (const cib::AgentsPart& each : resolved.kept) sentences.push_back(each.sentence());
    done(applied, sentences);
  }

  const std::shared_ptr<State> service;
  const Caller caller;
  cib::GuardedChange change;
  const bool dry_run;
  const GuardedDone done;
  cib::GuardedChange::Resolved resolved;
  std::vector<std::string> kept_nodes;                // A sentence for each.
  std::pair<cib::Version, std::string> resolved_for;  // The configuration's version and digest.
  int attempts = 0;
};

void Service::State::submit_guarded(const Caller& caller, cib::Op op, bool dry_run, GuardedDone done) {
  std::make_shared<Guarded>(shared_from_this(), caller, std::move(op), dry_run, std::move(done))->resolve();
}

}  // namespace systole::controller
