#include "web/api/mask.h"

#include <random>

#include "admin/changes/difference.h"
#include "admin/edit/configuration.h"
#include "admin/edit/fit.h"
#include "admin/language/format.h"
#include "admin/language/xml.h"
#include "admin/session/workspace.h"
#include "base/sha256.h"
#include "web/api/json.h"

namespace systole::web {
namespace {

// An attribute or a comment: wherever a mask may stand.
struct MaskSlot {
  pugi::xml_node node;
  pugi::xml_attribute attribute;  // Null: the node is a comment.

  std::string value() const { return attribute ? attribute.value() : node.value(); }
  void set(const std::string& text) {
    attribute ? attribute.set_value(text.c_str()) : node.set_value(text.c_str());
  }
  bool is_masked() const { return value().find(crm::kObscured) != std::string::npos; }
  // What a masked value is recognised by when it comes back.
  std::string key() const {
    return fmt::format("{} {} {} {}", node.name(), crm::attr(node, "name"), attribute.name(), value());
  }
};

std::vector<MaskSlot> slots_of(pugi::xml_node object) {
  std::vector<MaskSlot> slots;
  crm::walk(object, [&](pugi::xml_node element) {
    for (const pugi::xml_attribute attribute : element.attributes()) slots.push_back({element, attribute});
    for (const pugi::xml_node child : element.children())
      if (child.type() == pugi::node_comment) slots.push_back({child, {}});
  });
  return slots;
}

// One object in its masked form, without its members, and what the masks stand for.
class MaskedObject {
 public:
  MaskedObject(pugi::xml_node real, const SecretNames& declared) {
    if (!real) return;
    const pugi::xml_node plain = copies_.append_copy(real);
    crm::with_placeholders(plain);
    masked_ = copies_.append_copy(plain);
    crm::Redactor().declare(declared).redact_tree(masked_);
    const std::vector<MaskSlot> hidden = slots_of(masked_), shown = slots_of(plain);
    for (std::size_t i = 0; i < std::min(hidden.size(), shown.size()); ++i)
      if (hidden[i].is_masked()) secrets_[hidden[i].key()].push_back(shown[i].value());
  }

  pugi::xml_node node() const { return masked_; }
  const std::map<std::string, std::vector<std::string>>& secrets() const { return secrets_; }

 private:
  pugi::xml_document copies_;
  pugi::xml_node masked_;
  std::map<std::string, std::vector<std::string>> secrets_;  // By MaskSlot::key(), in the object's order.
};

}  // namespace

cib::Document Mask::masked(const cib::Document& document) {
  cib::Document copy = cib::Document::empty();
  copy.root().remove_children();
  redactor_.redact_tree(copy.root().append_copy(document.root().child("configuration")));
  return copy;
}

void Mask::hide_in_exit_reasons(cib::Document& document) {
  crm::walk(document.section("status"), [&](pugi::xml_node element) {
    // The agent vrrp-track quotes its script in the node attribute NAME-reason.
    const bool quotes_script = std::string_view(element.attribute("name").value()).ends_with("-reason");
    pugi::xml_attribute reason = element.attribute(quotes_script ? "value" : "exit-reason");
    if (*reason.value() != '\0') reason.set_value(text(reason.value()).c_str());
  });
}

Json masked_difference(const cib::Document& before, const cib::Document& after, const SecretNames& declared) {
  Json list = Json::array();
  for (const crm::ObjectChange& change : crm::object_changes(before, after, declared))
    list.push_back({{"object", change.object},
                    {"change", !change.old_node   ? "added"
                               : !change.new_node ? "removed"
                                                  : "changed"},
                    {"before", change.before},
                    {"after", change.after}});
  return list;
}

Result<void> restore_masked(pugi::xml_node edited, pugi::xml_node real, const SecretNames& declared) {
  std::vector<MaskSlot> slots = slots_of(edited);
  std::erase_if(slots, [](const MaskSlot& slot) { return !slot.is_masked(); });
  if (slots.empty()) return {};
  const MaskedObject old(real, declared);
  // Several passwords of one name can be told apart only by their order, which an edit may have changed.
  const bool unchanged = real && crm::same_definition(edited, old.node());
  std::map<std::string, std::size_t> seen;
  for (MaskSlot& slot : slots) {
    const auto found = old.secrets().find(slot.key());
    const std::size_t index = unchanged ? seen[slot.key()]++ : 0;
    const bool known =
        found != old.secrets().end() && index < found->second.size() &&
        (unchanged || std::ranges::count(found->second, found->second[0]) == std::ssize(found->second));
    if (known)
      slot.set(found->second[index]);
    else if (std::string_view(slot.attribute.name()) == "value")
      return fail(Errc::kInvalidConfig,
                  "{}: the value of {} has a masked password ({}) that cannot be restored; type it in",
                  crm::object_id(edited), slot.node.attribute("name").as_string(slot.node.name()),
                  crm::kObscured);
  }
  return {};
}

std::string secrets_digest(pugi::xml_node real, const SecretNames& declared) {
  const MaskedObject object(real, declared);
  return object.secrets().empty() ? "" : salted_digest(json_line(object.secrets()));
}

std::string salted_digest(std::string_view text) {
  constexpr std::size_t kDigits = 24;
  static const std::string kSalt = [] {
    std::random_device random;
    return fmt::format("{} {} {} {} ", random(), random(), random(), random());
  }();
  Sha256 sha;
  sha.add(kSalt);
  sha.add(text);
  return hex(sha.finish()).substr(0, kDigits);
}

SecretNames declared_secrets(cli::Session& cluster, const cib::Document& document) {
  cli::Context unused;
  return crm::Workspace(unused, &cluster).private_parameters(document.section("resources"));
}

}  // namespace systole::web
