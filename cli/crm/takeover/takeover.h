// `crm import pacemaker`: takes over the configuration and the running services of a Pacemaker cluster.
#pragma once

#include <string_view>

#include "cli/crm/command.h"

namespace systole::crm {

inline constexpr std::string_view kImportPacemakerUsage = "[--dry-run [--systole-qnetd]] [<cib.xml>]";
inline constexpr std::string_view kImportPacemakerBrief = "take over a Pacemaker cluster";
inline constexpr std::string_view kImportPacemakerHelp =
    "Loads Pacemaker's CIB into this cluster in maintenance mode, probes the services, and says whether "
    "leaving maintenance mode would restart any. The default file is /var/lib/pacemaker/cib/cib.xml; the "
    "output of `cibadmin -Q` is better, because it also has promotion scores and tickets. --dry-run only "
    "reports what has no equivalent, and works while Pacemaker runs.\n\n"
    "  crm configure property maintenance-mode=true    # on Pacemaker\n"
    "  cibadmin -Q >/root/pacemaker.xml\n"
    "  systemctl disable --now pacemaker corosync      # on all nodes\n"
    "  systemctl enable --now systole                  # on all nodes\n"
    "  systole crm import pacemaker /root/pacemaker.xml\n"
    "  systole crm configure property maintenance-mode=false\n\n"
    "GFS2, OCFS2, shared LVM and corosync-qnetd need Corosync. The dry run says so, and how to keep it; then "
    "disable only pacemaker.";

bool run_import_pacemaker(Shell& shell, const Invocation& call);

}  // namespace systole::crm
