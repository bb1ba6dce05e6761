// The folders below the store are those of Kubernetes, so one bucket can serve both.
#include "operator/app/local_archive.h"

#include <fmt/format.h>

#include <filesystem>

#include "node/supervise/files.h"
#include "operator/backend/kubernetes/json_path.h"

namespace guccho::ops::app {
namespace {

using kubernetes::member_at;
using kubernetes::string_at;

constexpr const char* kStoreFile = "/store.json";

Status check_local_store(const nlohmann::json& spec) {
  if (spec.contains("serviceAccountName")) return fail("spec.serviceAccountName: it needs Kubernetes");
  if (member_at(spec, {"s3"}).contains("secretName"))
    return fail("spec.s3.secretName: there are no Secrets here, set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY");
  if (member_at(spec, {"s3"}).contains("caSecretName"))
    return fail("spec.s3.caSecretName: there are no Secrets here, add the CA to those of the system");
  return {};
}

}  // namespace

Result<std::vector<std::string>> local_store_flags(const std::string& spec, const ObjectKey& cluster,
                                                   const std::string& directory) {
  const nlohmann::json store = nlohmann::json::parse(spec);
  if (const Status fits = check_local_store(store); !fits) return std::unexpected(fits.error());
  std::vector<std::string> out;
  const auto flag = [&](std::string_view name, const std::string& value) {
    if (!value.empty()) out.push_back(fmt::format("--{}={}", name, value));
  };
  const auto s3 = [&](const char* key) { return string_at(store, {"s3", key}); };
  const std::filesystem::path folder = std::filesystem::path(directory) / string_at(store, {"volume", "claimName"});
  flag("to", store.contains("s3") ? fmt::format("s3://{}/{}/{}", s3("bucket"), s3("prefix"), cluster.str())
                                  : (folder / cluster.str()).lexically_normal().string());
  flag("s3-endpoint", s3("endpoint"));
  flag("s3-region", s3("region"));
  if (!s3("addressing").empty()) flag("s3-addressing", s3("addressing") == "Path" ? "path" : "virtual-host");
  flag("s3-sse", s3("serverSideEncryption"));
  flag("s3-sse-kms-key", s3("kmsKeyID"));
  if (string_at(store, {"compression"}) == "Zstd") out.emplace_back("--compress");
  for (const nlohmann::json& recipient : member_at(store, {"encryption", "recipients"})) flag("encrypt-to", recipient);
  return out;
}

Status write_store_flags(const local::StateDir& state, const std::vector<std::string>& flags) {
  if (flags.empty()) return {};
  try {
    return supervise::write_atomically(state.path() + kStoreFile, nlohmann::json(flags).dump());
  } catch (const nlohmann::json::exception&) {
    return fail("the path of the store is not in UTF-8");
  }
}

Result<std::vector<std::string>> read_store_flags(const local::StateDir& state) {
  const Result<std::string> text = supervise::read_file(state.path() + kStoreFile);
  if (!text) return std::unexpected(text.error());
  try {
    return nlohmann::json::parse(*text).get<std::vector<std::string>>();
  } catch (const nlohmann::json::exception&) {
    return fail(state.path() + kStoreFile + " is damaged. `guccho up -f FILE` writes it anew");
  }
}

}  // namespace guccho::ops::app
