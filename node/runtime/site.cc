// The volume has a file with the name of its site.
#include "node/runtime/site.h"

#include <fmt/core.h>

#include "node/base/crc.h"
#include "node/base/log.h"
#include "node/cluster/saved_addresses.h"
#include "node/files/disk.h"

namespace guccho::runtime {
namespace {

std::string_view domain_of(std::string_view host) {
  return host.substr(host.find('.') + 1);
}

}  // namespace

Status enter_site(const files::DataDir& volume, const config::Config& config, const std::string& site_file) {
  const Result<std::string> mark = files::may_exist(site_file) ? files::read_whole_file(site_file) : std::string();
  if (!mark) return fail(fmt::format("cannot read '{}': {}", site_file, mark.error().text));
  const std::string site = fmt::format("{} {:016x}\n", domain_of(config.cluster_announce_hostname), crc64(0, *mark));
  const std::string& nodes_conf = config.cluster_config_file;
  const std::string stamp = nodes_conf + ".site";
  if (volume.read(stamp).value_or("") == site) return {};
  if (volume.exists(nodes_conf)) {
    const Result<std::string> saved = volume.read(nodes_conf);
    if (!saved) return fail(fmt::format("cannot read '{}': {}", volume.file(nodes_conf), saved.error().text));
    const Result<std::string> text = cluster::without_saved_addresses(*saved);
    if (!text) return {};  // the load of the file names the fault
    if (Status replaced = volume.replace(nodes_conf, *text); !replaced) return replaced;
    log::notice(
        "The volume may be a copy from another cluster, so this node has dropped its peers' addresses. The operator "
        "introduces the peers again.");
  }
  return volume.replace(stamp, site);
}

bool are_of_different_sites(std::string_view host, std::string_view other_host) {
  return host.ends_with(".svc") && other_host.ends_with(".svc") && domain_of(host) != domain_of(other_host);
}

}  // namespace guccho::runtime
