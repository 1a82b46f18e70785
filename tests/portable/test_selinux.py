#!/usr/bin/env python3
"""The packages' SELinux module with Debian 13's policy, and a cluster that fails over while that policy is enforced."""
import os
import re

import shipped
from lab.cluster_view import wait_for
from lab.guests.servers import NETWORK
from lab.harness import expect, main
from selinux_guests import PATIENCE, RED_HAT_TYPES, debian_with, guests, in_root

CONF = f"""
totem {{
    version: 2
    cluster_name: enforcing
    token: 20000
}}
nodelist {{
    node {{
        name: n1
        nodeid: 1
        ring0_addr: {NETWORK}11
    }}
    node {{
        name: n2
        nodeid: 2
        ring0_addr: {NETWORK}12
    }}
}}
quorum {{
    provider: corosync_votequorum
    two_node: 1
}}
"""
# nginx is started by an agent, and the worker by systemd.
CONFIGURATION = f"""
property stonith-action=off stonith-timeout=120s
op_defaults timeout=200s
primitive fence-n1 stonith:ipmi params pcmk_host_list=n1 ip={NETWORK}201 username=admin password=secret
primitive fence-n2 stonith:ipmi params pcmk_host_list=n2 ip={NETWORK}202 username=admin password=secret
primitive address ocf:heartbeat:IPaddr2 params ip={NETWORK}100 op monitor interval=60s
primitive nginx ocf:heartbeat:nginx op monitor interval=60s
primitive worker systemd:worker op monitor interval=60s
group web address nginx worker
location prefers-n2 web 100: n2
alert events /usr/share/systole/alerts/alert_file to /var/log/cluster-events/log
"""
NODE = f"""
hostname >/var/www/html/index.html
printf '[Service]\\nExecStart=/bin/sleep infinity\\n' >/etc/systemd/system/worker.service
echo '{CONF}' >/etc/corosync/corosync.conf
install -d -o hacluster -g haclient /var/log/cluster-events
systemctl start systole
"""
CURL = "curl --silent --noproxy '*' --max-time 60"


def portable(*names):
    return [shipped.package(f"{name}_*.deb") for name in names]


def package_scripts(suite):
    """SELinux is installed with all its modules, and disabled."""
    with debian_with(portable("systole", "systole-qnetd")) as root:
        def type_of(path):
            return in_root(root, f"matchpathcon -n {path}").stdout.split(":")[2]

        daemon, module = "/usr/lib/systole/bin/systoled", "/usr/share/systole/selinux/module"
        with suite.step("the installation adds the module to the policy"):
            said = in_root(root, "dpkg -i /root/*.deb").stdout
            expect("WARNING" not in said and "Failed" not in said, said)
            expect((type_of(daemon), type_of("/var/lib/systole/nodes")) == ("systole_exec_t", "pacemaker_var_lib_t"), said)
        with suite.step("the module stays until the last package that needs it is removed"):
            in_root(root, "dpkg --remove systole")
            expect(type_of("/usr/lib/systole/bin/systole-qnetd") == "systole_exec_t", "the arbitrator has lost its label")
            in_root(root, "dpkg --remove systole-qnetd")
            expect("systole" not in in_root(root, "semodule --list-modules").stdout.split(), "the module has stayed")
        with suite.step("with a policy that it does not fit, the installation succeeds and says so"):
            said = in_root(root, "semodule --noreload --disable=pacemaker; dpkg -i /root/systole_*.deb").stdout
            expect("could not install the SELinux module: the policy 'default' has neither" in said, said)
        with suite.step("where the policy has Red Hat's types, they are used"):
            in_root(root, f"echo '{RED_HAT_TYPES}' >/root/names.cil; semodule --noreload --install=/root/names.cil")
            in_root(root, f"{module} install")
            types = [type_of(path) for path in (daemon, "/var/lib/systole", "/run/systole/ipc")]
            expect(types == ["cluster_exec_t", "cluster_var_lib_t", "cluster_var_run_t"], types)
        with suite.step("a failure of semodule is reported, and without a policy nothing is"):
            done = in_root(root, f"echo '(' >>/usr/share/systole/selinux/systole.cil; {module} install", check=False)
            expect(done.returncode == 1 and "semodule has failed" in done.stdout, done.stdout)
            said = in_root(root, f"rm -r /etc/selinux; {module} install; {module} remove").stdout
            expect(not said, said)


