// Base64, by OpenSSL.
#include "operator/backend/kubernetes/encoding.h"

#include <openssl/evp.h>

#include <algorithm>

namespace guccho::ops::kubernetes {

std::string to_base64(std::string_view bytes) {
  std::string out((bytes.size() + 2) / 3 * 4 + 1, '\0');
  const int size =
      EVP_EncodeBlock(reinterpret_cast<unsigned char*>(out.data()),
                      reinterpret_cast<const unsigned char*>(bytes.data()), static_cast<int>(bytes.size()));
  out.resize(static_cast<size_t>(size));
  return out;
}

std::optional<std::string> from_base64(std::string_view text) {
  std::string out(text.size() / 4 * 3 + 1, '\0');
  const int size = EVP_DecodeBlock(reinterpret_cast<unsigned char*>(out.data()),
                                   reinterpret_cast<const unsigned char*>(text.data()), static_cast<int>(text.size()));
  if (size < 0) return std::nullopt;
  // OpenSSL counts the bytes that the padding stands for.
  const auto padding =
      std::min<std::ptrdiff_t>(2, std::ranges::count(text.substr(text.size() - std::min<size_t>(2, text.size())), '='));
  out.resize(static_cast<size_t>(size) - static_cast<size_t>(padding));
  return out;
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
  return from_base64(value->get_ref<const std::string&>());
}

}  // namespace guccho::ops::kubernetes
