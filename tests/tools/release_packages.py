"""The Debian packages that test scripts install on this machine, besides those of packaging/requirements.txt.

The release test installs them before its first job, because guests see this machine's root. Its jobs may then install nothing.
"""
PACKAGES = """
    ansible-core bird2 booth chromium chromium-driver cpio dbus debootstrap dlm-controld dmsetup dnf dnsmasq-base dovecot-imapd
    dovecot-pop3d drbd-utils fonts-liberation freeradius frr gfs2-utils ipmitool keepalived kmod ldirectord libc6-dev
    libdbd-mysql-perl libdbd-pg-perl libnss-extrausers libvirt-clients libvirt-daemon libvirt-daemon-driver-qemu lintian logrotate
    lvm2 lvm2-lockd mariadb-server mariadb-server-core nfs-kernel-server nginx nut-client openipmi openssh-client patchelf
    postgresql psmisc python3-minimal qemu-system-x86 rsyslog sbd slapd snmpd systemd user-mode-linux vsftpd zypper
""".split()
PACKAGES += ["libexpected-dev"]  # The earlier releases are built with it.
