"""Makes a CIB smaller while it still shows a difference."""
import copy

from documents import remove

KEPT_OPTIONS = ("promotable", "stonith-enabled")


def without_resource(cib, name):
    """Also removes its histories, its attributes and the constraints that name it."""
    gone = {element.get("id") for element in cib.find(f"configuration/resources//*[@id='{name}']").iter()} - {None}

    def names_it(element):
        attribute = element.get("name", "").split("#")[0]
        return (gone & {element.get(key) for key in ("id", "rsc", "with-rsc", "first", "then")}
                or attribute in {f"{prefix}-{member}" for prefix in ("master", "fail-count", "last-failure") for member in gone})

    remove(cib, names_it)
    remove(cib, lambda element: element.tag == "resource_set" and not len(element))
    remove(cib, lambda element: element.tag in ("rsc_order", "rsc_colocation") and not len(element)
           and not element.get("rsc") and not element.get("first"))


def without_node(cib, name):
    remove(cib, lambda element: name in (element.get("uname"), element.get("node")))


def without_element(cib, name):
    remove(cib.find("configuration"), lambda element: element.get("id") == name)
    remove(cib, lambda element: element.tag in ("meta_attributes", "instance_attributes") and not len(element))


def without_utilization(cib, _name):
    remove(cib, lambda element: element.tag == "utilization" or element.get("name") == "placement-strategy")


def cuts(cib):
    """(a function that cuts something from a CIB, the name of that), the largest first."""
    for resource in reversed(cib.find("configuration/resources")):
        if resource.get("id") != "fence":
            yield without_resource, resource.get("id")
    if cib.find(".//utilization") is not None:
        yield without_utilization, ""
    in_migrations = {entry.get(end) for entry in cib.iter("lrm_rsc_op") for end in ("migrate_source", "migrate_target")}
    for node in cib.iter("node"):
        if node.get("uname") not in in_migrations and node.get("id") != cib.get("dc-uuid"):
            yield without_node, node.get("uname")
    for group in cib.iter("group"):
        if len(members := group.findall("primitive")) > 1:
            yield from ((without_resource, member.get("id")) for member in members)
    for element in cib.findall("configuration/constraints/*") + cib.findall("configuration//meta_attributes/nvpair"):
        if element.get("name") not in KEPT_OPTIONS:
            yield without_element, element.get("id")


def shrink(cib, shows):
    """`shows(cib)` says whether a CIB still has the difference."""
    tried = set()
    while cut := next((cut for cut in cuts(cib) if cut not in tried), None):
        tried.add(cut)
        smaller = copy.deepcopy(cib)
        cut[0](smaller, cut[1])
        if shows(smaller):
            cib = smaller
    return cib
