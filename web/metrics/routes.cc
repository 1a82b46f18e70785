#include "web/metrics/routes.h"

#include "admin/findings/health.h"
#include "admin/state/figures.h"
#include "report/status/ring_view.h"
#include "web/api/overview.h"
#include "web/metrics/collectors.h"
#include "web/metrics/replication_metrics.h"

namespace systole::web {
namespace {

constexpr const char* kExpositionType = "text/plain; version=0.0.4; charset=utf-8";

// A collector that fails leaves its metrics out, and says so in ha_cluster_scrape_success.
class Scrape {
 public:
  template <typename Collect>
  void run(const char* collector, Collect collect) {
    const Time began = Time::clock::now();
    success_.add_flag({{"collector", collector}}, collect(out_).has_value());
    duration_.add({{"collector", collector}},
                  std::chrono::duration<double>(Time::clock::now() - began).count());
  }
  std::string text() const { return out_.text(); }

 private:
  Exposition out_;
  Metric& success_ = out_.gauge("ha_cluster_scrape_success", "1 if the collector's metrics could be read.");
  Metric& duration_ = out_.gauge("ha_cluster_scrape_duration_seconds", "The time that the collector took.");
};

Response get_metrics(const cli::Context& context, const Connect& connect, const Request& request,
                     cli::Session& cluster) {
  const std::string roles = request.parameter("roles");
  if (request.query.contains("roles") && roles != "master" && roles != "promoted")
    return error_response(400, "invalid", "The query parameter \"roles\" must be master or promoted");
  Scrape scrape;
  Result<cli::ClusterInfo> info = fail(Error{});
  scrape.run("corosync", [&](Exposition& out) {
    info = cluster.info(true);
    out.gauge("systole_up", "1 if this node's daemon answers.").add_flag({}, info.has_value());
    return info.and_then([&out](const cli::ClusterInfo& read) {
      collect_quorum(out, read);  // The daemon gives quorum up by itself, and the alerts need to see that.
      return cli::check_ring_is_current(read).transform([&] { collect_ring(out, read); });
    });
  });
  if (!info && info.error().code == Errc::kDenied) return error_response(info.error());
  // A daemon that does not answer is not waited for again.
  const Result<void> answers = info.transform([](const cli::ClusterInfo&) {});
  Result<Sight> sight = fail(Error{});
  scrape.run("pacemaker", [&](Exposition& out) {
    if (answers) sight = Sight::read(cluster, request.identity, connect, true);
    return sight.transform([&](const Sight& read) {
      collect_cib(out, read.readable(),
                  read.shown(pengine::cluster_status(read.whole(), local_time(context.now()))),
                  roles == "promoted" ? RoleNames::kPromoted : RoleNames::kMaster);
      collect_replication(out, visible_databases(read, local_time(context.now())));
      collect_server_copies(out, read.info().memory);
    });
  });
  scrape.run("fencing", [&](Exposition& out) {
    return answers.and_then([&] { return cluster.fence_history(); }).transform([&out](const auto& events) {
      collect_fencing(out, events);
    });
  });
  scrape.run("availability", [&](Exposition& out) {
    return answers.and_then([&] { return crm::read_availability(cluster, {}); })
        .transform([&out](const auto& record) { collect_availability(out, record); });
  });
  scrape.run("health", [&](Exposition& out) {
    return sight.transform([&](const Sight& read) {
      collect_findings(out, health(context, cluster, read, cli::HealthChecks::kWorkOfScrape));
    });
  });
  scrape.run("lvs", [&](Exposition& out) {
    return sight.transform(
        [&](const Sight& read) { collect_lvs(out, load_balancers(context, nullptr, read)["directors"]); });
  });
  return {.type = kExpositionType, .body = scrape.text()};
}

}  // namespace

void add_metrics_routes(RouteTable& routes, const Connect& connect) {
  const auto handler = [context = cli::process_context(kClientName, {}), connect](const Request& request,
                                                                                  cli::Session& cluster) {
    return get_metrics(context, connect, request, cluster);
  };
  routes.add({"GET", "/metrics", handler, {"roles"}, true});
}

}  // namespace systole::web
