#include "agents/fence/pdu/models.h"

#include "base/text.h"

namespace systole::fence::pdu {
namespace {

constexpr std::size_t kLongestOid = 128;  // RFC 2578.

// Numeric, with or without a leading dot.
std::optional<Oid> parse_oid(std::string_view text) {
  if (text.starts_with('.')) text.remove_prefix(1);
  Oid name;
  while (name.size() < kLongestOid - 1) {
    const auto number = take_number<Oid::value_type>(text);
    if (!number || (!text.empty() && text.front() != '.')) break;
    name.push_back(*number);
    if (text.empty()) return name.size() >= 2 ? std::optional(name) : std::nullopt;
    text.remove_prefix(1);
  }
  return std::nullopt;
}

Oid apc(Oid tail) {
  for (const std::uint32_t part : {1U, 1U, 318U, 1U, 4U, 1U, 6U, 3U, 1U}) tail.insert(tail.begin(), part);
  return tail;
}

Result<Model> custom_model(const Options& options) {
  for (const char* name :
       {"state_oid", "state_on", "state_off", "control_oid", "control_on", "control_off"}) {
    if (!options.given(name))
      return fail(Errc::kInvalidConfig, "A PDU described by OIDs also needs {}", name);
  }
  Model model{"custom",
              {},
              {},
              {},
              options.integer("state_on"),
              options.integer("state_off"),
              options.integer("control_on"),
              options.integer("control_off")};
  for (const auto& [name, column] :
       {std::pair{"state_oid", &model.state}, std::pair{"control_oid", &model.control},
        std::pair{"name_oid", &model.names}}) {
    if (!options.given(name)) continue;
    const auto parsed = parse_oid(options.text(name));
    if (!parsed) {
      return fail(Errc::kInvalidConfig,
                  "Invalid value for {}: \"{}\" (expected a numeric OID, such as .1.3.6.1.4)", name,
                  options.text(name));
    }
    *column = *parsed;
  }
  if (model.state_on == model.state_off || model.control_on == model.control_off)
    return fail(Errc::kInvalidConfig,
                "state_on and state_off must differ, and so must control_on and control_off");
  return model;
}

}  // namespace

const std::vector<Model>& known_models() {
  // From APC's PowerNet-MIB and CPDU-MIB, below .1.3.6.1.4.1.318.1.1.
  static const std::vector<Model> models{
      {"apc-rpdu", apc({12, 3, 5, 1, 1, 4}), apc({12, 3, 3, 1, 1, 4}), apc({12, 3, 5, 1, 1, 2})},
      {"apc-rpdu2", apc({26, 9, 2, 4, 1, 5}), apc({26, 9, 2, 4, 1, 5}), apc({26, 9, 2, 4, 1, 3})},
      {"apc-masterswitch", apc({4, 4, 2, 1, 3}), apc({4, 4, 2, 1, 3}), apc({4, 4, 2, 1, 4})},
      {"apc-easy", apc({30, 6, 2, 1, 4}), apc({30, 6, 2, 1, 4}), {}},
      {"apc-cpdu", apc({32, 5, 5, 1, 4}), apc({32, 5, 5, 1, 4}), {}, 2, 1, 2, 1},
  };
  return models;
}

Result<std::vector<Model>> model_options(const Options& options) {
  for (const char* name :
       {"state_oid", "state_on", "state_off", "control_oid", "control_on", "control_off", "name_oid"}) {
    if (!options.given(name)) continue;
    if (options.given("model")) return fail(Errc::kInvalidConfig, "Set either model or {}, not both", name);
    return custom_model(options).transform([](Model model) { return std::vector{std::move(model)}; });
  }
  std::vector<Model> models = known_models();
  if (options.given("model"))
    std::erase_if(models, [&](const Model& model) { return model.id != options.text("model"); });
  return models;
}

}  // namespace systole::fence::pdu
