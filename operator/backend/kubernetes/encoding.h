// Secrets hold their values in base64.
#pragma once

#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <string_view>

namespace guccho::ops::kubernetes {

std::string to_base64(std::string_view bytes);

// `stringData` as `data`, which is how the API server stores and shows it.
nlohmann::json as_stored(nlohmann::json secret);
// The value of a key; nothing when it is not there.
std::optional<std::string> value_in(const nlohmann::json& secret, const char* key);

}  // namespace guccho::ops::kubernetes
