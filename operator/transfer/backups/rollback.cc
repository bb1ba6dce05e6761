// The note as JSON.
#include "operator/transfer/backups/rollback.h"

#include <nlohmann/json.hpp>

namespace guccho::transfer {

std::string print_rollback(const Rollback& rollback) {
  const nlohmann::ordered_json json = {{"cluster", rollback.cluster},
                                       {"nodes", rollback.nodes},
                                       {"keys", rollback.keys},
                                       {"keysGivenUp", rollback.keys_given_up}};
  return json.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace) + "\n";
}

std::optional<Rollback> parse_rollback(std::string_view text) {
  try {
    const nlohmann::json json = nlohmann::json::parse(text);
    if (!json.at("keys").is_number_unsigned() || !json.at("keysGivenUp").is_number_unsigned()) return std::nullopt;
    return Rollback{json.at("cluster"), json.at("nodes"), json.at("keys"), json.at("keysGivenUp")};
  } catch (const nlohmann::json::exception&) {
    return std::nullopt;
  }
}

}  // namespace guccho::transfer
