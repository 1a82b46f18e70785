#include "web/api/mask.h"

#include <functional>
#include <random>
#include <ranges>

#include "admin/changes/difference.h"
#include "admin/edit/configuration.h"
#include "admin/edit/fit.h"
#include "admin/language/comments.h"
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
  // What it is recognised by when it comes back.
  std::string place() const {
    return fmt::format("{} {} {}", node.name(), crm::attr(node, "name"), attribute.name());
  }
  // Whatever their ids.
  bool has_rule_of(const MaskSlot& other) const {
    pugi::xml_document copies;
    const auto rule = [&](pugi::xml_node pair) {
      pugi::xml_node set = copies.append_child("set");
      set.append_copy(pair.parent().child("rule"));
      return set;
    };
    return crm::same_definition(rule(node), rule(other.node));
  }
};

struct MaskedValue {
  MaskSlot shown;
  std::string real;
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
      if (hidden[i].is_masked()) secrets_[hidden[i].place()].push_back({hidden[i], shown[i].value()});
  }

  pugi::xml_node node() const { return masked_; }
  const std::map<std::string, std::vector<MaskedValue>>& secrets() const { return secrets_; }
  std::vector<MaskedValue> secrets_at(const MaskSlot& slot) const {
    const auto found = secrets_.find(slot.place());
    return found == secrets_.end() ? std::vector<MaskedValue>() : found->second;
  }

 private:
  pugi::xml_document copies_;
  pugi::xml_node masked_;
  std::map<std::string, std::vector<MaskedValue>> secrets_;  // By MaskSlot::place(), in the object's order.
};

std::vector<std::string> around_masks(std::string_view text) {
  return text | std::views::split(crm::kObscured) | std::ranges::to<std::vector<std::string>>();
}

// What a mask is known by within a value: the text before it in its word, or else the word before it.
std::string label_of_mask(std::string_view before) {
  return std::string(before.substr(before.find_last_of(" \t\n", before.find_last_not_of(" \t\n")) + 1));
}

// `typed` with the passwords of `old` in the place of its masks. Nothing if that is not clear for one.
std::optional<std::string> with_passwords(const std::string& typed, const MaskedValue& old) {
  if (typed == old.shown.value()) return old.real;
  const std::vector<std::string> kept = around_masks(old.shown.value()), wanted = around_masks(typed);
  std::multimap<std::string, std::string> passwords;
  for (std::size_t i = 1, begin = kept[0].size(); i < kept.size(); ++i) {
    const std::size_t end = i + 1 == kept.size() ? old.real.rfind(kept[i]) : old.real.find(kept[i], begin);
    if (end == std::string::npos || end < begin) return std::nullopt;
    passwords.emplace(label_of_mask(kept[i - 1]), old.real.substr(begin, end - begin));
    begin = end + kept[i].size();
  }
  std::string value = wanted[0];
  for (std::size_t i = 1; i < wanted.size(); ++i) {
    const std::string label = label_of_mask(wanted[i - 1]);
    if (passwords.count(label) != 1) return std::nullopt;
    value += passwords.find(label)->second + wanted[i];
  }
  return value;
}

// Several values of one name are told apart by their text, and then by the rule of their set.
std::optional<std::string> real_value(const MaskSlot& slot, std::vector<MaskedValue> candidates) {
  const auto narrow = [&](const auto& fits) {
    if (std::ranges::any_of(candidates, fits)) std::erase_if(candidates, std::not_fn(fits));
  };
  narrow([&](const MaskedValue& each) { return each.shown.value() == slot.value(); });
  narrow([&](const MaskedValue& each) { return each.shown.has_rule_of(slot); });
  const auto differs = [&](const MaskedValue& each) { return each.real != candidates[0].real; };
  if (candidates.empty() || std::ranges::any_of(candidates, differs)) return std::nullopt;
  return with_passwords(slot.value(), candidates[0]);
}

