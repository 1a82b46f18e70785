"""Debian's servers on the standard ports of a ServerBed. The user is "u" (or the root DN), and the password is "secret"."""
import glob
import os
import subprocess

from lab import packages
from lab.paths import TESTS
from server_bed import until

PACKAGES = ("nginx-light dnsmasq-base slapd postgresql mariadb-server-core vsftpd dovecot-imapd dovecot-pop3d freeradius "
            "openssl").split()


def install_servers():
    subprocess.run([f"{TESTS}/testbeds/install-packages", *PACKAGES], check=True)
    packages.unpacked("exim")


def start_nginx(bed):
    certificate, key = bed.certificate()
    bed.write("big", "x" * 32760 + "a needle across two pieces" + "y" * 300_000)
    bed.start("/usr/sbin/nginx", "-e", "stderr", "-c", bed.write("nginx.conf", f"""
        daemon off; master_process off; pid {bed.dir}/nginx.pid;
        events {{}} http {{ access_log off; root {bed.dir}; ssl_certificate {certificate}; ssl_certificate_key {key};
        server {{ listen {bed.address}:444 ssl; ssl_verify_client optional_no_ca; return 200 "client=$ssl_client_s_dn"; }}
        server {{ listen {bed.address}:80; listen {bed.address}:443 ssl;
        location = /ok {{ return 200 "hello $host sni=$ssl_server_name from=$remote_addr"; }}
        location = /plain {{ return 200 "hello"; }} location = /moved {{ return 302 /ok; }}
        location = /loop {{ return 302 /loop; }} location = /away {{ return 302 http://127.0.0.2/ok; }} }} }}"""), port=443)


def start_dnsmasq(bed):
    bed.start("/usr/sbin/dnsmasq", "-d", "-C", "/dev/null", "--no-resolv", "--no-hosts", "--local=/test/", "--bind-interfaces",
              f"--listen-address={bed.address}", "--host-record=www.test,192.0.2.7", port=53)


def start_postgresql(bed):
    programs = sorted(glob.glob("/usr/lib/postgresql/*/bin"))[-1]
    bed.run(f"{programs}/initdb", "-N", "-D", "pg", "-U", "u", "-A", "scram-sha-256", f"--pwfile={bed.write('pw', 'secret')}",
            user="nobody")
    bed.write("pg/pg_hba.conf", "host all all all scram-sha-256\n")
    bed.start(f"{programs}/postgres", "-D", "pg", "-k", bed.dir, "-h", bed.address, port=5432, user="nobody")
    until(lambda: subprocess.run([f"{programs}/pg_isready", "-qh", bed.address], check=False).returncode == 0, "PostgreSQL")


def start_mariadb(bed):
    os.makedirs(f"{bed.dir}/my/d")
    bed.start("/usr/sbin/mariadbd", "--no-defaults", "--user=root", f"--datadir={bed.dir}/my", f"--socket={bed.dir}/my.sock",
              f"--bind-address={bed.address}", "--skip-grant-tables", "--skip-name-resolve", "--skip-innodb",
              "--default-storage-engine=MyISAM", port=3306)


def start_slapd(bed):
    certificate, key = bed.certificate()
    bed.start("/usr/sbin/slapd", "-d", "0", "-h", f"ldap://{bed.address} ldaps://{bed.address}", "-f", bed.write("slapd.conf", f"""
include /etc/ldap/schema/core.schema\nTLSCertificateFile {certificate}\nTLSCertificateKeyFile {key}
database monitor\nrootdn cn=u,cn=Monitor\nrootpw secret\n"""), port=636)


def start_vsftpd(bed):
    os.mkdir(f"{bed.dir}/ftp", 0o755)
    bed.write("ftp/file", "alive\n" * 50_000 + "end\n")
    bed.write("ftp/small", "alive\n")
    bed.start("/usr/sbin/vsftpd", bed.write("vsftpd.conf", f"""listen=YES\nlisten_address={bed.address}\nanonymous_enable=YES
anon_root={bed.dir}/ftp\nftp_username=daemon\nsecure_chroot_dir={bed.dir}/ftp\nseccomp_sandbox=NO\nisolate=NO
isolate_network=NO\nmax_per_ip=0\n"""), port=21)


