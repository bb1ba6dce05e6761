// Base64, by Abseil.
#include "operator/backend/kubernetes/encoding.h"

#include <absl/strings/escaping.h>

namespace guccho::ops::kubernetes {

std::string to_base64(std::string_view bytes) {
  return absl::Base64Escape({bytes.data(), bytes.size()});
}

nlohmann::json as_stored(nlohmann::json secret) {
  const auto found = secret.find("stringData");
  if (found == secret.end()) return secret;
  nlohmann::json data = nlohmann::json::object();
  for (const auto& [key, value] : found->items()) data[key] = to_base64(value.get_ref<const std::string&>());
  secret.erase("stringData");
  secret["data"] = std::move(data);
  return secret;
}

std::optional<std::string> value_in(const nlohmann::json& secret, const char* key) {
  const auto data = secret.find("data");
  if (data == secret.end() || !data->is_object()) return std::nullopt;
  const auto value = data->find(key);
  if (value == data->end() || !value->is_string()) return std::nullopt;
  std::string bytes;
  if (!absl::Base64Unescape(value->get_ref<const std::string&>(), &bytes)) return std::nullopt;
  return bytes;
}

}  // namespace guccho::ops::kubernetes
