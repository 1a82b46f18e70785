#!/usr/bin/env python3
"""Imported clusters that need a kernel of their own: Heartbeat with pages and MySQL on NFS, and a keepalived director."""
import os
import re

from lab.cluster_view import View
from lab.harness import main, wait_for, web
from lab.lvs.balancer_lab import BUILD, VIP, balancer_lab, equal, eventually, run
from lab.paths import TESTBEDS

AGENTS = f"SYSTOLE_AGENTS_DIR={BUILD}/resource.d"
EXPORT = """modprobe nfsd; mount -t nfsd nfsd /proc/fs/nfsd || true
mkdir -p /export; mount -t tmpfs export /export; mkdir /export/www /export/db; echo one page >/export/www/index.html
exportfs -o rw,no_root_squash,fsid=0,no_subtree_check 10.77.0.0/24:/export
rpc.mountd -N 2 -N 3; rpc.nfsd -N 3 --grace-time 10 --lease-time 10 2"""
SMALL = ("--innodb-buffer-pool-size=8M --loose-innodb-buffer-pool-size-max=8M --innodb-log-file-size=4M "
         "--innodb-use-native-aio=0 --aria-pagecache-buffer-size=1M")
MYSQLD = f"""#!/bin/sh
answers() {{ mariadb-admin --no-defaults -S /run/db.sock ping >/dev/null 2>&1; }}
running() {{ [ -s /run/db.pid ] && kill -0 "$(cat /run/db.pid)" 2>/dev/null; }}
case $1 in
start)
  setsid mariadbd --no-defaults --user=root --datadir=/srv/site/db --socket=/run/db.sock --pid-file=/run/db.pid \\
    --skip-grant-tables --skip-networking --key-buffer-size=1M {SMALL} >/run/db.log 2>&1 &
  until answers; do kill -0 $! || exit 1; sleep 1; done ;;
stop) ! running || kill "$(cat /run/db.pid)"; while running; do sleep 0.5; done ;;
status) running || exit 3 ;;
esac
"""
SQL = "mariadb --no-defaults -S /run/db.sock -Ne"
HARESOURCES = f"a {VIP}/24/eth0 Filesystem::10.77.0.13:/::/srv/site::nfs4 httpd mysqld\n"
PATIENCE = 480
DIRECTOR = """vrrp_instance WEB {{
  state BACKUP
  nopreempt
  interface eth0
  priority 100
  advert_int 3
  virtual_ipaddress {{
    {vip}/24
  }}
}}
virtual_server {vip} 80 {{
  protocol TCP
  lb_algo rr
  lb_kind DR
  delay_loop 1
  sorry_server 10.77.0.22 80
  real_server 10.77.0.21 80 {{
    TCP_CHECK {{
      connect_timeout 5
    }}
  }}
}}
"""


def import_and_start(lab, arguments, net):
    first, second = lab.guests["a"], lab.guests["b"]
    (lab.share / "authkey").write_bytes(os.urandom(256))
    first.shell(f"cd /run/vmlab/share\ncrm import {arguments} "
                f"--nodes a=10.77.{net}.11,b=10.77.{net}.12 --corosync-conf corosync.conf >text")
    for node in (first, second):
        node.shell("rm -rf /var/lib/systole /usr/lib/ocf/resource.d/heartbeat/IPaddr2\n"
                   "mkdir -p /etc/corosync; cd /run/vmlab/share; cp corosync.conf /etc/corosync\n"
                   f"install -m 400 authkey /etc/corosync; cd /; {AGENTS} setsid systoled >/run/systole.log 2>&1 &")
    eventually(lambda: view(first).online, ["a", "b"])
    # Shell agents take many times longer in a guest. Without Debian's IPaddr2, the name stands for Systole's.
    text = lab.share / "text"
    first.write("/run/text", re.sub(r"(timeout|interval)=(\d+)s", lambda old: f"{old[1]}={400 + int(old[2])}s", text.read_text()))
    first.shell(f"{AGENTS} crm configure load update /run/text")
    return first, second


def view(node):
    return View(node.shell("crm_mon -1 --output-as=xml 2>/dev/null", check=False).stdout)


def wait_running(node, resource):
    wait_for(lambda: view(node).running_on(resource) == [node.name], PATIENCE, f"{resource} on {node.name}", every=3)


