#!/usr/bin/env python3
"""Nothing is accepted and then ignored: options on a running node (docs/reference/options.md)."""
from lab.harness import Cluster, expect, main

LONG = "x" * 140_000
LONG_XML = ('<primitive id="big" class="ocf" provider="pacemaker" type="Dummy"><instance_attributes id="big-set">'
            f'<nvpair id="big-fake" name="fake" value="{LONG}"/></instance_attributes></primitive>')

# What is tried, its standard input, and what the refusal must say.
REFUSED = (
    ("crm configure property maintenance-mode=ture", None, 'invalid value "ture"'),
    ("crm_attribute -n maintenance-mode -v ture", None, 'invalid value "ture"'),
    ("crm configure primitive job upstart:job", None, "class upstart is not implemented"),
    ("crm configure primitive d ocf:pacemaker:Dumy", None, "did you mean ocf:pacemaker:Dummy?"),
    ("crm -F configure load update -", f"primitive big ocf:pacemaker:Dummy params fake={LONG}\n", "cannot be passed"),
    ("cibadmin --create --scope resources --xml-pipe", LONG_XML, "cannot be passed"),
    ("crm_resource -r web -p a=b -v 1", None, "cannot be passed"),
)


def options(suite):
    with suite.laboratory(1) as lab:
        def run(command, text=None):
            result = lab.exec("n1", *command.split(), input=text)
            return result.returncode, result.stdout + result.stderr

        cluster = Cluster(lab)
        cluster.wait_online("n1", seconds=90)
        cluster.crm("n1", "configure", "property", "stonith-enabled=false")
        cluster.crm("n1", "configure", "primitive", "web", "ocf:pacemaker:Dummy")
        before = run("cibadmin -Q -o configuration")
        for command, text, reason in REFUSED:
            with suite.step(f"{command} is refused"):
                code, said = run(command, text)
                expect(code != 0 and reason in said, f"exit code {code}: {said[:500]}")
                expect(run("cibadmin -Q -o configuration") == before, "the configuration changed")
        with suite.step("the commit, crm_verify and crm cluster health name what has no effect"):
            for command in ("crm configure property maintenance=true election-timeout=10s", "crm_verify -L",
                            "crm cluster health"):
                code, said = run(command)
                expect("did you mean maintenance-mode?" in said, f"{command}: {said}")
                expect("election-timeout=10s is not implemented" in said, f"{command}: {said}")
                expect(code == 0 or "health" in command, f"{command}: exit code {code}")


if __name__ == "__main__":
    main("options", options)
