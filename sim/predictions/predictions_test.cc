// Asks what-if or the preview, then causes the event in a simulated cluster, and compares.
#include <fmt/ranges.h>
#include <gtest/gtest.h>
#include "admin/changes/forecast.h"
#include "admin/changes/patch.h"
#include "admin/findings/config/configuration.h"
#include "admin/findings/services.h"
#include "admin/operations/disruption/side_effects.h"
#include "admin/operations/operations.h"
#include "base/text.h"
#include "cib/reading/resources.h"
#include "report/whatif_text.h"
#include "sim/cluster/cluster.h"
#include "sim/predictions/drawn_cluster.h"
#include "sim/testing/seeds.h"

namespace systole::sim {
namespace {

using Tally = std::map<std::string, int>;

class Experiment {
 public:
  Experiment(std::uint64_t seed, Tally& tally)
      : world_(seed), random_(seed), drawn_(draw_for_predictions(random_)), tally_(tally) {
    const cib::Document document = cib::Document::empty();
    crm::Configuration configuration(document.root());
    const auto read = crm::read_objects(drawn_.text, false);
    EXPECT_EQ(read.errors, crm::Words());
    EXPECT_TRUE(crm::put_objects(configuration, read.objects, crm::Configuration::Put::kUpdate, nullptr));
    cluster_ = std::make_unique<Cluster>(
        world_,
        ClusterShape{.nodes = static_cast<unsigned>(drawn_.nodes.size()), .cib = document.serialize()});
    if (drawn_.agent_sets_scores) real().habits["db"].scores = {"", "5", "10"};
    real().listen([this](const ClusterWorld::Event& event) {
      if (event.kind == ClusterWorld::Event::Kind::kPowerOff)
        story_ += fmt::format("  power off {}\n", event.node);
      if (event.kind != ClusterWorld::Event::Kind::kAgentRuns || event.action == "monitor") return;
      touched_.insert(event.resource);
      story_ += fmt::format("  {} {} {}\n", event.action, event.resource, event.node);
    });
    rest();
    for (const auto& machine : cluster_->machines())
      machine->awaited = true;  // What-if assumes that a fenced node stays down.
    set_ticket(true);
    rest();
  }

  // The earlier events leave failures behind. They are predicted too.
  void run() {
    for (int event = 0; event < 3 && cluster_->dc() != nullptr && agreed_ && cib_is_true_; ++event) {
      touched_.clear();
      if (random_.below(4) == 0)
        try_preview();
      else
        try_what_if();
    }
    EXPECT_TRUE(agreed_) << drawn_.text << story_;
  }

 private:
  ClusterWorld& real() { return cluster_->real(); }
  const cib::Document& live() { return cluster_->dc()->node->cib().document(); }
  pengine::Present votes() const {
    return {{static_cast<int>(drawn_.nodes.size()), drawn_.nodes.size() == 2, false}};
  }
  void rest() { world_.run_for(Seconds(120)); }

  void submit(cib::Op op) {
    op.user = "root";
    cluster_->dc()->node->cib().submit(
        std::move(op), [](const auto& applied) { EXPECT_TRUE(applied) << applied.error().message; });
  }

  void set_ticket(bool granted) {
    cib::Op op{.kind = cib::Op::Kind::kModify, .section = "status"};
    op.xml = fmt::format(
        R"(<status><tickets><ticket_state id="site" granted="{}" last-granted="1"/></tickets></status>)",
        granted);
    op.allow_create = true;
    submit(op);
  }

  std::string living_node() {
    const auto living = pengine::living_nodes(live());
    return one_of(random_, {living.begin(), living.end()});
  }

  template <typename Names>
  void compare(const std::string& what, const Names& predicted, const Names& happened) {
    if (predicted == happened) return;
    agreed_ = false;
    story_ += fmt::format("WRONG {}: predicted {}, but it is {}\n", what, predicted, happened);
  }

