#include "controller/availability/record.h"

#include <algorithm>
#include <tuple>

#include "controller/availability/encoding.h"

namespace systole::controller::availability {
namespace {

constexpr std::int64_t kDayMs = 86'400'000;

// 64-bit FNV-1a.
std::uint64_t checksum(const Batch& batch) {
  std::uint64_t hash = 0xcbf29ce484222325;
  for (const std::uint8_t byte : encode(batch)) hash = (hash ^ byte) * 0x100000001b3;
  return hash;
}

}  // namespace

bool Record::ByTime::operator()(const Entry& a, const Entry& b) const {
  return std::forward_as_tuple(a.at, a.resource, a.is_event()) <
         std::forward_as_tuple(b.at, b.resource, b.is_event());
}

void Record::insert(const Entry& entry) {
  const Entry* stored = &*entries_.insert(entry).first;
  days_[entry.at / kDayMs] += checksum({{entry}, {}});
  Series& series = table_of(entry)[entry.resource];
  const auto place = std::ranges::lower_bound(series, entry.at, {}, &Entry::at);
  const bool newest = place == series.end();
  if (newest && !series.empty()) expendable_.insert(series.back());
  if (!newest || entry.is_event() || entry.state == State::kDeleted) expendable_.insert(stored);
  series.insert(place, stored);
}

// `entry` is the stored one.
void Record::erase(const Entry& entry) {
  const auto day = days_.find(entry.at / kDayMs);
  if (day != days_.end() && (day->second -= checksum({{entry}, {}})) == 0) days_.erase(day);
  SeriesByResource& table = table_of(entry);
  const auto series = table.find(entry.resource);
  std::erase(series->second, &entry);
  if (series->second.empty()) table.erase(series);
  expendable_.erase(&entry);
  entries_.erase(entries_.find(entry));
}

bool Record::add(const Entry& entry) {
  if (const auto rival = entries_.find(entry); rival != entries_.end()) {
    if (entry <= *rival) return false;
    erase(*rival);
  }
  insert(entry);
  const Series& series = table_of(entry).at(entry.resource);
  if (series.size() > (entry.is_event() ? limits_.events_of_one : limits_.states_of_one))
    erase(*series.front());
  while (expendable_.size() > limits_.entries) erase(**expendable_.begin());
  return entries_.contains(entry);
}

bool Record::add(const Span& span) {
  const auto touches = [&span](const Span& other) {
    return other.offset == span.offset && other.begin <= span.end && span.begin <= other.end;
  };
  Span joined = span;
  for (const Span& other : spans_) {
    if (!touches(other)) continue;
    if (other.begin <= span.begin && span.end <= other.end) return false;
    joined = {std::min(joined.begin, other.begin), std::max(joined.end, other.end), span.offset};
  }
  std::erase_if(spans_, touches);
  spans_.insert(std::ranges::lower_bound(spans_, joined), joined);
  end_ = std::max(end_, joined.end);
  if (spans_.size() > limits_.spans) spans_.erase(spans_.begin());
  return std::ranges::binary_search(spans_, joined);
}

Batch Record::merge(const Batch& batch) {
  Batch news;
  for (const Entry& entry : batch.entries)
    if (add(entry)) news.entries.push_back(entry);
  for (const Span& span : batch.spans)
    if (add(span)) news.spans.push_back(span);
  return news;
}

const Entry* Record::latest(const std::string& resource) const {
  const auto series = states_.find(resource);
  return series == states_.end() ? nullptr : series->second.back();
}

Record::Digests Record::digests() const {
  Digests all = days_;
  if (!spans_.empty()) all[kSpanDigest] = checksum({{}, spans_});
  return all;
}

void Record::copy_part(std::int64_t digest_key, Batch& to) const {
  if (digest_key == kSpanDigest) {
    to.spans = spans_;
    return;
  }
  for (auto entry = entries_.lower_bound({.at = digest_key * kDayMs});
       entry != entries_.end() && entry->at / kDayMs == digest_key; ++entry)
    to.entries.push_back(*entry);
}

Batch Record::everything() const { return {{entries_.begin(), entries_.end()}, spans_}; }

}  // namespace systole::controller::availability
