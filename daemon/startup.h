// What a daemon needs before it is one: configuration, key, and which node it is. Each error says what to do.
#pragma once

#include <string>

#include "base/log.h"
#include "base/paths.h"
#include "base/ports.h"
#include "base/result.h"
#include "membership/config/roster.h"
#include "qdevice/certificates.h"
#include "qdevice/disk/disk.h"

namespace systole::daemon {

struct Setup {
  membership::ClusterConfig config;  // Addresses numeric.
  membership::Roster roster;         // Empty unless the nodes are discovered.
  NodeId self{};
  std::string name;
  Bytes digest;         // Of corosync.conf's text.
  std::string keyfile;  // Path of the key.
  Bytes key;
  Bytes next_key;                                         // Of a rotation that was cut off; empty: none.
  std::shared_ptr<boost::asio::ssl::context> device_tls;  // For the quorum device; null: plain text.
  qdevice::Credentials certificates;                      // Those in it.
  std::unique_ptr<qdevice::Disk> disk;                    // The quorum disk; where there is none: null.
};

// Reads Paths::conf and Paths::authkey, finds out which node this is. Errors: as the parser's, with the
// file's name; kNotFound with the remedy; kUnavailable while a name server or an address is missing.
Result<Setup> load_setup(Files& files, const Paths& paths);
// The same without the key, which the daemon's user cannot read. `running`: the node that this daemon is
// already.
Result<Setup> load_config(Files& files, const Paths& paths, NodeId running = {});
// Where discovered nodes are stored.
std::string roster_path(const Paths& paths);
// The daemon's files. Those that it needs in order to be a member can be written on a full disk.
std::unique_ptr<Files> daemon_files(const Paths& paths);
// Where the certificates for an arbitrator lie: beside corosync.conf, as corosync-qdevice's do.
std::string certificate_folder(const Paths& paths);
// Error where corosync.conf names another key file than this daemon uses: its next start would not find a key
// that is stored now.
Result<void> check_keyfile(Files& files, const Paths& paths, const std::string& used);
// Error, with the remedy, where corosync.conf cannot be read. The daemon's user has less rights than root.
Result<Bytes> read_config(Files& files, const Paths& paths);
// How a new key is stored by systole-keygen, which the helper runs as root: the next one beside that in use,
// or in its place.
ProcessSpec store_key(const std::string& keyfile, ByteView key, bool next);
// How the key in a file is looked at, likewise; and what came of it: its fingerprint, or why no node starts
// with it.
ProcessSpec check_key(const std::string& keyfile);
Result<std::uint32_t> checked_key(const ProcessResult& result);
// Likewise the key itself.
ProcessSpec print_key(const std::string& keyfile);
Result<Bytes> printed_key(const ProcessResult& result);

}  // namespace systole::daemon