def exim_files(directory, address):
    """The configuration of a server that demands a full name in HELO and keeps all mail in DIRECTORY/spool, and a script that
    runs Exim with it. The script lends Exim the user that its package would have made."""
    root = packages.unpacked("exim")
    return {"exim.conf": f"""primary_hostname = mail.test\nspool_directory = {directory}/spool\nlog_file_path = {directory}/exim-%s
local_interfaces = {address}\ndaemon_smtp_ports = 25 : 587\nsmtp_accept_max = 0\nqueue_only\nkeep_environment =\nhost_lookup =
tls_advertise_hosts =\nacl_smtp_helo = helo\nacl_smtp_rcpt = accept\nbegin acl\nhelo:
  accept condition = ${{if match{{$sender_helo_name}}{{[.]}}}}\n  deny message = give a full host name\n""",
            "exim": f"""#!/bin/sh
[ -n "$EXIM_USER" ] || EXIM_USER=1 exec unshare --mount "$0" "$@"
for file in passwd group; do
  sed 's/^daemon:/Debian-exim:/' /etc/$file >{directory}/$file.$$; mount --bind {directory}/$file.$$ /etc/$file
done
LD_LIBRARY_PATH=$(echo {root}/usr/lib/*-linux-*) exec {root}/usr/sbin/exim4 -C {directory}/exim.conf "$@"\n"""}


def start_exim(bed):
    for name, text in exim_files(bed.dir, bed.address).items():
        bed.write(name, text)
    bed.start(f"{bed.dir}/exim", "-bdf", port=587)


def start_dovecot(bed):
    """In the words of Dovecot 2.3 (Debian 12) or 2.4."""
    certificate, key = bed.certificate()
    users = bed.write("users", f"u:{{PLAIN}}secret:65534:65534::{bed.dir}/home\n")
    version = bed.run("/usr/sbin/dovecot", "--version").split()[0]
    old = f"""disable_plaintext_auth = no\nssl_cert = <{certificate}\nssl_key = <{key}\nmail_location = maildir:~/mail
passdb {{\ndriver = passwd-file\nargs = {users}\n}}\nuserdb {{\ndriver = passwd-file\nargs = {users}\n}}\n"""
    new = f"""dovecot_config_version = 2.4.0\ndovecot_storage_version = 2.4.0\nauth_allow_cleartext = yes
ssl_server_cert_file = {certificate}\nssl_server_key_file = {key}\nmail_driver = maildir\nmail_path = ~/mail
passwd_file_path = {users}\npassdb passwd-file {{\n}}\nuserdb passwd-file {{\n}}\n"""
    bed.start("/usr/sbin/dovecot", "-F", "-c", bed.write("dovecot.conf", (old if version.startswith("2.3") else new) + f"""
protocols = imap pop3\nlisten = {bed.address}\nbase_dir = {bed.dir}/dovecot\nstate_dir = {bed.dir}/dovecot\nlog_path = /dev/stderr
auth_failure_delay = 0\nmail_max_userip_connections = 0
service anvil {{\nunix_listener anvil-auth-penalty {{\nmode = 0\n}}\n}}\n"""), port=995)


def start_freeradius(bed):
    """The shared secret is "shared"."""
    os.mkdir(f"{bed.dir}/radius", 0o750)
    bed.write("radius/radiusd.conf", f"""libdir = /usr/lib/freeradius\nlogdir = {bed.dir}\nrun_dir = {bed.dir}
security {{\nreject_delay = 0\n}}\nclient all {{\nipaddr = 0.0.0.0/0\nsecret = shared\nrequire_message_authenticator = no\n}}
modules {{\npap {{\n}}\n}}\nserver default {{\nlisten {{\ntype = auth\nipaddr = {bed.address}\nport = 1812\n}}
authorize {{\nif (&User-Name == "u") {{\nupdate control {{\n&Cleartext-Password := "secret"\n}}\n}}\npap\n}}
authenticate {{\npap\n}}\n}}\n""")
    server = bed.start("/usr/sbin/freeradius", "-f", "-l", "stdout", "-d", f"{bed.dir}/radius")
    until(lambda: server.poll() is not None or "Ready to process" in server.output(), "FreeRADIUS")
    assert server.poll() is None, server.output()


ALL_SERVERS = (start_nginx, start_dnsmasq, start_postgresql, start_mariadb, start_slapd, start_vsftpd, start_exim, start_dovecot,
               start_freeradius)