  // Returns the event in the words of what-if.
  std::string cause_event() {
    const std::string node = living_node(), service = one_of(random_, drawn_.services);
    const std::uint64_t kind = random_.below(8);
    if (kind == 0) {
      set_ticket(false);
      return "ticket site revoked";
    }
    if (kind == 1) {
      cluster_->machine(node).node->shutdown();
      return node + " leaves";
    }
    if (const auto places = real().where(service); kind < 5 && !places.empty()) {
      const std::string place = one_of(random_, places);
      if (kind == 2)
        real().die(place, service);
      else
        real().local_faults[{place, service}] = LocalFault::kCannotRun;
      return fmt::format("{} fails {}on {}", service, kind == 2 ? "" : "for good ", place);
    }
    cluster_->crash_host(cluster_->machine(node));
    return node + " dies";
  }

  void try_what_if() {
    const cib::Document before = live().clone();
    const std::size_t told = story_.size();
    const std::string event = cause_event();
    // What-if tries a failed device on a node where it has not failed yet. Those that are drawn fail
    // everywhere.
    crm::Words events{event};
    const pengine::FencingPaths paths(before, world_.wall());
    for (const pengine::DeviceFailure& failure : paths.failures())
      events.push_back(fmt::format("device {} fails", failure.device));
    const auto predicted = pengine::what_if(before, world_.wall(), events, votes());
    story_ += fmt::format("EVENT {}\n", event);
    rest();
    // What has failed for good serves nobody, even where the cluster could not stop it.
    for (const auto& [where, fault] : std::exchange(real().local_faults, {}))
      real().die(where.first, where.second);
    if (!predicted) return compare<std::string>("the answer", predicted.error().message, "a prediction");
    cib_is_true_ = !predicted->doubts.notice;
    const bool switched_off = predicted->doubts.power && story_.find("power off", told) != std::string::npos;
    bool lost = false, in_doubt = false;
    // A doubt about places excuses another node, but not a service that is missing.
    const auto judge = [&](const std::string& what, const crm::Words& expected, const crm::Words& happened) {
      if (expected != happened && (predicted->doubts.starts || switched_off ||
                                   (predicted->doubts.places && expected.size() == happened.size())))
        in_doubt = true;
      else
        compare(what, expected, happened);
    };
    for (const pengine::ServiceOutcome& service : predicted->services) {
      if (std::ranges::count(drawn_.services, service.id) == 0) continue;
      judge("the place of " + service.id, service.after, real().where(service.id));
      judge("the primary of " + service.id, service.promoted_after, real().where_promoted(service.id));
      lost |= service.fate == pengine::ServiceOutcome::Fate::kStops;
    }
    ++tally_[in_doubt ? "what-if: differs where it had said so"
             : lost   ? "what-if: a service is lost"
                      : "what-if: all survive"];
    if (!agreed_) story_ += report::what_if_text(*predicted, false);
  }

  crm::Operation draw_operation() {
    const std::string node = living_node(), service = one_of(random_, {"a", "b", "c", "d", "dbs"});
    story_ += fmt::format("EVENT preview with {} and {}\n", service, node);
    switch (random_.below(4)) {
      case 0:
        return crm::Standby{{node}};
      case 1:
        return crm::Ban{service, node};
      case 2:
        return crm::Move{service, node};
      default:
        return crm::SetMeta{{service}, "target-role", "Stopped"};
    }
  }

  std::set<std::string> running() {
    std::set<std::string> names;
    for (const std::string& id : drawn_.services)
      if (!real().where(id).empty()) names.insert(id);
    return names;
  }

  void stop_failed_devices(cib::Document& document) {
    const pengine::FencingPaths paths(document, world_.wall());
    for (const pengine::DeviceFailure& failure : paths.failures()) {
      pugi::xml_node pair = cib::find_resource(document, failure.device)
                                .prepend_child("meta_attributes")
                                .append_child("nvpair");
      pair.append_attribute("name") = "target-role";
      pair.append_attribute("value") = "Stopped";
    }
  }

