#include "membership/corosync/corosync_map.h"

#include <algorithm>
#include <array>
#include <cstring>
#include <utility>

#include "base/text.h"
#include "membership/corosync/corosync_libraries.h"

namespace systole::membership {
namespace {

constexpr const char* kReload = "config.reload_in_progress";  // 1 while it lasts, 0 when it is over.
constexpr const char* kNodes = "nodelist.node.";  // Changed one by one too, by corosync-cmapctl -s.
constexpr const char* kToken = "runtime.config.totem.token";  // In ms, for as many nodes as there are.
constexpr const char* kConsensus = "runtime.config.totem.consensus";
constexpr const char* kWaiting = "runtime.votequorum.wait_for_all_status";
constexpr const char* kCancel = "quorum.cancel_wait_for_all";
constexpr std::size_t kLongest = 64U << 10;  // Bytes of a value that are read.

template <typename Number>
std::string number_text(const std::string& bytes) {
  Number value{};
  std::memcpy(&value, bytes.data(), std::min(bytes.size(), sizeof value));
  if constexpr (sizeof(Number) == 1) return std::to_string(static_cast<int>(value));
  return std::to_string(value);
}

// As corosync-cmapctl prints it.
EngineKeys::Value value_of(cmap_value_types_t type, const std::string& bytes) {
  switch (type) {
    case CMAP_VALUETYPE_INT8:
      return {"i8", number_text<std::int8_t>(bytes)};
    case CMAP_VALUETYPE_UINT8:
      return {"u8", number_text<std::uint8_t>(bytes)};
    case CMAP_VALUETYPE_INT16:
      return {"i16", number_text<std::int16_t>(bytes)};
    case CMAP_VALUETYPE_UINT16:
      return {"u16", number_text<std::uint16_t>(bytes)};
    case CMAP_VALUETYPE_INT32:
      return {"i32", number_text<std::int32_t>(bytes)};
    case CMAP_VALUETYPE_UINT32:
      return {"u32", number_text<std::uint32_t>(bytes)};
    case CMAP_VALUETYPE_INT64:
      return {"i64", number_text<std::int64_t>(bytes)};
    case CMAP_VALUETYPE_UINT64:
      return {"u64", number_text<std::uint64_t>(bytes)};
    case CMAP_VALUETYPE_FLOAT:
      return {"flt", number_text<float>(bytes)};
    case CMAP_VALUETYPE_DOUBLE:
      return {"dbl", number_text<double>(bytes)};
    case CMAP_VALUETYPE_STRING:
      return {"str", bytes.substr(0, bytes.find('\0'))};
    case CMAP_VALUETYPE_BINARY:
      break;
  }
  return {"bin", ""};
}

// Empty if Corosync breaks off: a part would say that the other keys do not exist.
std::map<std::string, EngineKeys::Value> read_map(cmap_handle_t handle, const char* prefix) {
  std::map<std::string, EngineKeys::Value> keys;
  cmap_iter_handle_t at = 0;
  if (handle == 0 || corosync().cmap_iter_init(handle, prefix, &at) != CS_OK) return keys;
  std::array<char, CMAP_KEYNAME_MAXLEN + 1> name{};
  std::size_t size = 0;
  cmap_value_types_t type{};
  cs_error_t end = CS_OK;
  while ((end = corosync().cmap_iter_next(handle, at, name.data(), &size, &type)) == CS_OK) {
    std::string bytes(std::min(size, kLongest), '\0');
    size = bytes.size();
    end = corosync().cmap_get(handle, name.data(), bytes.data(), &size, &type);
    if (end == CS_ERR_NOT_EXIST || end == CS_ERR_INVALID_PARAM) continue;  // Gone meanwhile, or too long.
    if (end != CS_OK) break;
    keys[name.data()] = value_of(type, bytes);
  }
  if (end != CS_ERR_NO_SECTIONS) keys.clear();
  corosync().cmap_iter_finalize(handle, at);
  return keys;
}

}  // namespace

void CorosyncMap::on_change(cmap_handle_t, cmap_track_handle_t, int32_t, const char* key,
                            cmap_notify_value now, cmap_notify_value, void* context) {
  auto& self = *static_cast<CorosyncMap*>(context);
  if (std::string_view(key) == kReload)
    self.reloading_ = now.type == CMAP_VALUETYPE_UINT8 && *static_cast<const std::uint8_t*>(now.data) != 0;
  self.reloaded_ |= !self.reloading_;
}

bool CorosyncMap::open() {
  if (corosync().cmap_initialize(&settings_) != CS_OK) settings_ = 0;
  if (corosync().cmap_initialize_map(&statistics_, CMAP_MAP_STATS) != CS_OK) statistics_ = 0;
  if (settings_ == 0) return false;
  constexpr std::int32_t kAll = CMAP_TRACK_ADD | CMAP_TRACK_MODIFY | CMAP_TRACK_DELETE;
  cmap_track_handle_t track = 0;
  return corosync().cmap_track_add(settings_, kReload, kAll, on_change, this, &track) == CS_OK &&
         corosync().cmap_track_add(settings_, kNodes, kAll | CMAP_TRACK_PREFIX, on_change, this, &track) ==
             CS_OK;
}

void CorosyncMap::close() {
  if (settings_ != 0) corosync().cmap_finalize(std::exchange(settings_, 0));
  if (statistics_ != 0) corosync().cmap_finalize(std::exchange(statistics_, 0));
  reloading_ = reloaded_ = false;
}

int CorosyncMap::descriptor() const {
  int fd = -1;
  return settings_ != 0 && corosync().cmap_fd_get(settings_, &fd) == CS_OK ? fd : -1;
}

std::optional<bool> CorosyncMap::take_reload() {
  if (settings_ == 0 || corosync().cmap_dispatch(settings_, CS_DISPATCH_ALL) != CS_OK) return {};
  return std::exchange(reloaded_, false);
}

std::set<NodeId> CorosyncMap::nodes() const {
  std::set<NodeId> ids;
  for (const auto& [name, value] : read_map(settings_, kNodes)) {
    std::string_view text = value.text;
    if (const auto id = take_number<std::uint32_t>(text); id && name.ends_with(".nodeid"))
      ids.insert(NodeId{*id});
  }
  return ids;
}

bool CorosyncMap::waiting_for_all() const {
  std::uint8_t waiting = 0;
  return settings_ != 0 && corosync().cmap_get_uint8(settings_, kWaiting, &waiting) == CS_OK && waiting != 0;
}

bool CorosyncMap::cancel_wait_for_all() const {
  return settings_ != 0 && corosync().cmap_set_uint8(settings_, kCancel, 1) == CS_OK;
}

Duration CorosyncMap::patience() const {
  std::uint32_t token = 3000, consensus = 3600;  // Corosync's defaults, unless it tells.
  if (settings_ != 0) (void)corosync().cmap_get_uint32(settings_, kToken, &token);
  if (settings_ != 0) (void)corosync().cmap_get_uint32(settings_, kConsensus, &consensus);
  return Milliseconds(token) + Milliseconds(consensus);
}

EngineKeys CorosyncMap::read() const {
  return {read_map(settings_, nullptr), read_map(statistics_, nullptr)};
}

}  // namespace systole::membership
