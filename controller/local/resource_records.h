// ResourceRecords: the record of each resource on this node, and its files.
//
// The daemon may end and come back while resources run. So a record has up to three files below /run, which a
// boot empties:
//
//   FOLDER/NAME.started             `started` and `promoted`, except of a fencing device
//   FOLDER-unfinished/NAME.action   `unfinished`
//   FOLDER-by-hand/NAME             `left_alone`; it is empty
#pragma once

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "base/log.h"
#include "base/ports.h"
#include "controller/local/resource_record.h"

namespace systole::controller {

class ResourceRecords {
 public:
  // Reads what earlier daemons have left. The folders are made when they are needed.
  ResourceRecords(Files& files, std::string folder, Logger log);

  // Every name has a record. The reference is valid until the next change of that record.
  const ResourceRecord& operator[](const std::string& resource) const;
  // The resources of which something is known, and whose records are `wanted`, by name.
  std::vector<std::string> names(const std::function<bool(const ResourceRecord&)>& wanted) const;
  // Edits a record, checks its invariants, and writes what has changed. A failed write is logged.
  void change(const std::string& resource, const std::function<void(ResourceRecord&)>& edit);

 private:
  Result<std::vector<std::string>> list(const std::string& folder) const;
  ResourceRecord& entry(const std::string& resource);
  void load_started();
  void load_unfinished();
  void load_left_alone();
  Result<void> write(const std::string& folder, const std::string& name, const std::string& content);
  bool store_started(const std::string& resource, const ResourceRecord& record);
  void store_unfinished(const std::string& resource, const ResourceRecord& record);
  void store_left_alone(const std::string& resource);

  Files& files_;
  std::string folder_;
  Logger log_;
  ResourceRecord blank_;                           // Of a resource of which nothing is known.
  std::map<std::string, ResourceRecord> records_;  // None is blank.
};

}  // namespace systole::controller
