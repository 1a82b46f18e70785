// `crm status`: the cluster as it is now, or only one resource or node of it.
#pragma once

#include "cli/crm/command.h"

namespace systole::crm {

bool run_cluster_status(Shell& shell, const Invocation& call);
Words status_option_words();  // "bynode", "inactive" and so on.

inline constexpr Command kStatusCommand = {
    .name = "status",
    .usage =
        "[<rsc>|<tag>] [<node>] [bynode] [inactive] [ops] [timing] [failcounts] [verbose] [quiet] "
        "[html] [xml] [json] [simple] [tickets] [noheaders] [detail] [brief] [full] "
        "[--output-as=text|json]",
    .brief = "nodes, resources and failures, now",
    .help =
        "  status                    everything at a glance\n"
        "  status WebSite            only this primitive, group, clone, bundle or tag\n"
        "  status node2              only this node, and what runs there\n"
        "  status bynode             resources under their nodes\n"
        "  status full               with operations, fail counts and tickets\n"
        "  status --output-as=json   for programs; `status xml` is as in Pacemaker",
    .run = run_cluster_status,
    .args = {Arg::kStatusWord}};

}  // namespace systole::crm