// Text beside a mask can become a part of the password, or keep it from being recognised as one. `slot` is in
// `edited`, and had the value `typed` before its passwords were restored.
bool stays_hidden(const MaskSlot& slot, const std::string& typed, pugi::xml_node edited, pugi::xml_node real,
                  const SecretNames& declared) {
  const MaskedObject fresh(edited, declared);
  const auto is_as_typed = [&](const MaskedValue& each) { return each.shown.value() == typed; };
  if (!slot.attribute || std::ranges::any_of(fresh.secrets_at(slot), is_as_typed)) return true;
  // The value may have got a new password beside the old ones.
  const auto passwords_in = [&](pugi::xml_node object) {
    pugi::xml_document copy;
    crm::with_placeholders(copy.append_copy(object));
    return crm::Redactor().declare(declared).redact_tree(copy.first_child());
  };
  const std::vector<std::string> hidden = passwords_in(edited);
  return std::ranges::none_of(passwords_in(real), [&](const std::string& password) {
    return slot.value().contains(password) && !typed.contains(password) &&
           !std::ranges::contains(hidden, password);
  });
}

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
                    {"password_changes", change.password_changes},
                    {"change", !change.old_node   ? "added"
                               : !change.new_node ? "removed"
                                                  : "changed"},
                    {"before", change.before},
                    {"after", change.after}});
  return list;
}

bool is_edited_mask(std::string_view typed, std::string_view shown) {
  if (!crm::has_mask(shown) || typed == shown) return false;
  if (typed == "*" || typed == "**") return true;
  for (std::size_t begin = typed.find("***"); begin != std::string_view::npos;) {
    const std::size_t end = std::min(typed.find_first_not_of('*', begin), typed.size());
    if (end - begin != crm::kObscured.size()) return true;
    begin = typed.find("***", end);
  }
  return false;
}

Result<void> restore_masked(pugi::xml_node edited, pugi::xml_node real, const SecretNames& declared) {
  std::vector<MaskSlot> slots = slots_of(edited);
  std::erase_if(slots, [](const MaskSlot& slot) { return !slot.value().contains('*'); });
  if (slots.empty()) return {};
  const auto refuse = [&](const MaskSlot& slot) {
    return fail(Errc::kInvalidConfig,
                "{}: the value of {} has a masked password ({}) that cannot be restored; type it in",
                crm::object_id(edited), slot.node.attribute("name").as_string(slot.node.name()),
                crm::kObscured);
  };
  const MaskedObject old(real, declared);
  const bool unchanged = real && crm::same_definition(edited, old.node()) &&
                         crm::comments_of(edited) == crm::comments_of(old.node());
  std::map<std::string, std::size_t> seen;
  std::vector<std::pair<MaskSlot, std::string>> restored;  // With what was typed.
  for (MaskSlot& slot : slots) {
    const std::string typed = slot.value();
    const std::vector<MaskedValue> candidates = old.secrets_at(slot);
    const auto is_part_of = [&](const MaskedValue& each) {
      return is_edited_mask(typed, each.shown.value());
    };
    const bool is_prose = !slot.attribute || std::string_view(slot.attribute.name()) == "description";
    if (!unchanged && !is_prose && std::ranges::any_of(candidates, is_part_of)) return refuse(slot);
    if (!slot.is_masked()) continue;
    const std::size_t position = seen[slot.place()]++;
    const auto value =
        unchanged && position < candidates.size() ? candidates[position].real : real_value(slot, candidates);
    if (!value && !is_prose && crm::has_mask(typed)) return refuse(slot);
    if (!value) continue;
    slot.set(*value);
    restored.emplace_back(slot, typed);
  }
  if (unchanged) return {};
  for (const auto& [slot, typed] : restored)
    if (!stays_hidden(slot, typed, edited, real, declared)) return refuse(slot);
  return {};
}

std::string secrets_digest(pugi::xml_node real, const SecretNames& declared) {
  const MaskedObject object(real, declared);
  Json passwords;
  for (const auto& [place, values] : object.secrets())
    for (const MaskedValue& each : values) passwords[place].push_back(each.real);
  return passwords.empty() ? "" : salted_digest(json_line(passwords));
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
