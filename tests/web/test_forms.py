#!/usr/bin/env python3
"""The console's forms in Chromium: they lead to something that works, and change only what was edited.

SYSTOLE_SEED chooses the resources of the scenario one_field.
"""
import os
import random
import xml.etree.ElementTree as ET
from xml.sax.saxutils import quoteattr

from console_user import CLEANUP, inspect_page, visiting
from lab.fencing.power_lab import bmc_address
from lab.fencing.redfish_lab import RedfishLab
from lab.harness import expect, main
from lab.web_console.browser import ENTER

TEXTS = ["plain", "two words", " padded ", "a'b\"c", "x=1 y=2", "", "<b>&amp;", "\u201cquoted\u201d", "tab\there", "two\nlines",
         "back\\slash", "# hash", "PORT=1 DB_PASSWORD=hunter11", "pg://u:hunter22@h/d", "op"]


def redfish(suite):
    with visiting(suite, fencing=False) as (user, browser, cluster):
        bmcs = RedfishLab(cluster.lab)
        with suite.step("the form for a Redfish device shows first what the device needs"):
            user.log_in("alice")
            user.visit("create?class=stonith")
            browser.fill("input[name=id]", "bmc-n3")
            browser.fill("input[name=agent]", "stonith:ipmi")
            browser.find("select[name=lanplus]")
            expect(all(browser.visible(f"input[name={name}]") for name in ("ip", "username", "password")), browser.page_text())
            browser.fill("input[name=agent]", "stonith:redfish")
            given = {"ssl_ca_file": "/run/lab/bmc.pem", "ip": bmc_address("n3"), "username": "admin", "password": "secret",
                     "pcmk_host_list": "n3"}
            for name, value in given.items():
                browser.fill(f"input[name={name}]", value)
            expect(not browser.visible("input[name=login]"), "the deprecated name of username is shown")
            inspect_page(browser, "redfish")
            browser.click("button", "Preview")
            user.confirm("crm configure primitive bmc-n3 stonith:redfish")
        with suite.step("it gets a level, and fences its node"):
            user.visit("levels?node=n3")
            browser.choose("select[name=device]", "bmc-n3")
            browser.click("button", "Preview")
            user.confirm("n3: bmc-n3")
            user.visit("overview")
            user.pick("node n3", "Fence")
            user.confirm("crm node fence n3", "Fence")
            browser.find("[aria-label=Fencing] tr", "Succeeded")
            expect({order.node for order in bmcs.orders()} == {"n3"}, bmcs.orders())
            expect([event["node"] for event in cluster.lab.events() if event["what"] == "off"] == ["n3"], cluster.lab.events())


def protections(suite):
    services = ("primitive a ocf:pacemaker:Dummy", "primitive b ocf:pacemaker:Dummy", "colocation together inf: a b")
    with visiting(suite, *services, "role admin write cib", "acl_target alice admin", "property enable-acl=true") as (
            user, browser, _):
        def warns(text):
            browser.click("button", "Preview")
            browser.find("dialog .notice", text)
            inspect_page(browser, "protection")
            browser.click("dialog button", "Cancel")
            browser.click("button", "Cancel")

        user.log_in("alice")
        with suite.step("the form for a service shows its program and its health check"):
            user.visit("create")
            browser.fill("input[name=agent]", "ocf:systole:Process")
            for name in ("command", "arguments", "user", "health-check"):
                browser.find(f"input[name={name}]")
            inspect_page(browser, "service")
            browser.click("button", "Cancel")
        for name, text in (("stonith-enabled", "switches fencing off"), ("enable-acl", "switches access control off")):
            with suite.step(f"{name}=false gets a warning"):
                user.visit("values")
                browser.choose(f"select[name={name}]", "false")
                warns(text)
        with suite.step("so does a colocation that contradicts another"):
            user.visit("constraint?kind=colocation&resource=b")
            browser.choose("select[name=with]", "a")
            browser.fill("input[name=score]", "-INFINITY")
            warns("together demands the opposite")


def read_only(suite):
    rights = ("role viewer read cib", "acl_target bob viewer", "property enable-acl=true")
    with visiting(suite, "primitive a ocf:pacemaker:Dummy params op_sleep=never", *rights) as (user, browser, _):
        with suite.step("a user who may change nothing is offered no action and no form"):
            user.log_in("bob")
            for page, content in (("overview", "[aria-label=Failures]"), ("resource?id=a", "[aria-label=Definition] pre"),
                                  ("node?name=n1", "[aria-label=Attributes]"), ("settings", "[aria-label=Constraints]")):
                user.visit(page)
                browser.find(content)
                for label in ("Actions for", "Clean up", "Stop", "Standby", "Fence", "Add", "Create"):
                    expect(not browser.visible("main button, main a.button", label), f"{page} offers {label}")
                inspect_page(browser, f"read-only-{page}")


def attribute_set(element, name, values, first=""):
    pairs = "".join(f'<nvpair id="{name}-{key}" name="{key}" value={quoteattr(value)}/>' for key, value in values.items())
    return f'<{element} id="{name}">{first}{pairs}</{element}>'


