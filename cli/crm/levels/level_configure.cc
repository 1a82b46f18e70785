// The configure level: its commands with their usage and help.
#include "cli/crm/commands/apply.h"
#include "cli/crm/commands/configure_commands.h"
#include "cli/crm/commands/configure_files.h"
#include "cli/crm/commands/graph.h"
#include "cli/crm/commands/operations.h"
#include "cli/crm/commands/undo.h"
#include "cli/crm/simulate.h"

namespace systole::crm {
namespace {

constexpr Command kCommands[] = {
    {.name = "primitive",
     .usage =
         "<id> {[<class>:[<provider>:]]<type> | @<template>} [description=<text>] [params <name>=<value>...] "
         "[meta <name>=<value>...] [utilization <name>=<value>...] [operations $id=<id>] [op <name> "
         "[<name>=<value>...]...]",
     .brief = "define a resource",
     .help = "A resource: something that the cluster starts, monitors and stops through an agent.\n\n"
             "  primitive WebIP ocf:heartbeat:IPaddr2 params ip=192.0.2.10 cidr_netmask=24\n"
             "  primitive WebSite lsb:httpd\n\n"
             "params go to the agent (`ra info AGENT` lists them), meta to the cluster (target-role, "
             "is-managed,\n"
             "resource-stickiness, migration-threshold…), op says how often and how long (monitor "
             "interval=10s timeout=20s).\n"
             "Without op monitor, it gets the monitor that its agent advises.\n"
             "The prefix ocf:heartbeat: and the keyword params may be omitted.",
     .run = run_define,
     .args = {Arg::kNone, Arg::kAgent, Arg::kDefinition}},
    {.name = "group",
     .usage = "<id> <primitive> [<primitive>...] [description=<text>] [meta <name>=<value>...]",
     .brief = "resources that run together, one after the other",
     .help = "The members run on one node, are started in this order and stopped in the reverse one.\n\n"
             "  group web WebIP WebFS WebSite",
     .run = run_define,
     .args = {Arg::kNone, Arg::kPrimitive}},
    {.name = "clone",
     .usage = "<id> <primitive or group> [description=<text>] [meta <name>=<value>...]",
     .brief = "a resource that runs on several nodes",
     .help = "  clone ping-everywhere ping meta interleave=true\n\n"
             "meta: clone-max, clone-node-max, interleave, ordered, notify, globally-unique; promotable=true "
             "lets\n"
             "instances be promoted (see ms).",
     .run = run_define,
     .args = {Arg::kNone, Arg::kResource, Arg::kMetaAttribute}},
    {.name = "ms",
     .usage = "<id> <primitive or group> [description=<text>] [meta <name>=<value>...]",
     .brief = "a clone with promoted instances",
     .help = "  ms drbd-clone drbd meta promoted-max=1 clone-max=2 notify=true",
     .run = run_define,
     .args = {Arg::kNone, Arg::kResource, Arg::kMetaAttribute},
     .other_names = "master"},
    {.name = "promotable",
     .usage = "<id> <primitive or group> [meta <name>=<value>...]",
     .brief = "a clone with promotable=true",
     .help = "  promotable drbd-clone drbd meta promoted-max=1 notify=true\n\nThe newer form of ms.",
     .run = run_define,
     .args = {Arg::kNone, Arg::kResource, Arg::kMetaAttribute}},
    {.name = "location",
     .usage = "<id> {<rsc> | /<pattern>/ | { <rsc>... }} [role=<role>] "
              "[resource-discovery=always|never|exclusive] "
              "{<score>: <node> | rule [role=<role>] <score>: <expression> [{and|or} <expression>...]...}",
     .brief = "where a resource may or should run",
     .help = "  location prefer-node1 WebSite 200: node1\n"
             "  location never-on-3 WebSite -inf: node3\n"
             "  location connected WebSite rule -inf: not_defined pingd or pingd lte 0\n\n"
             "Expressions: ATTRIBUTE [number:|string:|version:]{eq|ne|lt|lte|gt|gte} VALUE, defined "
             "ATTRIBUTE, not_defined\n"
             "ATTRIBUTE, date {lt|gt} MOMENT, date in start=… end=…, date spec hours=9-16 weekdays=1-5. "
             "#uname is the node's name.\nHours and days are those of the DC's time zone, and so are dates "
             "with a time but no zone.",
     .run = run_define,
     .args = {Arg::kNone, Arg::kResource, Arg::kNode}},
    {.name = "colocation",
     .usage =
         "<id> <score>: <rsc>[:<role>] <with-rsc>[:<role>] [node-attribute=<name>] | <id> <score>: <set>...",
     .brief = "resources that run together, or never",
     .help = "The first resource is placed on the node of the second:\n\n"
             "  colocation site-with-ip inf: WebSite WebIP\n"
             "  colocation apart -inf: db1 db2\n"
             "  colocation chain inf: site ( fs1 fs2 ) drbd:Master\n\n"
             "In a set, a b c are colocated one with the next, and ( a b ) are independent of each other.",
     .run = run_define,
     .args = {Arg::kNone, Arg::kScore, Arg::kResource},
     .other_names = "collocation"},
    {.name = "order",
     .usage = "<id> [{Mandatory|Optional|Serialize}:] <first>[:<action>] <then>[:<action>] "
              "[symmetrical=<bool>] | <id> "
              "[<kind>:] <set>...",
     .brief = "what is started before what",
     .help =
         "  order ip-first Mandatory: WebIP WebSite\n"
         "  order promoted-first Mandatory: drbd-clone:promote fs:start\n"
         "  order all-then-app Mandatory: ( fs1 fs2 ) app\n\n"
         "Mandatory: the second needs the first. Optional: the order applies only if both actions are due.\n"
         "Serialize: they never run at the same time. "
         "What follows a set in brackets, [ a b ], needs only one of its resources.",
     .run = run_define,
     .args = {Arg::kNone, Arg::kOrderKindOrResource, Arg::kResource}},
    {.name = "rsc_ticket",
     .usage = "<id> <ticket>: <rsc>[:<role>] [<rsc>[:<role>]...] [loss-policy=stop|demote|fence|freeze]",
     .brief = "resources that need a ticket",
     .help = "  rsc_ticket db-site ticketA: db loss-policy=fence",
     .run = run_define,
     .args = {Arg::kNone, Arg::kNone, Arg::kResource}},
    {.name = "property",
     .usage = "[<set id>:] <name>=<value>...",
     .brief = "options of the cluster",
     .help = "  property stonith-enabled=false no-quorum-policy=ignore",
     .run = run_define,
     .args = {Arg::kProperty}},
    {.name = "rsc_defaults",
     .usage = "[<set id>:] <name>=<value>...",
     .brief = "defaults of meta attributes",
     .help = "  rsc_defaults resource-stickiness=100 migration-threshold=3",
     .run = run_define,
     .args = {Arg::kMetaAttribute}},
    {.name = "op_defaults",
     .usage = "[<set id>:] <name>=<value>...",
     .brief = "defaults of operations",
     .help = "  op_defaults timeout=30s",
     .run = run_define,
     .args = {Arg::kOpAttribute}},
    {.name = "node",
     .usage = "[<id>:] <name>[:<type>] [description=<text>] [attributes <name>=<value>...] [utilization "
              "<name>=<value>...]",
     .brief = "attributes of a node",
     .help = "  node node1 attributes rack=r7 utilization cpu=8\n\n"
             "These attributes are added to those that the node already has.",
     .run = run_define,
     .args = {Arg::kNode}},
    {.name = "tag",
     .usage = "<id>: <object> [<object>...]",
     .brief = "a name for several objects",
     .help = "  tag web: WebIP WebSite",
     .run = run_define,
     .args = {Arg::kNone, Arg::kObject}},
    {.name = "rsc_template",
     .usage = "<id> [<class>:[<provider>:]]<type> [params …] [meta …] [op …]",
     .brief = "what several primitives share",
     .help = "  rsc_template vm ocf:heartbeat:VirtualDomain params hypervisor=qemu:///system op monitor "
             "interval=30s\n"
             "  primitive vm1 @vm params config=/etc/vm1.xml",
     .run = run_define,
     .args = {Arg::kNone, Arg::kAgent, Arg::kDefinition},
     .other_names = "template"},
    {.name = "fencing_topology",
     .usage = "[<node>: | pattern:<regex> | attr:<name>=<value>] <device>[,<device>...] [<device>...] ...",
     .brief = "which fencing device is tried when",
     .help = "  fencing_topology node1: ipmi1 pdu1,pdu2 node2: ipmi2\n\n"
             "Levels are tried from left to right; devices joined by a comma must all succeed.\n"
             "Without a target they are for all nodes.",
     .run = run_define,
     .args = {Arg::kNode, Arg::kPrimitive}},
    {.name = "role",
     .usage =
         "<id> {read|write|deny} {xpath:<path> | ref:<id> | type:<element> [attr:<name>] | <shortcut>}...",
     .brief = "rights, to be given to users",
     .help = "  role operator read cib write meta:WebSite:target-role write location:WebSite\n  acl_target "
             "bob operator\n\n"
             "Shortcuts: cib, status, meta:RSC[:NAME], params:RSC[:NAME], utilization:RSC, location:RSC, "
             "property[:NAME], node[:NODE], nodeattr[:NAME], nodeutil[:NODE]. Roles apply once the property "
             "enable-acl is true.",
     .run = run_define},
    {.name = "acl_target",
     .usage = "<user> <role>...",
     .brief = "roles of a user",
     .help = "  acl_target bob operator",
     .run = run_define},
    {.name = "acl_group",
     .usage = "<group> <role>...",
     .brief = "roles of a Unix group",
     .help = "  acl_group ops operator",
     .run = run_define},
    {.name = "user",
     .usage = "<user> role:<role>...",
     .brief = "the older form of acl_target",
     .help = "  user bob role:operator",
     .run = run_define,
     .minor = true},
    {.name = "alert",
     .usage = "<id> <path> [attributes <name>=<value>...] [meta <name>=<value>...] "
              "[select {nodes | fencing | resources | attributes { <name>... }}...] "
              "[to [{] <recipient> [attributes ...] [meta ...] [}]]...",
     .brief = "a program that is run on events",
     .help = "  alert pager /usr/local/bin/page meta timeout=20s select fencing to oncall@example.org\n\n"
             "attributes and meta after a recipient apply to that recipient, unless braces end it.",
     .run = run_define,
     .minor = true},
    {.name = "bundle",
     .usage = "<id> {docker | podman | rkt} image=<image> [<name>=<value>...] [network <name>=<value>... "
              "[port-mapping <name>=<value>...]...] [storage [storage-mapping <name>=<value>...]...] "
              "[meta <name>=<value>...] [primitive <id>]",
     .brief = "containers made from one image",
     .help =
         "  bundle web podman image=httpd replicas=2 network ip-range-start=192.0.2.20 port-mapping port=80",
     .run = run_define,
     .minor = true},
    {.name = "monitor",
     .usage = "<primitive>[:<role>] <interval>[:<timeout>]",
     .brief = "add a monitor operation",
     .help = "Adds a monitor operation.\n\n  monitor WebIP 10s:20s\n  monitor db:Promoted 11s",
     .run = run_monitor,
     .args = {Arg::kPrimitive, Arg::kNone}},
    {.name = "xml",
     .usage = "<element>",
     .brief = "define an object in XML",
     .help = "Defines an object in XML. Use it for what this syntax cannot express, such as nested rules:\n\n"
             "  xml <primitive id=\"web\" class=\"lsb\" type=\"httpd\"/>",
     .run = run_define},
    {.name = "show",
     .usage = "[xml] [changed] [<id>... | type:<kind> | tag:<tag> | related:<id or agent> | <pattern> | and "
              "| or | obscure:<pattern>]",
     .brief = "the configuration",
     .help = "  show                 everything\n  show WebIP           one object\n  show xml WebIP       "
             "as XML\n"
             "  show changed         what differs from the cluster\n  show type:location   one kind\n"
             "  show related:WebIP   what names it\n  show 'web*'          by pattern\n"
             "  show type:primitive and tag:web\n  show 'obscure:passw*'  with those values hidden",
     .run = run_show,
     .args = {Arg::kFilter}},
    {.name = "edit",
     .usage = "[xml] [<id>...]",
     .brief = "change objects in an editor",
     .help = "Opens the objects (all without an id) in $EDITOR; what is saved replaces them, what is taken "
             "out is deleted.",
     .run = run_edit,
     .args = {Arg::kFilter}},
    {.name = "filter",
     .usage = "<command> [xml] [<id>... | changed]",
     .brief = "change objects by a program",
     .help =
         "Like edit, but a command of /bin/sh reads the objects, one a line, and prints what they become.\n\n"
         "  filter \"sed s/eth0/bond0/\" type:primitive",
     .run = run_filter,
     .args = {Arg::kNone, Arg::kFilter},
     .minor = true},
    {.name = "default-timeouts",
     .usage = "<primitive>...",
     .brief = "use the timeouts that the agent recommends",
     .help = "Sets them for start, stop and the other configured operations. They are minimums: measure your "
             "own.",
     .run = run_default_timeouts,
     .args = {Arg::kPrimitive},
     .other_names = "default_timeouts",
     .minor = true},
    {.name = "graph",
     .usage = "[dot [<file> [<image format>]]]",
     .brief = "resources and constraints for Graphviz",
     .help = "Orders are arrows, colocations dashed lines. An image format needs the program dot.\n\n  graph "
             "dot cluster.svg svg",
     .run = run_graph,
     .args = {Arg::kNone, Arg::kFile},
     .minor = true},
    {.name = "set",
     .usage = "<id>.[<operation>.[<interval>.]]<attribute> <value>",
     .brief = "change one attribute",
     .help =
         "  set WebIP.ip 192.0.2.11\n  set WebIP.monitor.timeout 30s\n  set db.monitor.10s.on-fail restart",
     .run = run_set,
     .args = {Arg::kObject}},
    {.name = "modgroup",
     .usage = "<group> add <id> [after|before <id>] | <group> remove <id>",
     .brief = "change a group's members",
     .help = "  modgroup web add WebFS after WebIP\n  modgroup web remove WebFS",
     .run = run_modgroup,
     .args = {Arg::kGroup, Arg::kNone, Arg::kPrimitive}},
    {.name = "delete",
     .usage = "[--force] <id> [<id>...]",
     .brief = "delete objects",
     .help =
         "Deletes the objects and the references to them (constraints, their place in tags and sets). The "
         "constraints of a group or clone go to its first member. A "
         "running resource is\n"
         "not deleted, unless forced. With `crm --force`, an absent object is no error.",
     .run = run_delete,
     .args = {Arg::kObject},
     .other_names = "rm"},
    {.name = "rename",
     .usage = "<id> <new id>",
     .brief = "rename an object everywhere",
     .help = "  rename WebSite Site",
     .run = run_rename,
     .args = {Arg::kObject}},
    {.name = "erase",
     .usage = "[nodes]",
     .brief = "delete everything",
     .help = "Deletes all but the nodes (with `nodes`: those too) from the working copy.",
     .run = run_erase},
    {.name = "verify",
     .usage = "",
     .brief = "check the changes for errors",
     .help = "Structure, references, the agents' parameters and timeouts, and the scheduler's errors and "
             "warnings.",
     .run = run_configure_verify},
    {.name = "validate_all",
     .usage = "<primitive>",
     .brief = "check one resource against its agent",
     .help = "",
     .run = run_validate_all,
     .args = {Arg::kPrimitive},
     .other_names = "validate-all"},
    {.name = "commit",
     .usage = "[--dry-run] [force] [replace]",
     .brief = "apply the changes to the cluster",
     .help =
         "The changes are checked and merged into what the cluster has by now; what others changed "
         "meanwhile stays. Where\n"
         "both changed the same thing, nothing is committed and the objects are named. With force, "
         "errors of agents'\n"
         "parameters and of the scheduler do not stop it.\n\n"
         "--dry-run makes the same checks and shows the difference and the transition, but commits nothing. "
         "A batch then commits only if it has another `commit`.",
     .run = run_commit,
     .args = {Arg::kCommitOption}},
    {.name = "undo",
     .usage = "[--dry-run] [<version>]",
     .brief = "revert a committed change",
     .help =
         "Reverts the newest change that is not undone yet, whoever made it, or the version given "
         "(`history log` lists them). It shows the difference and the transition first. Later changes "
         "stay; if one of them has altered the same setting, nothing is undone. To redo a change, undo the "
         "version of its undo.\n\n"
         "  undo --dry-run\n  undo 0.12.0",
     .run = run_undo,
     .args = {Arg::kUndoOption}},
    {.name = "refresh",
     .usage = "",
     .brief = "discard the changes and read the CIB again",
     .help = "Starts again from the cluster's current configuration.",
     .run = run_refresh},
    {.name = "load",
     .usage = "[xml] {replace|update|push} <file>",
     .brief = "read objects from a file",
     .help = "update adds and replaces objects, replace drops everything else (but nodes), push is replace "
             "with all that is\n"
             "missing in the file deleted. `-` is standard input.\n\n  load update /root/web.crm",
     .run = run_load,
     .args = {Arg::kMethod, Arg::kFile}},
    {.name = "apply",
     .usage = "[xml] [--dry-run] [--prune] [--end-marked] [--delete-running] [--output-as=text|json] <file>",
     .brief = "make the configuration equal to a file",
     .help =
         "Commits the difference between the file and the cluster in one step, and says whether there was "
         "one. "
         "`-` is standard input. Node attributes that the file does not name are kept, and so are sets of "
         "properties without an option of the cluster. What an agent has written always keeps its present "
         "value. A maintenance, stop, move or ban that a command has set is kept too.\n\n"
         "  --dry-run         only show the difference and the transition\n"
         "  --prune           delete those attributes and sets, but not what an agent has written\n"
         "  --end-marked      end a maintenance, stop, move or ban that the file does not have\n"
         "  --delete-running  delete resources that still run; the cluster then stops them in any order\n\n"
         "  apply --dry-run /etc/cluster.crm",
     .run = run_apply,
     .args = {Arg::kFile},
     .minor = true},
    {.name = "save",
     .usage = "[xml] [<id>...] {<file> | -}",
     .brief = "write objects to a file",
     .help = "  save /root/cluster.crm\n  save xml WebIP -",
     .run = run_save,
     .args = {Arg::kFile, Arg::kObject}},
    {.name = "simulate",
     .usage = "[nograph] [scores] [utilization] [actions] [v]",
     .brief = "show what the cluster would do",
     .help = "Shows what would happen if the changes were committed now; nothing is committed.",
     .run = run_simulate,
     .other_names = "ptest"},
    {.name = "get_property",
     .usage = "[-t | --true] [<name>...]",
     .brief = "value of a cluster property",
     .help = "  get_property stonith-enabled\n\nThe default where it is not set. With -t: true or false. "
             "Without a name: all names.",
     .run = run_get_property,
     .args = {Arg::kProperty},
     .other_names = "get-property"},
    {.name = "schema",
     .usage = "[<name>]",
     .brief = "the schema that the CIB is validated with",
     .help = "",
     .run = run_schema},
    {.name = "upgrade",
     .usage = "[force]",
     .brief = "validate the CIB with the newest schema",
     .help = "",
     .run = run_upgrade},
};

constexpr Level kLevel = {
    .name = "configure",
    .brief = "the configuration: resources, constraints, properties",
    .help =
        "The configuration. Changes are made on a copy; `show changed` shows them, `verify` checks them, "
        "`commit` puts them\n"
        "into the cluster. From the command line, `crm configure primitive …` commits at once.",
    .commands = kCommands};

}  // namespace

const Level& configure_level() { return kLevel; }

}  // namespace systole::crm
