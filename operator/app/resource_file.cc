// Reads a resource from a file or from standard input.
#include "operator/app/resource_file.h"

#include <fmt/format.h>

#include <cstdio>
#include <filesystem>

#include "node/supervise/files.h"
#include "operator/app/terminal.h"
#include "operator/backend/local/admission.h"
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

Result<RedisCluster> local_resource_of(const std::string& text, const std::filesystem::path& directory) {
  auto cluster = parse_manifest(text);
  if (!cluster) return cluster;
  std::string& password_file = cluster->spec.auth.password_file;
  if (!password_file.empty()) password_file = (directory / password_file).lexically_normal().string();
  if (auto ok = local::admissible(cluster->spec); !ok) return std::unexpected(ok.error());
  return cluster;
}

}  // namespace

Result<RedisCluster> read_local_resource(const std::string& file) {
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
