"""What happened in a round, as the services, the agents, the power switch and the test itself have written it down."""
import dataclasses
import enum

# The resources of a round: a group of the first two, a promotable clone, a clone, and a program that not every round has.
ADDRESS, DB, STORE, CACHE, APP = RESOURCES = "address", "db", "store", "cache", "app"
FOREIGN = "trial"  # Each id in the configuration of a foreign host begins with it.
DRAWN = "drawn-"  # The id of each drawn service, and of its group or clone, begins with it.
TWIN = "twin"  # The node in the records of a second host with a member's name and address. ON names that member.


class What(enum.Enum):
    # The states of a service. The subject is its resource.
    RECOVERING = "recovering"
    SERVING = "serving"
    PROMOTING = "promoting"
    PRIMARY = "primary"
    DEMOTING = "demoting"
    DRAINING = "draining"
    ENDED = "ended"
    HUNG = "hung"  # The test has suspended it.
    FAILING = "failing"  # It answers with errors.
    # About the program. The detail names a copy of it, as NODE.TIME, of which a process still lives.
    BESIDE = "beside"  # A new copy has found it.
    SURVIVED = "survived"  # It was found after a stop that the agent called a success.
    # From an agent. The subject is its resource, and the detail its action.
    BEGAN = "began"
    SUCCEEDED = "succeeded"
    SABOTAGED = "sabotaged"
    MONITORED = "monitored"
    # From the fence agent. The subject is its target.
    ORDERED = "ordered"
    # From the daemon's unit. The subject of EXITED is the exit status. After HALTED the unit starts nothing.
    LAUNCHED = "launched"
    EXITED = "exited"
    HALTED = "halted"
    # From the lab. The subject of FENCED is the node that ran the fence agent, or the node itself if it has reset itself.
    FENCED = "fenced"
    OFF = "off"
    ON = "on"
    FROZEN = "frozen"
    THAWED = "thawed"
    # From the test. The subject is a fault, and the detail the other end of a cut.
    STRUCK = "struck"
    MENDED = "mended"
    KILLED = "killed"  # For whoever reads the records: the detail says which processes of the program a fault has hit.
    DUE = "due"  # The fault has been held for the whole time that a failover may take.
    # From the test, about a command or a change.
    COMMANDED = "commanded"
    ACKNOWLEDGED = "acknowledged"
    REFUSED = "refused"  # A change has failed or timed out. The detail is the seconds that it took.
    # From the test, about a command that asks for a stop. The node and the detail are the node and the resource that it names.
    ASKED = "asked"
    SETTLED = "settled"  # A standby, ban or stop has been undone, or the command that sets a parameter has ended.
    ABANDONED = "abandoned"  # The command that undoes a standby, ban or stop has failed, so that may still be in force.
    # From the test, about a command that asks for a restart or a rollout, and watches it. The subject is its kind.
    REQUESTED = "requested"  # The node is the one that it names. The detail is its number and its resource.
    RETURNED = "returned"  # The detail is its number, and how it has ended.
    LINGERED = "lingered"  # The detail is a request or a rollout that the node still had when its time was over.
    # From the watch on the test's machine, at the beginning of a stall. The subject is its length in seconds.
    STALLED = "stalled"
    # From the monitoring. The subject of an answer of health is the seconds that it took. The detail has "KIND:OBJECT" for each
    # finding that is wrong, and their texts after " | ".
    PASSED = "passed"
    FAILED = "failed"
    UNANSWERED = "unanswered"
    WITHHELD = "withheld"  # The configuration says that the subject, a service, is to be stopped.
    SET_ASIDE = "set-aside"  # Health has told of foreign state. The subject is as in an answer, and the detail the text.
    # From the test, about the round's past.
    HAPPENED = "happened"  # An event begins. The subject is its kind.
    RESUMED = "resumed"  # The cluster has had its time to become whole after the event.
    RESHAPED = "reshaped"  # From now on corosync.conf describes the shape that the subject names.
    IMPLANTED = "implanted"  # The node now has the state of another cluster.
    DISMISSED = "dismissed"  # The administrator has closed the notice about that state.
    COMMITTED = "committed"  # What people have committed, while the cluster had quorum. See memory.py.
    SHOWN = "shown"  # The detail is the node's configuration.
    # From the test, about a chore. The subject is its kind, and the node is the one that it names.
    UNDERTAKEN = "undertaken"  # The detail is the resource that it names.
    TOLD = "told"  # The detail is a line of its standard error.
    FINISHED = "finished"  # The detail is how it has ended.
    # From the test, about a fault that the drawn services meet. views.py describes the details, which are JSON.
    PREDICTED = "predicted"  # The subject is the fault, and the detail what what-if has promised.
    HELD = "held"  # The fault still lasts, and the cluster has had its time for it.
    RESTORED = "restored"  # No fault lasts, and the cluster has had its time to become whole.
    VIEWED = "viewed"  # The subject is a view, and the detail what it has said of a cluster at rest.
    RESTLESS = "restless"  # No rest was long enough to ask the views.
    # From node/update. The subject is the kind of the update, and the detail the resource that it breaks.
    UPDATED = "updated"
    # From the alert agent. The subject is "begin" or "end", and the detail the incident's id, kind and object.
    ALERTED = "alerted"
    # The phases of a round.
    OPENED = "opened"
    REPAIRED = "repaired"
    CLEANED = "cleaned"
    CHALLENGED = "challenged"
    CLOSED = "closed"
    WELL = "well"  # All services run, and nothing has happened for a while.


STATES = (What.RECOVERING, What.SERVING, What.PROMOTING, What.PRIMARY, What.DEMOTING, What.DRAINING, What.ENDED, What.HUNG,
          What.FAILING)
OBSERVATIONS = (What.MONITORED, What.COMMANDED, What.ACKNOWLEDGED, What.PASSED, What.FAILED, What.UNANSWERED, What.WITHHELD,
                What.ALERTED, What.WELL, What.ASKED, What.SETTLED, What.ABANDONED, What.STALLED, What.SET_ASIDE, What.RESUMED,
                What.DISMISSED, What.COMMITTED, What.SHOWN, What.REFUSED, What.TOLD, What.PREDICTED, What.HELD,
                What.RESTORED, What.VIEWED, What.RESTLESS, What.REQUESTED, What.RETURNED, What.LINGERED)


@dataclasses.dataclass(frozen=True)
class Record:
    time: float  # Wall-clock seconds.
    node: str  # "-" if it concerns none.
    what: What
    subject: str = ""
    detail: str = ""

    @classmethod
    def parse(cls, line: str) -> "Record":
        time, node, what, *rest = line.split(maxsplit=4)
        return cls(float(time.replace(",", ".")), node, What(what), *rest)  # Bash writes the locale's decimal sign.

    def __str__(self) -> str:
        return f"{self.time:8.3f} {self.node:2} {self.what.value} {self.subject} {self.detail}".rstrip()
