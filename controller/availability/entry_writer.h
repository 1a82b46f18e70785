// EntryWriter: decides which of a tracker's reports are news to the record, and derives the states of groups
// and clones from those of their members. Writing a report twice changes nothing. Pure.
#pragma once

#include <optional>

#include "controller/availability/catalog.h"
#include "controller/availability/record.h"

namespace systole::controller::availability {

class EntryWriter {
 public:
  EntryWriter(Record& record, const Catalog& catalog) : record_(record), catalog_(catalog) {}

  void write(Entry seen);  // In record time.
  // Brings containers up to date, and ends the records of resources that are no longer configured.
  void follow_configuration(std::int64_t now);
  std::vector<Entry> take_written() { return std::move(written_); }

 private:
  const Entry* state_of(const std::string& resource) const;
  void put(Entry entry);
  void put_with_containers(const Item& item, const Entry& entry);
  std::optional<Entry> container_state(const Item& container) const;
  void update_container(const Item& container, std::int64_t at);

  Record& record_;
  const Catalog& catalog_;
  std::vector<Entry> written_;
};

}  // namespace systole::controller::availability