  std::set<std::string> warned_of(const cib::Document& before, const cib::Document& after) {
    std::set<std::string> ids;
    for (const cli::Finding& finding : cli::side_effects(before, after, world_.wall(), votes()).outages)
      if (finding.kind == cli::Finding::Kind::kNotRunning) ids.insert(finding.object);
    return ids;
  }

  void try_preview() {
    cib::Document copy = live().clone();
    const auto session = cli::memory_session(copy, {}, "crm");
    cli::Context context{.now = [this] { return world_.wall(); }};
    crm::Workspace workspace(context, session.get());
    const crm::Operation operation = draw_operation();
    crm::WorkingCopy change = crm::prepare(workspace, live().clone(), operation).value().copy;
    story_ += crm::preview_text(change.base, change.mine, world_.wall());
    std::set<std::string> announced, remaining = running();
    // Where the preview says that it counts on a failed device, the prediction without it must hold.
    cib::Document before = change.base.clone(), after = change.mine.clone();
    const bool is_doubtful =
        !crm::fencing_doubts(after, crm::forecast(before, after, world_.wall()), world_.wall()).empty();
    if (is_doubtful) {
      stop_failed_devices(before);
      stop_failed_devices(after);
    }
    for (const crm::ForecastStep& step : crm::forecast(before, after, world_.wall()))
      if (const std::string id = step.decision.resource.substr(0, step.decision.resource.find(':'));
          !step.decision.blocked && std::ranges::count(drawn_.services, id) > 0)
        announced.insert(id);
    const std::set<std::string> warned = warned_of(before, after), told = warned_of(change.base, change.mine);
    std::set<std::string> stopped, untold;

    submit(crm::next_version_patch(change.base, change.mine));
    rest();
    std::ranges::set_difference(remaining, running(), std::inserter(stopped, stopped.end()));
    if (const auto* stop = std::get_if<crm::SetMeta>(&operation))
      stopped.erase(stop->resources[0] == "dbs" ? "db" : stop->resources[0]);
    compare("what is started, stopped or moved", announced, touched_);
    compare("what stops as a side effect", warned, stopped);
    std::ranges::set_difference(stopped, told, std::inserter(untold, untold.end()));
    compare("what stops without a warning to the user", {}, untold);
    if (is_doubtful && !stopped.empty()) ++tally_["preview: a side effect while a device has failed"];
    ++tally_[warned.empty() ? "preview: no side effect" : "preview: a side effect"];
  }

  World world_;
  SeededRandom random_;
  DrawnCluster drawn_;
  Tally& tally_;
  std::unique_ptr<Cluster> cluster_;
  std::set<std::string> touched_;
  std::string story_;
  bool agreed_ = true;
  bool cib_is_true_ = true;  // False after a failure that no monitor has seen.
};

TEST(Predictions, AgreeWithWhatHappens) {
  const char* only = std::getenv("SYSTOLE_SEED");
  const std::uint64_t first = only == nullptr ? 1 : leading_number<std::uint64_t>(only);
  Tally tally;
  for (std::uint64_t seed = first; seed <= (only == nullptr ? seed_count(2000, 100, 30) : first); ++seed) {
    SCOPED_TRACE(fmt::format("SYSTOLE_SEED={}", seed));
    Experiment(seed, tally).run();
  }
  fmt::print("{}\n", tally);
  if (only != nullptr) return;
  for (const char* kind : {"what-if: a service is lost", "what-if: all survive", "preview: no side effect",
                           "preview: a side effect"})
    EXPECT_GT(tally[kind], 0) << kind;
  if (seed_count(1, 0, 0) == 1) {  // Few seeds have this case.
    EXPECT_GT(tally["preview: a side effect while a device has failed"], 0);
  }
  EXPECT_LT(tally["what-if: differs where it had said so"] * 10, tally["what-if: all survive"]);
}

}  // namespace
}  // namespace systole::sim
