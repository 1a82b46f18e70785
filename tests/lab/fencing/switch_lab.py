"""A lab with a scripted power switch and a resource, both of which need a password."""
import contextlib
import json
import os

from lab.harness import Cluster, files

PASSWORD = "0pen s3same"
# /run/lab/wire.DEVICE.OUTLET names the node on an outlet, if that is not the node of the same name. An empty file is an
# outlet with nothing on it. /run/lab/dead.DEVICE, or dead.DEVICE.NODE for one caller, makes the device unreachable.
# With single.DEVICE it has only one session, which lasts half a second, and with off-only.DEVICE it refuses "on".
# With read-only.DEVICE it refuses every order.
SWITCH = f"""#!/bin/sh
while IFS='=' read -r key value; do
    case $key in action) action=$value ;; port) port=$value ;; name) name=$value ;; password) password=$value ;; esac
done
if [ "$action" = metadata ]; then
    echo '<resource-agent name="fence_switch"><parameters>'
    for each in port name password power_wait; do echo "<parameter name='$each'><content type='string'/></parameter>"; done
    echo '</parameters><actions>'
    for each in on off reboot status monitor metadata; do echo "<action name='$each'/>"; done
    echo '</actions></resource-agent>'
    exit 0
fi
if [ -e "/run/lab/dead.$name" ] || [ -e "/run/lab/dead.$name.$(uname -n)" ]; then echo "no route to $name" >&2; exit 1; fi
[ "$password" = '{PASSWORD}' ] || {{ echo "login with $password refused" >&2; exit 1; }}
[ "$action" != monitor ] || exit 0
if [ -e "/run/lab/single.$name" ]; then
    mkdir "/run/lab/session.$name" || {{ : >/run/lab/turned-away; exit 1; }}
    sleep 0.5
    rmdir "/run/lab/session.$name"
fi
if [ "$action" = on ] && [ -e "/run/lab/off-only.$name" ]; then echo "not now" >&2; exit 1; fi
if [ "$action" != status ] && [ -e "/run/lab/read-only.$name" ]; then echo "not allowed" >&2; exit 1; fi
wire=/run/lab/wire.$name.$port
[ -e "$wire" ] || exec /run/lab/power "$action" "$port"
[ ! -s "$wire" ] || exec /run/lab/power "$action" "$(cat "$wire")"
case $action in off) : >"$wire.off" ;; on) rm -f "$wire.off" ;; status) [ ! -e "$wire.off" ] || exit 2 ;; esac
"""
# It prints its password, and can neither start nor stop without it.
GUARDED = f"""#!/bin/sh
if [ "$1" != meta-data ]; then
    echo "$1 with $OCF_RESKEY_fake" >&2
    [ "$OCF_RESKEY_fake" = '{PASSWORD}' ] || [ "$1" = monitor ] || {{ echo "ocf-exit-reason:$OCF_RESKEY_fake is bad" >&2; exit 1; }}
fi
exec /usr/lib/systole/agents/pacemaker/Dummy "$@"
"""
SECRETS = "/var/lib/pacemaker/lrm/secrets"


def device(name, hosts, more=f"password='{PASSWORD}'"):
    return f"primitive {name} stonith:fence_switch params name={name} pcmk_host_list='{hosts}' {more}"


class SwitchLab(Cluster):
    def put(self, name, text=""):
        files.write(self.lab.shared(name), text, 0o755)

    def drop(self, name):
        os.remove(self.lab.shared(name))

    def install_guarded(self):
        for node in self.lab.names:
            self.lab.exec(node, "install", "-D", "/dev/stdin", "/usr/lib/ocf/resource.d/test/guarded", input=GUARDED, check=True)

    def run(self, node, *argv):
        """The exit status, and all that it printed."""
        result = self.lab.exec(node, *argv, timeout=180)
        return result.returncode, result.stdout + result.stderr

    def check(self, node="n1"):
        return json.loads(self.lab.exec(node, "crm", "fencing", "check", "--output-as=json").stdout)

    def history(self, node):
        return json.loads(self.lab.exec(node, "crm", "fencing", "history", "--output-as=json", check=True).stdout)["events"]

    def switched_off(self):
        return [event["node"] for event in self.lab.events() if event["what"] == "off"]

    def traces(self, text):
        """Files with `text` in them, among the journals, logs and start records of all nodes."""
        found = [f"{node}'s log" for node in self.lab.names if text in self.lab.log(node)]
        for node in self.lab.names:
            found += self.lab.exec(node, "grep", "-rlaF", "-D", "skip", text, "/var/lib/systole", "/run/systole", "/var/log",
                                   "/var/lib/pacemaker/cib", "/var/lib/pacemaker/pengine").stdout.split()
        return found


@contextlib.contextmanager
def switch_lab(suite, count=3, **description):
    daemon = ["/usr/bin/env", "SYSTOLE_FENCE_DIR=/run/lab", f"{files.LAB_BIN}/systoled"]
    with suite.laboratory(count, **({"daemon": daemon, "token": 3000} | description)) as lab:
        site = SwitchLab(lab)
        site.put("fence_switch", SWITCH)
        site.wait_online(*lab.names, seconds=90)
        yield site
