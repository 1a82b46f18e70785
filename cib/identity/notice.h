// Notice: a node has found a configuration on its disk that the cluster does not use or may have taken
// wrongly, or has missed cib.xml. All members list it until an administrator dismisses it. It holds nothing
// of that configuration. Pure.
#pragma once

#include <optional>
#include <string>

#include "base/time.h"
#include "cib/document.h"

namespace systole::cib {

struct Notice {
  // The numbers are stored, and are those of the local API.
  enum class Kind : std::uint8_t {
    kOtherCluster = 0,     // The node joined with the configuration of another cluster.
    kNewCluster = 1,       // cib.xml was gone, and corosync.conf names another cluster.
    kFileNotLoaded = 2,    // Somebody had replaced cib.xml.
    kFileGone = 3,         // The configuration was kept.
    kJournalLost = 4,      // The cluster is blank, and cib.xml has a configuration.
    kTakenAsRenamed = 5,   // Blank nodes took a configuration of another name from a minority.
    kOlderFileLoaded = 6,  // The configuration that a replaced cib.xml has displaced was the newer one.
  };

  std::string id;
  Kind kind = Kind::kOtherCluster;
  std::string node;
  WallTime when{};
  std::string cluster;  // The name under which the configuration was stored.
  Version version;
  unsigned resources = 0;
  std::string path;       // Of the file on `node` that has the configuration. Empty: there is none.
  bool doubtful = false;  // It may be the configuration that the cluster should have.
  bool operator==(const Notice&) const = default;

  std::string sentence() const;
  std::string remedy() const;

  std::string to_xml() const;                                     // A <notice> element.
  static std::optional<Notice> from_xml(pugi::xml_node element);  // None unless it is one.
};

}  // namespace systole::cib
