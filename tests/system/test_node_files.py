#!/usr/bin/env python3
"""crm cluster copy and diff over a real sshd."""
import os

from lab.harness import expect, main
from lab.roll.bed import bed


def files(suite):
    with bed(suite, 2) as site:
        says = site.says
        with suite.step("a copy keeps the owner and the group, so that the service can still read the file"):
            says("n1", "mkdir -m 751 /srv/shop; cd /srv/shop; echo new >env; chown root:www-data env; chmod 640 env")
            says("n1", "crm cluster diff /srv/shop/env", "does not exist on n2", code=1)
            says("n1", "crm cluster copy /srv/shop/env", "copied to n2")
            says("n2", "stat -c '%U:%G %a' /srv/shop/env /srv/shop; cat /srv/shop/env", "root:www-data 640\nroot:root 751\nnew\n")
            expect(says("n1", "crm cluster diff /srv/shop/env") == "", "equal files are shown")
        with suite.step("diff fails for another group, mode or content"):
            for change, said in (("chgrp root", "has root:www-data 0640 on n1, and root:root 0640 on n2"),
                                 ("chmod 600", "and root:www-data 0600 on n2"), ("echo more >>", "+more")):
                says("n2", f"{change} /srv/shop/env")
                says("n1", "crm cluster diff /srv/shop/env", said, code=1)
                says("n1", "crm cluster diff /srv/shop/env --checksum", "n1: ", "n2: ", code=1)
                says("n1", "crm cluster copy /srv/shop/env && crm cluster diff /srv/shop/env")
        with suite.step("a directory arrives with its links and modes, and nothing is deleted"):
            says("n1", "cd /srv/shop; mkdir -m 2750 'v 1'; printf '\\0\\377' >'v 1/data'; ln -s 'v 1' current; ln -s /gone loose;"
                       "chown -R www-data: 'v 1'; chmod 4750 'v 1/data'; mkfifo pipe")
            says("n2", "echo mine >/srv/shop/local")
            says("n1", "crm cluster copy /srv/shop/", "pipe is a socket, pipe or device, and is not copied", "copied to n2")
            says("n2", "cd /srv/shop; readlink current loose; stat -c '%U %a %s' current/data; stat -c %a 'v 1'; cat local",
                 "v 1\n/gone\nwww-data 4750 2\n2750\nmine\n")
            says("n1", "rm /srv/shop/pipe")
            says("n1", "crm cluster diff /srv/shop", "/srv/shop/local is missing on n1, and a file on n2", code=1)
            says("n2", "rm /srv/shop/local; crm cluster diff /srv/shop")
            says("n2", "ln -sfn v2 /srv/shop/current; crm cluster diff /srv/shop", "leads to v 1 on n1, and to v2 on n2", code=1)
        with suite.step("a named link is copied by its content, and a link at the destination stays"):
            says("n1", "ln -s shop/env /srv/named; crm cluster copy /srv/named && crm cluster diff /srv/named")
            says("n2", "test ! -L /srv/named && mv /srv/named /srv/real && ln -s real /srv/named")
            says("n1", "echo newer >/srv/shop/env; crm cluster copy /srv/named")
            says("n2", "test -L /srv/named && cat /srv/real", "newer")
        with suite.step("a copy follows no link of another user, and replaces nothing by another kind of thing"):
            says("n2", "echo kept >/srv/real; chown -h www-data /srv/named; rm /srv/shop/env; ln -s ../real /srv/shop/env")
            says("n1", "crm cluster copy /srv/named", "does not belong to root", code=1)
            says("n1", "crm cluster copy /srv/shop", "/srv/shop/env is a link here", code=1)
            says("n1", "mkdir /srv/way; touch /srv/way/real")
            says("n2", "ln -s . /srv/way; chown -h www-data /srv/way")
            says("n1", "crm cluster copy /srv/way/real", "the link way in", code=1)
            says("n2", "cat /srv/real", "kept")
        with suite.step("owners are matched by name, and one that the other node lacks is an error"):
            says("n1", "echo shop:x:4001:4001::/:/bin/false >>/etc/passwd; touch /srv/own; chown shop /srv/own")
            says("n1", "crm cluster copy /srv/own", "the user shop, which does not exist here", code=1)
            says("n2", "test ! -e /srv/own && echo shop:x:4002:4002::/:/bin/false >>/etc/passwd")
            says("n1", "crm cluster copy /srv/own && crm cluster diff /srv/own")
            says("n2", "stat -c %u /srv/own", "4002")
            says("n1", "chown 4002 /srv/own; crm cluster copy /srv/own", "the user 4002, which does not exist here", code=1)
        with suite.step("a directory with a file that is too large is refused before anything is copied"):
            says("n1", "mkdir /srv/big; touch /srv/big/a; truncate -s 2M /srv/big/b")
            says("n1", "crm cluster copy /srv/big", "/srv/big/b", code=1)
            says("n2", "test ! -e /srv/big")
        with suite.step("crm corosync diff tells a difference, and push removes it"):
            says("n1", "crm corosync diff")
            says("n1", "echo '# remark' >>/etc/corosync/corosync.conf; crm corosync diff", "-# remark", code=1)
            says("n1", "crm corosync push && crm corosync diff")


def without_root(suite):
    suite.skip("node files", "sshd needs root")


if __name__ == "__main__":
    main("node-files", *((files,) if os.geteuid() == 0 else (without_root,)))
