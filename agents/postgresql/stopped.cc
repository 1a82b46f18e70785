#include "agents/postgresql/stopped.h"

#include "agents/postgresql/archive/archiver.h"
#include "agents/postgresql/archive/backlog.h"
#include "agents/postgresql/postmaster.h"

namespace systole::agents::postgresql {
namespace {

Result<Inspection> inspect_with_wal(const Layout& layout) {
  auto found = inspect(layout);
  if (found && found->facts.kind == DataFacts::Kind::kDatabase && !find_postmaster(layout))
    found->facts.wal = read_wal(layout, found->control);
  return found;
}

Decision describe(const Instance& instance, const Layout& layout, Situation at) {
  at.data = inspect_with_wal(layout).value_or(Inspection{{.kind = DataFacts::Kind::kUnreadable}, {}}).facts;
  at.data.backlog = read_backlog(layout);
  if (at.data.backlog.files > 0) at.data.backlog.error = instance.archive_error();
  at.mark = stored_mark(layout);
  Decision decision = decide_while_stopped(at);
  decision.report.directory = layout.data;
  decision.report.kept = kept_directories(layout);
  // A stop must not fail or hang for the sake of the mark, which is then only a little older.
  if (!at.mark.system.empty() && decision.mark != at.mark && !instance.disk().is_late())
    (void)store_mark(layout, decision.mark);
  return decision;
}

}  // namespace

Result<void> begin_archiving(Instance& instance, const Layout& layout) {
  const Mark mark = stored_mark(layout);
  // Reading the WAL takes a moment, which a database without an archive is spared.
  if (mark.archived.timeline == 0 && !has_ready_files(layout)) return keep_archiver(instance, layout);
  return inspect_with_wal(layout)
      .and_then([&](const Inspection& data) { return collect_backlog(layout, data, mark); })
      .and_then([&] { return keep_archiver(instance, layout); });
}

Result<void> publish_stopped(Instance& instance, ClusterLink& link, const Layout* layout) {
  const auto view = link.read();
  if (!view) return fail(view.error());
  const auto life = instance.life(view->incarnation);
  if (!life) return fail(life.error());
  const Situation at{.cluster = view->facts, .life = *life};
  const Report report =
      (layout != nullptr ? describe(instance, *layout, at) : decide_while_stopped(at)).report;
  return (view->score.empty() ? Result<void>() : link.set_score(std::nullopt))
      .and_then([&] { return view->published == report ? Result<void>() : link.publish(report); })
      .and_then([&] {
        return view->pulse && !instance.runs(Process::kSentry) ? link.set_pulse(std::nullopt)
                                                               : Result<void>();
      });
}

Result<void> publish_backlog(ClusterLink& link, const Backlog& backlog) {
  return link.read().and_then([&](const ClusterView& view) -> Result<void> {
    if (!view.published || view.published->state != State::kStopped)
      return fail(Errc::kUnavailable, "this node has not reported its stop");
    Report report = *view.published;
    report.backlog = backlog;
    return report == view.published ? Result<void>() : link.publish(report);
  });
}

}  // namespace systole::agents::postgresql
