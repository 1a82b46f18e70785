#include "importers/cman/resources.h"

#include "base/text.h"
#include "importers/filesystem_device.h"

namespace systole::importers {
namespace {

// Types whose attributes only change their names: "OLD=NEW" or "SAME".
struct Renaming {
  std::string_view type, agent, attributes;
};

constexpr Renaming kRenamings[] = {
    {"mysql", "ocf:heartbeat:mysql", "config_file=config mysqld_options=additional_parameters"},
    {"postgres-8", "ocf:heartbeat:pgsql",
     "config_file=config postmaster_user=pgdba postmaster_options=start_opt"},
    {"openldap", "ocf:heartbeat:slapd", "config_file=config url_list=services slapd_options=parameters"},
    {"named", "ocf:heartbeat:named", "config_file=named_config named_options"},
    {"oracledb", "ocf:heartbeat:oracle", "name=sid user home"},
    {"orainstance", "ocf:heartbeat:oracle", "name=sid user home"},
    {"oralistener", "ocf:heartbeat:oralsnr", "name=sid name=listener user home tns_admin"},
    {"drbd", "heartbeat:drbddisk", "resource=1"},
    {"SAPInstance", "ocf:heartbeat:SAPInstance",
     "InstanceName DIR_EXECUTABLE DIR_PROFILE START_PROFILE START_WAITTIME AUTOMATIC_RECOVER "
     "PRE_START_USEREXIT "
     "POST_START_USEREXIT PRE_STOP_USEREXIT POST_STOP_USEREXIT"},
    {"SAPDatabase", "ocf:heartbeat:SAPDatabase",
     "SID DIR_EXECUTABLE DBTYPE NETSERVICENAME DBJ2EE_ONLY JAVA_HOME STRICT_MONITORING AUTOMATIC_RECOVER "
     "DIR_BOOTSTRAP DIR_SECSTORE DB_JARS PRE_START_USEREXIT POST_START_USEREXIT PRE_STOP_USEREXIT "
     "POST_STOP_USEREXIT"},
};

// Types that become the system's own service.
constexpr std::pair<std::string_view, std::string_view> kSystemServices[] = {
    {"smb", "smbd"}, {"samba", "smbd"}, {"tomcat-5", "tomcat"}, {"tomcat-6", "tomcat"}};

// The same for all exports of a directory, and above the numbers that rgmanager's tools hand out.
std::string fsid_of_path(std::string_view path) {
  std::uint32_t hash = 0;
  for (const char letter : path) hash = (hash * 131 + static_cast<unsigned char>(letter)) % 999'983;
  return std::to_string(100'000 + hash);
}

class ResourceReader {
 public:
  ResourceReader(ClusterFile& file, Element element, Inherited& inherited)
      : file_(file), element_(element), inherited_(inherited) {}

  Translated read() {
    const std::string_view type = element_.name();
    using Read = Primitive (ResourceReader::*)();
    const std::map<std::string_view, Read> readers{{"ip", &ResourceReader::ip},
                                                   {"fs", &ResourceReader::local_filesystem},
                                                   {"clusterfs", &ResourceReader::cluster_filesystem},
                                                   {"netfs", &ResourceReader::network_filesystem},
                                                   {"bind-mount", &ResourceReader::bind_mount},
                                                   {"lvm", &ResourceReader::lvm},
                                                   {"nfsclient", &ResourceReader::nfs_client},
                                                   {"nfsserver", &ResourceReader::nfs_server},
                                                   {"script", &ResourceReader::script},
                                                   {"apache", &ResourceReader::apache},
                                                   {"vm", &ResourceReader::virtual_machine}};
    if (readers.contains(type)) return {true, (this->*readers.at(type))()};
    if (type == "nfsexport") return nfs_export();
    if (const auto* row = std::ranges::find(kRenamings, type, &Renaming::type); row != std::end(kRenamings))
      return {true, renamed(*row)};
    for (const auto& [old_type, service] : kSystemServices) {
      if (old_type != type) continue;
      warn(fmt::format("<{}> becomes the system's service {}, with that service's own configuration", type,
                       service));
      return {true, Primitive(fmt::format("service:{}", service), {})};
    }
    return {};
  }

 private:
  std::string text(const char* attribute, const std::string& otherwise = "") {
    return file_.text(element_, attribute, otherwise);
  }
  std::string required(const char* attribute) { return file_.required(element_, attribute); }
  void warn(std::string_view message) { file_.translation().warn(file_.place(element_), "{}", message); }

  Primitive renamed(const Renaming& row) {
    Primitive primitive(row.agent, {});
    for (const std::string& pair : split(row.attributes)) {
      const std::vector<std::string> names = split(pair, "=");
      primitive.params.set(names.back(), text(names[0].c_str()));
    }
    if (row.type == "mysql" && !text("listen_address").empty()) {
      const std::string options =
          primitive.params.get("additional_parameters") + " --bind-address=" + text("listen_address");
      primitive.params.set("additional_parameters", std::string(trimmed(options)));
    }
    if (row.type == "postgres-8")
      primitive.params.set("pgdata", directory_of(primitive.params.get("config")));
    if (row.type == "oralistener") warn("set the parameter sid to that of the listener's database");
    if (row.type == "oracledb")
      warn("the listener is not started with the database; add ocf:heartbeat:oralsnr");
    return primitive;
  }

  Primitive ip() {
    const std::string address(trimmed(required("address")));
    if (!balancer::parse_network(address)) refuse("{} is not an IP address; correct it", shown(address));
    const std::size_t slash = address.find('/');
    return {"ocf:systole:IPaddr2",
            {{"ip", address.substr(0, slash)},
             {"cidr_netmask", slash == std::string::npos ? "" : address.substr(slash + 1)},
             {"nic", text("prefer_interface")},
             {"check_link_status", file_.flag(element_, "monitor_link", true) ? "" : "false"}}};
  }

  Primitive mount(const std::string& device, const std::string& type) {
    inherited_ = {required("mountpoint"), text("fsid")};
    Primitive primitive("ocf:heartbeat:Filesystem", {{"device", filesystem_device(device)},
                                                     {"directory", inherited_.path},
                                                     {"fstype", type},
                                                     {"options", text("options")}});
    if (!text("force_unmount").empty())
      primitive.params.set("force_unmount", file_.flag(element_, "force_unmount") ? "true" : "false");
    if (file_.flag(element_, "force_fsck")) primitive.params.set("run_fsck", "force");
    text("self_fence");  // A failed stop gets the node fenced in any case.
    return primitive;
  }

  Primitive local_filesystem() { return mount(required("device"), text("fstype", "auto")); }

  Primitive cluster_filesystem() {
    warn("a cluster filesystem needs the lock manager dlm, which this import does not set up");
    return mount(required("device"), text("fstype", "gfs2"));
  }

  Primitive network_filesystem() {
    const std::string type = text("fstype", "nfs"), host = required("host");
    const std::string path = text("exportpath").empty() ? required("export") : text("exportpath");
    if (type != "cifs") return mount(host + ":" + path, type);
    return mount("//" + host + (path.starts_with('/') ? "" : "/") + path, type);
  }

  Primitive bind_mount() {
    Primitive primitive = mount(required("source"), "none");
    primitive.params.set("options", "bind");
    return primitive;
  }

  Primitive lvm() {
    text("self_fence");
    file_.translation().note(file_.place(element_),
                             "the volume group is activated by the tag \"pacemaker\", not the node's name");
    return {"ocf:heartbeat:LVM-activate",
            {{"vgname", required("vg_name")}, {"lvname", text("lv_name")}, {"vg_access_mode", "tagging"}}};
  }

  Translated nfs_export() {
    inherited_ = {text("path", inherited_.path), text("fsid", inherited_.fsid)};
    text("device");
    file_.translation().note(file_.place(element_), "the NFS server itself must run on every node");
    return {true};
  }

  Primitive nfs_client() {
    const std::string path = text("path", inherited_.path), options = text("options");
    if (path.empty()) refuse("<nfsclient> has no path and is not inside a filesystem; add one");
    std::string fsid = text("fsid", inherited_.fsid);
    for (const std::string& option : split(options, ",")) {
      if (option.starts_with("fsid=")) fsid = option.substr(5);
    }
    if (fsid.empty()) {
      fsid = fsid_of_path(path);
      warn(fmt::format("the export needs an fsid and gets {}; clients must mount it again", fsid));
    }
    return {"ocf:heartbeat:exportfs",
            {{"clientspec", required("target")}, {"directory", path}, {"options", options}, {"fsid", fsid}}};
  }

  Primitive nfs_server() {
    inherited_.path = text("path", inherited_.path);
    const std::string state = inherited_.path + "/" + text("nfspath", ".clumanager/nfs");
    return {"ocf:heartbeat:nfsserver", {{"nfs_shared_infodir", inherited_.path.empty() ? "" : state}}};
  }

  Primitive script() {
    const std::string path = required("file"), name = base_name(path);
    if (!is_host_name(name)) refuse("{} is not the path of a script; correct it", shown(path));
    if (is_one_of(directory_of(path), "/etc/init.d/ /etc/rc.d/init.d/")) return {"service:" + name, {}};
    warn(fmt::format("link {} to /etc/init.d/{} on every node", shown(path), name));
    return {"lsb:" + name, {}};
  }

  Primitive apache() {
    const std::string root = text("server_root", "/etc/httpd"), path = text("config_file", "conf/httpd.conf");
    return {"ocf:heartbeat:apache",
            {{"configfile", path.starts_with('/') ? path : root + "/" + path},
             {"httpd", text("httpd")},
             {"options", text("httpd_options")}}};
  }

  Primitive virtual_machine() {
    const std::string name = required("name");
    const bool libvirt = file_.flag(element_, "use_virsh", true);
    const std::vector<std::string> directories = split(text("path"), ":");
    std::string directory = !directories.empty() ? directories[0]
                            : libvirt            ? "/etc/libvirt/qemu"
                                                 : "/etc/xen";
    if (!directory.ends_with('/')) directory += '/';
    if (directories.size() > 1) warn("only the first directory of path is used");
    Primitive primitive("ocf:heartbeat:Xen", {{"xmfile", directory + name}});
    if (libvirt) {
      const std::string uri = text("hypervisor", "qemu") == "xen" ? "xen:///" : "qemu:///system";
      primitive = {"ocf:heartbeat:VirtualDomain",
                   {{"config", text("xmlfile", directory + name + ".xml")},
                    {"hypervisor", text("hypervisor_uri", uri)},
                    {"migration_transport", "ssh"},
                    {"snapshot", text("snapshot")},
                    {"monitor_scripts", text("status_program")}}};
    }
    if (text("migrate", "live") != "live") warn("the machine is migrated live, not paused");
    primitive.meta.set("allow-migrate", "true");
    primitive.migration = primitive.start;
    return primitive;
  }

  ClusterFile& file_;
  Element element_;
  Inherited& inherited_;
};

}  // namespace

Translated translate_resource(ClusterFile& file, Element definition, Inherited& inherited) {
  return at(file.place(definition), [&] { return ResourceReader(file, definition, inherited).read(); });
}

}  // namespace systole::importers
