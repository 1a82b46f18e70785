// Digests of parameters. The canonical form is that of Pacemaker's version 1 digests: MD5 over
// " <parameters name="value" …/>\n" with names sorted.
#include "pengine/config/digest.h"

#define OPENSSL_SUPPRESS_DEPRECATED  // See base/sha256.cc.
#include <openssl/md5.h>

#include <array>

#include "base/monitor_options.h"
#include "base/sha256.h"
#include "pengine/config/operations.h"

namespace systole::pengine {

namespace {
std::string escape(std::string_view text) {
  std::string out;
  for (char ch : text) switch (ch) {
      case '&':
        out += "&amp;";
        break;
      case '<':
        out += "&lt;";
        break;
      case '>':
        out += "&gt;";
        break;
      case '"':
        out += "&quot;";
        break;
      case '\n':
        out += "&#10;";
        break;
      case '\t':
        out += "&#9;";
        break;
      case '\r':
        out += "&#13;";
        break;
      default:
        out += ch;
    }
  return out;
}

template <class Map>
std::string digest_text(const Map& parameters) {
  std::string text = " <parameters";
  // An attribute's name may be anything a person wrote; it only has to be the same each time.
  for (const auto& [name, value] : parameters)
    text.append(" ").append(name).append("=\"").append(escape(value)).append("\"");
  return text + "/>\n";
}

std::string md5(std::string_view text) {
  std::array<std::uint8_t, MD5_DIGEST_LENGTH> sum;
  MD5(reinterpret_cast<const unsigned char*>(text.data()), text.size(), sum.data());
  return hex(sum);
}

// What the cluster adds to an agent's parameters is none of them.
bool is_parameter(std::string_view name) {
  for (const std::string_view added :
       {"id", "crm_feature_set", "op-digest", "on_node", "on_node_uuid", "pcmk_external_ip"})
    if (name == added) return false;
  return !name.starts_with("CRM_meta_");
}

}  // namespace

std::string op_digest(const std::map<std::string, std::string, std::less<>>& parameters) {
  return md5(digest_text(parameters));
}

std::string operation_digest(const std::map<std::string, std::string, std::less<>>& attributes) {
  auto chosen = attributes;
  const auto interval = attributes.find("CRM_meta_interval");
  const bool recurs = interval != attributes.end() && interval->second != "0";
  std::erase_if(chosen, [&](const auto& a) {
    return !is_parameter(a.first) &&
           !(recurs && (a.first == "CRM_meta_timeout" || !monitor_option_in(a.first).empty()));
  });
  return op_digest(chosen);
}

}  // namespace systole::pengine

namespace systole::pengine::engine {

std::string digest(const AttributeMap& parameters) { return md5(digest_text(parameters)); }

AttributeMap digest_parameters(const Configuration& config, const Call& call, NodeId host) {
  AttributeMap chosen = call_parameters(config, call, host);
  chosen.erase_if([](const auto& each) { return !is_parameter(each.first); });
  if (call.interval.count() <= 0) return chosen;
  chosen["CRM_meta_timeout"] = std::to_string(call_timeout(config, call).count());
  add_monitor_options(config, call, chosen);
  return chosen;
}

DeviceDigests device_digests(const Configuration& config, ResourceId device, NodeId node) {
  AttributeMap chosen = digest_parameters(config, {device, node, "stonith-on"});
  DeviceDigests digests{digest(chosen), {}};
  chosen.erase_if([](const auto& each) {
    const std::string& name = each.first;
    return name == "passwd" || name == "password" || name == "user" || name.starts_with("pcmk_") ||
           name == "provides" || name == "stonith-timeout";
  });
  digests.secure = digest(chosen);
  return digests;
}

}  // namespace systole::pengine::engine
