"""Builds and edits CIB documents."""
import xml.etree.ElementTree as ET

INFINITY = "INFINITY"
BANNED = "-INFINITY"


def add(parent, tag, **attributes):
    """A new last child. An attribute that is None is left out; `on__fail` stands for on-fail, and `class_` for class."""
    return ET.SubElement(parent, tag, {name.rstrip("_").replace("__", "-"): str(value)
                                       for name, value in attributes.items() if value is not None})


def add_pairs(parent, tag, name, values):
    """A new set of names and values, unless there are none."""
    if values:
        block = add(parent, tag, id=name)
        for key, value in values.items():
            add(block, "nvpair", id=f"{name}-{key}", name=key, value=value)


def values_of(owner, path):
    return {pair.get("name"): pair.get("value") for pair in owner.findall(f"{path}/nvpair")}


def put(owner, tag, name, value, block="event"):
    """Changes a value where the owner has it, or else adds it in a set of its own."""
    pair = owner.find(f"{tag}/nvpair[@name='{name}']")
    if pair is None:
        add_pairs(owner, tag, block, {name: value})
    else:
        pair.set("value", str(value))


def child(parent, tag, **attributes):
    """The child with this tag and id, which is added if it is missing."""
    found = parent.find(f"{tag}[@id='{attributes['id']}']" if "id" in attributes else tag)
    return add(parent, tag, **attributes) if found is None else found


def remove(root, unwanted):
    """Removes every element below `root` for which `unwanted` holds."""
    for parent in list(root.iter()):
        parent[:] = [element for element in parent if not unwanted(element)]


def unused_id(cib):
    taken = {element.get("id") for element in cib.iter()}
    return next(name for number in range(len(taken) + 1) if (name := f"event{number or ''}") not in taken)


def primitive(cib, name):
    return cib.find(f".//primitive[@id='{name}']")


def node_state(cib, node):
    return cib.find(f"status/node_state[@uname='{node}']")


def text_of(cib):
    """Several times faster than ET.tostring(). No value here needs escaping."""
    start = cib.tag + "".join([f' {name}="{value}"' for name, value in cib.items()])
    return f"<{start}>{''.join(map(text_of, cib))}</{cib.tag}>" if len(cib) else f"<{start} />"
