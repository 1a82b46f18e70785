#include "report/status/status.h"

#include <algorithm>

#include "base/ocf.h"
#include "report/status/cluster_info.h"
#include "report/status/selection.h"
#include "report/status/status_words.h"

namespace systole::cli {
namespace {

// Every resource is probed on every node, and most probes find nothing.
void drop_idle_probes(std::vector<HistoryView>& history) {
  for (HistoryView& each : history)
    std::erase_if(each.operations, [](const OperationView& op) {
      return op.task == "monitor" && op.interval_ms == 0 && op.rc == ocf::kNotRunning;
    });
  std::erase_if(history,
                [](const HistoryView& each) { return each.operations.empty() && each.fail_count == 0; });
}

}  // namespace

StatusData gather(const StatusInput& input, const StatusOptions& options) {
  StatusData data;
  data.input = &input;
  data.options = &options;
  data.view = view_cluster(*input.document, input.now, input.pending);
  data.releases = releases_of(*input.document, input.info ? &*input.info : nullptr);
  data.view.mixed = data.view.mixed || data.releases.mixed();
  if (input.info) {
    // What the daemon says now is newer than what the document remembers.
    data.view.quorate = input.info->quorate;
    data.view.dc = input.info->dc;
    data.view.dc_id.clear();
    for (NodeStatus& node : data.view.status.nodes) {
      node.is_dc = node.name == input.info->dc;
      if (node.is_dc) data.view.dc_id = node.id;
    }
    if (data.view.stack == "unknown") data.view.stack = "corosync";
    if (data.view.dc_version.empty()) data.view.dc_version = input.info->dc_version;
  }
  std::ranges::move(degraded_monitors(*input.document, data.view), std::back_inserter(data.view.failures));
  drop_idle_probes(data.view.history);
  // The one line for monitoring judges the whole cluster.
  if (options.format != StatusFormat::kSimple)
    narrow_view(data.view, *input.document, options.only_node, options.only_resource);
  // Programs that read the tree expect the whole history in it.
  const bool tree = options.format == StatusFormat::kXml || options.format == StatusFormat::kLegacyXml ||
                    options.format == StatusFormat::kJson;
  for (const FenceEvent& event : input.fencing) {
    const bool of_kind = event.pending()                       ? options.fencing_pending
                         : event.succeeded || event.called_off ? options.fencing_succeeded
                                                               : options.fencing_failed;
    const bool of_level = options.fence_history >= (tree || needs_attention(event) ? 1 : 2);
    if (of_kind && of_level && (options.only_node.empty() || data.view.node(event.target) != nullptr))
      data.fencing.push_back(event);
  }
  return data;
}

std::string render_status(const StatusInput& input, const StatusOptions& options) {
  const StatusData data = gather(input, options);
  switch (options.format) {
    case StatusFormat::kText:
      return status_text(data);
    case StatusFormat::kSimple:
      return status_simple(data);
    case StatusFormat::kHtml:
      return status_html(data);
    case StatusFormat::kXml:
    case StatusFormat::kLegacyXml:
    case StatusFormat::kJson:
      return status_tree(data);
  }
  return "";
}

}  // namespace systole::cli
