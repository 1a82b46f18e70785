#include "cli/pacemaker/access_marks.h"

#include "admin/session/host.h"
#include "cib/acl/rights.h"
#include "cli/tool/output.h"
#include "report/status/cluster_view.h"

namespace systole::cli {
namespace {

struct AccessMark {
  const char* word;
  const char* colour;
};
constexpr AccessMark kWritable{"WRITABLE", "\x1b[32m"}, kReadable{"READABLE", "\x1b[34m"},
    kDenied{"~DENIED~", "\x1b[31m"};

class MarkedCib {
 public:
  MarkedCib(const cib::acl::Rights& rights, bool colour) : rights_(rights), colour_(colour) {}

  void add_element(pugi::xml_node element, cib::acl::Rights::Access parent, std::size_t depth) {
    const auto access = rights_.of(element, parent);
    const AccessMark& mark = access.write ? kWritable : access.read ? kReadable : kDenied;
    pugi::xml_document alone;
    pugi::xml_node copy = alone.append_child(element.name());
    for (const pugi::xml_attribute attribute : element.attributes()) copy.append_copy(attribute);
    std::string tag = xml_text(copy);
    tag.pop_back();
    const auto is_element = [](pugi::xml_node child) { return child.type() == pugi::node_element; };
    if (!element.find_child(is_element)) return add_line(mark, depth, tag);
    add_line(mark, depth, tag.erase(tag.size() - 2, 1));
    for (const pugi::xml_node child : element.children())
      if (is_element(child)) add_element(child, access, depth + 1);
    add_line(mark, depth, fmt::format("</{}>", element.name()));
  }

  const std::string& text() const { return text_; }

 private:
  void add_line(const AccessMark& mark, std::size_t depth, const std::string& line) {
    const std::string margin(depth * 2, ' ');
    if (colour_) {
      text_ += fmt::format("{}{}{}\x1b[0m\n", margin, mark.colour, printable(line));
      return;
    }
    if (std::exchange(last_, &mark) != &mark)
      text_ += fmt::format("{}vvv---[ {} ]---vvv\n", margin, mark.word);
    text_ += fmt::format("{}{}\n", margin, printable(line));
  }

  const cib::acl::Rights& rights_;
  bool colour_;
  const AccessMark* last_ = nullptr;
  std::string text_;
};

}  // namespace

int show_access(Context& context, const std::string& user, const std::string& form) {
  if (form == "namespace")
    return report(context,
                  {Errc::kUnsupported, "--show-access=namespace is not offered. Use text or color."});
  if (!form.empty() && form != "auto" && form != "text" && form != "color")
    return report(context, {Errc::kInvalidArgument, "--show-access takes text, color or auto"});
  if (user.empty() || user == "root" || user == "hacluster")
    return report(context, {Errc::kInvalidArgument, "--show-access needs a --user to whom ACLs apply"});
  // With the caller's own rights, for what is denied is shown too.
  context.choice.user.clear();
  const auto document = context.session().and_then([](auto session) { return session->document(); });
  if (!document) return report(context, document.error());
  if (!is_true(property(*document, "enable-acl")))
    context.console->err("cibadmin: warning: enable-acl is not true, so these rights are not enforced\n");
  const ipc::Identity who = identity_named(user);
  std::vector<std::string> groups = ipc::groups_of(who.user);
  groups.insert(groups.end(), who.groups.begin(), who.groups.end());
  const cib::acl::Rights rights(cib::acl::permissions_of(*document, {who.user, groups}), *document);
  MarkedCib marked(rights, form == "color" || (form != "text" && context.console->colour()));
  marked.add_element(document->root(), {}, 0);
  context.console->out(
      fmt::format("<!-- ACLs as evaluated for user {} -->\n{}", printable(user), marked.text()));
  return 0;
}

}  // namespace systole::cli
