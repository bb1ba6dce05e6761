// The types of transfers.h from and to JSON that has passed the schema. Each function takes the whole spec or status.
#pragma once

#include <nlohmann/json.hpp>

#include "operator/model/transfers.h"

namespace guccho::ops {

TransfersSpec transfers_spec_of(const nlohmann::json& spec);
void write_transfers(const TransfersSpec& transfers, nlohmann::ordered_json& spec);

TransfersStatus transfers_status_of(const nlohmann::json& status);
void write_transfers(const TransfersStatus& transfers, nlohmann::ordered_json& status);

}  // namespace guccho::ops