def random_resource(dice, name):
    """Its XML, with ids as another tool would give them, and the number of its operations."""
    def some(names):
        return {key: dice.choice(TEXTS) for key in names if dice.random() < 0.6}

    own = {"envfile": "******", "op_sleep": "0"} | some(["fake", "passwd", "envfile"])
    parts = [attribute_set("instance_attributes", f"{name}-own", own)]
    if dice.random() < 0.4:
        rule = f'<rule id="{name}-if" score="INFINITY">'
        rule += f'<expression id="{name}-on" attribute="#uname" operation="eq" value="n2"/></rule>'
        parts.insert(0, attribute_set("instance_attributes", f"{name}-ruled", some(["fake"]) | {"passwd": "hunter33"}, rule))
    if dice.random() < 0.7:
        meta = some(["owner"]) | {"is-managed": dice.choice(["yes", "1", "true"])}
        parts.append(attribute_set("meta_attributes", f"{name}-m", meta, dice.choice(["", "<!-- Within a set -->"])))
    if dice.random() < 0.3:
        parts.append(attribute_set("utilization", f"{name}-u", {"cpu": "1"}))
    operations = dice.sample([("monitor", "10"), ("monitor", "1min"), ("monitor", "PT5M"), ("start", "0"), ("stop", "0s")],
                             dice.randint(0, 5))
    listed = ""
    for number, (action, interval) in enumerate(operations):
        more = dice.choice(["", ' timeout="2min"', ' enabled="false"', ' description="two words"', ' record-pending="true"'])
        level = attribute_set("instance_attributes", f"{name}-level{number}", {"OCF_CHECK_LEVEL": f"{number}0"})
        listed += f'<op id="{name}-op{number}" name="{action}" interval="{interval}"{more}>{dice.choice(["", level])}</op>'
    parts.append(listed and f"<operations>{listed}</operations>")
    described = dice.choice(["", f" description={quoteattr(dice.choice(TEXTS[:5]))}"])
    comment = dice.choice(["", "<!-- A remark -->"])
    head = f'<primitive id="{name}" class="ocf" provider="pacemaker" type="Dummy"{described}>'
    return f'{head}{comment}{"".join(parts)}</primitive>', [action for action, _ in operations]


def facts(element, path=""):
    """Each value in the XML, by a path in which only resources have ids."""
    found, counts = {}, {}
    for key, value in element.attrib.items():
        if key != "id" and (element.tag, key) != ("nvpair", "name"):
            found[f"{path}@{key}"] = value
    for child in element:
        if child.tag is ET.Comment:
            found[f"{path}#"] = child.text.strip("# ")  # The shell stores a comment with its sign.
            continue
        counts[child.tag] = counts.get(child.tag, 0) + 1
        step = {"nvpair": child.get("name"), "primitive": child.get("id"), "group": child.get("id")}.get(child.tag)
        found |= facts(child, f"{path}/{step or f'{child.tag}{counts[child.tag]}'}")
    return found


def random_edit(dice, xml, operations):
    """A field, what is typed into it, and the end of the path that must then have this value."""
    own = "instance_attributes2" if "<rule" in xml else "instance_attributes1"
    edits = [("input[name=description]", "new words", "@description"), ("[name=fake]", "it's new", f"/{own}/fake@value"),
             ("[name=passwd]", "hunter44", f"/{own}/passwd@value"), ("input[name=op_sleep]", "", f"/{own}/op_sleep@value"),
             ("input[name=health-check]", "tcp://127.0.0.1:9", "/meta_attributes1/health-check@value")]
    for number, action in enumerate(operations, 1):
        field, value = dice.choice([("timeout", "77s")] + [("interval", "77s")] * 2 * (action == "monitor"))
        edits.append((f".operation:nth-child({number}) input[name=op-{field}]", value, f"/operations1/op{number}@{field}"))
    return dice.choice(edits)


def one_field(suite):
    seed = int(os.environ.get("SYSTOLE_SEED", "1"))
    dice = random.Random(seed)
    resources = {f"r{number}": random_resource(dice, f"r{number}") for number in range(30)}
    with visiting(suite, "property stop-all-resources=true enable-startup-probes=false") as (user, browser, cluster):
        def stored():
            xml = cluster.lab.exec("n1", "cibadmin", "--query", "--scope", "configuration", check=True).stdout
            return facts(ET.fromstring(xml, ET.XMLParser(target=ET.TreeBuilder(insert_comments=True))))

        definitions = [xml for xml, _ in resources.values()]
        xml = f'<resources><group id="g">{"".join(definitions[:5])}</group>{"".join(definitions[5:])}</resources>'
        cluster.lab.exec("n1", "cibadmin", "--modify", "--allow-create", "--scope", "resources", "--xml-pipe", input=xml,
                         check=True)
        user.log_in("alice")
        edits = {name: random_edit(dice, *resource) for name, resource in resources.items()}
        edits["g"] = ("input[name=description]", "a group", "@description")
        with suite.step(f"an edit of one field changes that value and no other, in {len(edits)} resources of seed {seed}"):
            for name, (field, typed, path) in edits.items():
                before = stored()
                user.visit(f"edit?id={name}")
                browser.find("h1", f"Edit {name}")
                browser.find("input[name=description]")
                browser.run("document.querySelectorAll('details').forEach((each) => { each.open = true })")
                browser.fill(field, typed)
                browser.act("input[name=description]", "", "value", text=ENTER)
                shown = browser.run("return arguments[0].innerText", browser.find(".command pre, dialog [role=alert]"))
                expect("crm configure" in shown, f"typing {typed!r} into {field} of {resources.get(name)} gave: {shown}")
                user.confirm("crm configure")
                after = stored()
                changed = {key: after.get(key, "") for key in before | after if before.get(key) != after.get(key)}
                expect(list(changed.values()) == [typed] and next(iter(changed)).endswith(f"/{name}{path}"),
                       f"typing {typed!r} into {field} of {resources.get(name)} changed {changed}")


if __name__ == "__main__":
    with CLEANUP:
        main("forms", redfish, protections, read_only, one_field)
