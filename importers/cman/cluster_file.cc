#include "importers/cman/cluster_file.h"
#include "base/text.h"

namespace systole::importers {
namespace {

constexpr int kDeepestElement = 64;

// They tune cman's own daemons or name an object, so that nothing is lost without them.
constexpr std::string_view kNeedlessElements =
    "logging multicast altmulticast dlm gfs_controld group fence_xvmd";
constexpr std::string_view kNeedlessAttributes =
    "config_version alias transport broadcast cluster_id log_level log_facility status_poll_interval "
    "status_child_max status_file disable_rdisc sleeptime quick_status post_join_delay shutdown_wait "
    "startup_wait allow_recover join token_retransmits_before_loss_const rrp_mode secauth "
    "quorum_dev_poll upgrading disallowed hello_timer family";

class DepthLimit : public pugi::xml_tree_walker {
 public:
  bool for_each(Element&) override { return depth() < kDeepestElement; }
};

}  // namespace

ClusterFile::ClusterFile(Translation& translation, std::string path)
    : translation_(translation), path_(std::move(path)) {
  std::string content;
  for (const std::string& line : balancer::lines_of(translation.read(path_))) {
    line_starts_.push_back(std::ssize(content));
    content += line + '\n';
  }
  const auto parsed =
      document_.load_buffer(content.data(), content.size(), pugi::parse_default, pugi::encoding_utf8);
  if (!parsed) refuse("{}: this is not valid XML: {}", place_at(parsed.offset), parsed.description());
  if (DepthLimit limit; !document_.traverse(limit))
    refuse("{}: elements nest deeper than {}", path_, kDeepestElement);
  if (std::string_view(root().name()) != "cluster")
    refuse("{}: the root element is not <cluster>; is this a cluster.conf?", place(root()));
  read_elements_.insert(root());
}

std::string ClusterFile::place_at(std::ptrdiff_t offset) const {
  const auto line = std::ranges::upper_bound(line_starts_, offset) - line_starts_.begin();
  return fmt::format("{}:{}", path_, std::max<std::ptrdiff_t>(line, 1));
}

std::vector<Element> ClusterFile::children(Element parent, std::string_view name) {
  std::vector<Element> found;
  for (const Element element : parent.children()) {
    if (element.type() == pugi::node_element && (name.empty() || name == element.name()))
      found.push_back(element);
  }
  read_elements_.insert(found.begin(), found.end());
  return found;
}

std::vector<Element> ClusterFile::listed(Element parent, std::string_view container, std::string_view name) {
  std::vector<Element> found;
  for (const Element list : children(parent, container))
    std::ranges::copy(children(list, name), std::back_inserter(found));
  return found;
}

Element ClusterFile::child(Element parent, std::string_view name) {
  const std::vector<Element> found = children(parent, name);
  return found.empty() ? Element() : found[0];
}

std::string ClusterFile::text(Element element, const char* attribute, const std::string& otherwise) {
  const pugi::xml_attribute found = element.attribute(attribute);
  read_attributes_.insert(found);
  if (plain_value(found.value()) != found.value())
    translation_.warn(place(element),
                      "{} has a no-break or zero-width space, which is kept; correct it if it was pasted",
                      attribute);
  return *found.value() == '\0' ? otherwise : found.value();
}

std::string ClusterFile::required(Element element, const char* attribute) {
  std::string value = text(element, attribute);
  if (value.empty())
    at(place(element), [&] { refuse("<{}> has no attribute {}; add it", element.name(), attribute); });
  return value;
}

bool ClusterFile::flag(Element element, const char* attribute, bool otherwise) {
  const std::string value = text(element, attribute);
  if (value.empty()) return otherwise;
  return at(place(element) + ": " + attribute, [&] { return balancer::read_boolean(trimmed(value)); });
}

unsigned ClusterFile::number(Element element, const char* attribute, unsigned otherwise, unsigned most) {
  const std::string value = text(element, attribute);
  if (value.empty()) return otherwise;
  return at(place(element) + ": " + attribute,
            [&] { return balancer::read_number<unsigned>(trimmed(value), 0, most); });
}

void ClusterFile::skip(Element element) { skipped_.insert(element); }

void ClusterFile::report_unread() { report_unread(root()); }

// Values are not shown: one may be a password.
void ClusterFile::report_unread(Element element) {
  if (element.type() != pugi::node_element || skipped_.contains(element)) return;
  const std::string_view name = element.name();
  if (!read_elements_.contains(element)) {
    if (is_one_of(name, kNeedlessElements))
      return translation_.note(place(element), "<{}> is not needed", name);
    return translation_.warn(place(element), "<{}> is not imported: there is no equivalent", name);
  }
  for (const pugi::xml_attribute attribute : element.attributes()) {
    if (read_attributes_.contains(attribute) || *attribute.value() == '\0') continue;
    if (is_one_of(attribute.name(), kNeedlessAttributes)) {
      translation_.note(place(element), "{} of <{}> is not needed", attribute.name(), name);
    } else {
      translation_.warn(place(element), "{} of <{}> is not imported: there is no equivalent",
                        attribute.name(), name);
    }
  }
  for (const Element inner : element.children()) report_unread(inner);
}

}  // namespace systole::importers
