# Fence plugins: the programs systole-fence-TYPE, which speak the fence-agent protocol and serve as stonith:TYPE.
component(fence_plugins DIRECTORIES protocol LINKS PkgConfig::PUGIXML)
configure_file(protocol/version.h.in protocol/version.h)

subdirectories(glue)
