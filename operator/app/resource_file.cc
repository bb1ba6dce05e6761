// Reads a resource from a file or from standard input.
#include "operator/app/resource_file.h"

#include <fmt/format.h>

#include <cstdio>
#include <filesystem>
#include <utility>

#include "node/supervise/files.h"
#include "operator/app/local_archive.h"
#include "operator/app/terminal.h"
#include "operator/backend/local/admission.h"
#include "operator/backend/local/live_settings.h"
#include "operator/model/parse.h"

namespace guccho::ops::app {
namespace {

constexpr const char* kStandardInput = "standard input";
constexpr size_t kMaxInputBytes = 4 << 20;  // as for a file

// It reads the descriptor, since /dev/stdin cannot be opened where that is a socket.
Result<std::string> read_standard_input() {
  std::string text(kMaxInputBytes + 1, '\0');
  text.resize(std::fread(text.data(), 1, text.size(), stdin));
  if (std::ferror(stdin) != 0) return supervise::system_error(kStandardInput);
  if (text.size() > kMaxInputBytes)
    return fail(fmt::format("{}: larger than {} bytes", kStandardInput, kMaxInputBytes));
  return text;
}

void make_absolute(std::string& path, const std::filesystem::path& directory) {
  if (!path.empty()) path = (directory / path).lexically_normal().string();
}

Status check_user(const RedisUser& user) {
  if (!user.secret_name.empty()) return fail("spec.passwordSecret: there are no Secrets here, use passwordFile");
  if (user.password_file.empty()) return {};
  const auto password = local::password_in_file(user.password_file);
  return password ? Status() : fail("spec.passwordFile: " + password.error().text);
}

Result<std::vector<std::string>> store_flags_of(const RedisCluster& cluster, const std::string& text,
                                                const std::filesystem::path& directory) {
  if (cluster.spec.transfers.archive() == nullptr) return {};
  const std::string& name = cluster.spec.transfers.backup->store_name;
  const Result<std::string> spec = parse_store(text, name);
  if (!spec) return std::unexpected(spec.error());
  auto flags = local_store_flags(*spec, cluster.key, directory);
  return flags ? flags : fail(fmt::format("RedisBackupStore {}: {}", name, flags.error().text));
}

Result<LocalResources> local_resource_of(const std::string& text, const std::filesystem::path& directory) {
  auto cluster = parse_manifest(text);
  if (!cluster) return std::unexpected(cluster.error());
  RedisClusterSpec& spec = cluster->spec;
  make_absolute(spec.auth.password_file, directory);
  if (auto ok = local::admissible(spec); !ok) return std::unexpected(ok.error());
  if (spec.tls) {
    for (std::string* path : {&spec.tls->cert_file, &spec.tls->key_file, &spec.tls->ca_file})
      make_absolute(*path, directory);
    if (const auto files = local::read_tls_files(*spec.tls); !files) return std::unexpected(files.error());
  }
  auto users = parse_users(text);
  if (!users) return std::unexpected(users.error());
  for (RedisUser& user : *users) {
    make_absolute(user.password_file, directory);
    Status fits = check_user(user);
    if (user.cluster_name != cluster->key.name)
      fits = fail("spec.clusterName: this file's cluster is " + cluster->key.name);
    if (!fits) return fail(fmt::format("RedisUser {}: {}", user.name, fits.error().text));
  }
  auto store = store_flags_of(*cluster, text, directory);
  if (!store) return std::unexpected(store.error());
  return LocalResources{std::move(*cluster), std::move(*users), std::move(*store)};
}

}  // namespace

void LocalResources::choose_persistence_mode(const RedisCluster* present) {
  if (!std::exchange(cluster.spec.persistence.lacks_mode, false)) return;
  cluster.spec.persistence.mode = present != nullptr ? present->spec.persistence.mode : PersistenceMode::kLog;
}

Result<LocalResources> read_local_resource(const std::string& file) {
  const bool piped = file == "-";
  const auto text = piped ? read_standard_input() : supervise::read_file(file);
  if (!text) return fail(printable(text.error().text));
  std::error_code error;
  // For "-" this is the working directory.
  auto cluster = local_resource_of(*text, std::filesystem::absolute(file, error).parent_path());
  if (cluster) return cluster;
  return fail(printable(fmt::format("{}: {}", piped ? kStandardInput : file, cluster.error().text)));
}

}  // namespace guccho::ops::app