def serves(lab, name):
    lab.wait("n1", lambda view: view.running_on("worker") == [name], f"the group runs on {name}")
    wait_for(lambda: lab.shell("host", f"{CURL} http://{NETWORK}100/", check=False).stdout.strip() == name, PATIENCE,
             f"the page of {name}", every=1)
    lab.shell(name, "systemctl is-active worker")
    domains = [lab.domains(name, program) for program in ("systoled", "systole-execd")]
    expect(domains == [{"systole_t"}, {"initrc_t"}], domains)
    # It is found by its id, because the agent has the same name.
    expect(":httpd_t:" in (label := lab.output(name, "ps -o label= -p $(cat /run/nginx.pid)")), label)


def expect_no_denial(lab, name):
    """For Systole's domain and files, and for the agents and what they run."""
    ours = [line for line in lab.denials(name) if re.search(r"systole|pacemaker_|:(initrc|ifconfig|httpd)_t:", line)]
    expect(not ours, "\n".join(ours))


def failover(suite):
    with guests(suite, portable("systole", "systole-qnetd")) as lab:
        with suite.step("the installation labels the programs and the directories"):
            lab.on_each(lab.names, "[ $(hostname) = n1 ] || rm systole-qnetd_*.deb; dpkg -i *.deb")
            labels = lab.output("n2", "stat -c %C /usr/lib/systole/bin/systoled /var/lib/systole /run/systole").split()
            types = [label.split(":")[2] for label in labels]
            expect(types == ["systole_exec_t", "pacemaker_var_lib_t", "pacemaker_runtime_t"], labels)
        with suite.step("two nodes form a cluster, which runs an address, nginx and a unit, each in its domain"):
            key = lab.output("n1", "mkdir -p /etc/corosync; systole-keygen >/dev/null; base64 -w0 /etc/corosync/authkey")
            lab.shell("n2", f"mkdir -p /etc/corosync; umask 377; echo {key} | base64 -d >/etc/corosync/authkey")
            lab.on_each(lab.names, NODE)
            lab.wait("n1", lambda view: view.online == lab.names, "both are online")
            lab.shell("n1", f"echo '{CONFIGURATION}' | systole crm configure load update -")
            serves(lab, "n2")
        with suite.step("the console checks a password on its port, and the arbitrator listens on its own"):
            lab.shell("n1", "useradd --groups haclient alice; echo alice:right | chpasswd; systole-qnetd --init\n"
                            "systemctl start systole-web systole-qnetd")
            login = f"""{CURL} --json '{{"user": "alice", "password": "right"}}' http://127.0.0.1:7630/api/v1/login"""
            wait_for(lambda: lab.succeeds("n1", "ss -Hltn sport 7630 | grep . && ss -Hltn sport 5403 | grep ."), PATIENCE,
                     "both ports", every=2, last=lambda: lab.log("n1", "systole-web") + lab.log("n1", "systole-qnetd"))
            expect("csrf" in (said := lab.output("n1", login)), said + lab.log("n1", "systole-web"))
            lab.shell("n1", "systole-qnetd-tool -s")
            domains = [lab.domains("n1", program) for program in ("systole-web", "systole-qnetd")]
            expect(domains == [{"systole_t"}] * 2, domains)
            lab.shell("n1", "systemctl stop systole-web systole-qnetd; test ! -e /run/systole-qnetd")
        with suite.step("nothing was denied on the node that holds the service"):
            expect_no_denial(lab, "n2")
        with suite.step("when that node is cut off, it is fenced, and the other one serves"):
            # Only n1 can then reach a BMC.
            lab.shell("host", "ip link set n2 nomaster")
            lab.names.remove("n2")
            serves(lab, "n1")
            expect(lab.power_requests() == [("n2", "off")], lab.power_requests())
            lab.shell("n1", "grep n2 /var/log/cluster-events/log")
        with suite.step("the node stops its services and leaves, and nothing was denied there either"):
            lab.shell("n1", "systemctl stop systole")
            left = lab.shell("n1", f"pgrep -l nginx || systemctl is-active worker || ip address | grep {NETWORK}100", check=False)
            expect(left.returncode == 1, left.stdout)
            expect_no_denial(lab, "n1")
        with suite.step("a denial would have been seen: nginx may not read a file of the cluster's type"):
            lab.shell("n1", "chcon -t pacemaker_var_lib_t /var/www/html/index.html; systemctl start nginx")
            expect("403" in (said := lab.output("n1", f"{CURL} http://n1/")), said)
            wait_for(lambda: any("pacemaker_var_lib_t" in line for line in lab.denials("n1")), PATIENCE, "the denial", every=1)


def needs_root(suite):
    suite.skip("SELinux", "the virtual machines need root")


if __name__ == "__main__":
    main("selinux", *([package_scripts, failover] if os.geteuid() == 0 else [needs_root]), needs_programs=False)