def pages_and_database_on_nfs(suite):
    with balancer_lab("a", "b", "store") as lab:
        suite.lab, client = lab, lab.namespace("client", 50, 0)

        def page():
            return client.shell(f"curl --silent --noproxy '*' --max-time 5 http://{VIP}/", check=False).stdout

        def has(node):
            return node.output("grep -c ' /srv/site nfs4 ' /proc/mounts || true; pgrep -xc mariadbd || true").split()
        with suite.step("a mounts the export and runs the servers; b has mounted nothing"):
            lab.guests["store"].shell(EXPORT)
            for name in "ab":
                node = lab.guests[name]
                node.write("/etc/init.d/httpd", web.INIT_SCRIPT)
                node.write("/etc/init.d/mysqld", MYSQLD)
                node.write("/srv/nginx.conf", web.NGINX_CONF.replace("root /srv", "root /srv/site/www"))
                node.shell("chmod +x /etc/init.d/httpd /etc/init.d/mysqld; mkdir -p /srv/site /var/log/nginx")
            (lab.share / "ha.cf").write_text("node a b\nucast eth1 10.77.1.12\ndeadtime 15\nauto_failback off\n")
            (lab.share / "haresources").write_text(HARESOURCES)
            first, second = import_and_start(lab, "heartbeat ha.cf haresources", 1)
            wait_running(first, "mysqld")
            equal((page(), has(first), has(second)), ("one page\n", ["1", "1"], ["0", "0"]))
        with suite.step("a loses power: b serves the same page, and the row that was written before"):
            first.shell(f"{SQL} 'create database shop; create table shop.sold (n int); insert into shop.sold values (41)'")
            run(*lab.vmlab, "kill", "a")
            wait_running(second, "mysqld")
            equal((page(), second.output(f"{SQL} 'select n from shop.sold'")), ("one page\n", "41"))
        with suite.step("in standby b stops the servers and unmounts"):
            second.shell("crm node standby b")
            wait_for(lambda: has(second) == ["0", "0"], PATIENCE, "the end of both", every=3)


def director_with_sorry_server(suite):
    with balancer_lab("a", "b") as lab:
        suite.lab, client = lab, lab.namespace("client", 50, 0)
        lab.direct_servers()
        with suite.step("both directors have the table, and clients reach the real server"):
            for name in "ab":
                lab.guests[name].write("/etc/keepalived.conf", DIRECTOR.format(vip=VIP))
            first, second = import_and_start(lab, "keepalived /etc/keepalived.conf", 0)
            first.shell("crm -w node standby b; crm node online b")  # With nopreempt, b may have been ready first.
            wait_running(first, f"ip-{VIP}")
            eventually(second.weights, {"10.77.0.21": 1})
            equal(client.ask(2), {"real1": 2})
        with suite.step("with all real servers down the sorry server answers, also after the director fails"):
            lab.servers["real1"].stop()
            eventually(first.weights, {"10.77.0.22": 1})
            equal(client.ask(2), {"real2": 2})
            run(*lab.vmlab, "kill", "a")
            wait_running(second, f"ip-{VIP}")
            equal(client.ask(2), {"real2": 2})


def real_server_that_stops_keepalived(suite):
    """Each director balances to its own database, and leaves when that dies."""
    with balancer_lab("a", "b") as lab:
        suite.lab, client = lab, lab.namespace("client", 50, 0)
        lab.direct_servers()
        with suite.step("the import refuses the script that stops keepalived"):
            own = DIRECTOR.format(vip=VIP).replace("  sorry_server 10.77.0.22 80\n", "")
            own = own.replace("TCP_CHECK", "notify_down /run/leave\nTCP_CHECK")
            lab.guests["a"].write("/etc/a.conf", own.replace("priority 100", "priority 150"))
            for name, path in (("a", "/etc/b.conf"), ("b", "/etc/a.conf")):  # Each node has its own file at the first path.
                lab.guests[name].write(path, own.replace("10.77.0.21", "10.77.0.22"))
            for node in lab.guests.values():
                node.write("/run/leave", "#!/bin/sh\npkill keepalived\n")
            refused = lab.guests["a"].shell("crm import keepalived /etc/a.conf /etc/b.conf --nodes a=10.77.0.11,b=10.77.0.12",
                                            check=False)
            equal((refused.returncode, 'line 2 of "/run/leave" stops keepalived' in refused.stdout), (1, True))
        with suite.step("with the advised command, each director has its own real server"):
            for node in lab.guests.values():
                node.shell("sed -i 's/pkill keepalived/{ crm node standby || &; }/' /run/leave; chmod +x /run/leave")
            first, second = import_and_start(lab, "keepalived /etc/a.conf /etc/b.conf", 0)
            eventually(second.weights, {"10.77.0.22": 1})
            first.shell("crm -w node standby b; crm node online b")  # With nopreempt, b may have been ready first.
            wait_running(first, f"ip-{VIP}")
            equal(client.ask(2), {"real1": 2})
        with suite.step("the holder's real server dies: the other node serves"):
            lab.servers["real1"].stop()
            wait_running(second, f"ip-{VIP}")
            equal(client.ask(2), {"real2": 2})


if __name__ == "__main__":
    run(TESTBEDS / "install-packages", "ipvsadm", "resource-agents", "nfs-kernel-server", "mariadb-server", "nginx-light", "curl")
    main("imports-in-guests", pages_and_database_on_nfs, director_with_sorry_server, real_server_that_stops_keepalived)
