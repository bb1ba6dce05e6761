// YAML to JSON values, as kubectl converts them before the API server sees them.
#pragma once

#include <nlohmann/json.hpp>
#include <string>
#include <string_view>
#include <vector>

#include "node/base/result.h"

namespace guccho::ops {

// Where a value and its parts stand in the text.
struct Lines {
  std::string key;  // the field's name; "[0]" for the first entry of a list
  int line = 0;     // from 1
  std::vector<Lines> parts;

  const Lines* part(std::string_view wanted) const;
  // The line of the deepest part whose path `text` begins with: for "spec.config.port: is wrong" that of port.
  int line_of(std::string_view text) const;
};

struct YamlDocument {
  nlohmann::json value;
  Lines lines;
};

// The documents of a text in UTF-8 that are not empty: at most 3 MiB (what an API server takes) and 100,000 values in
// all, aliases counted as often as they are used. Plain yes, no, on and off are booleans (YAML 1.1). A key that is
// given twice is an error. The merge key `<<` adds the fields of other mappings.
Result<std::vector<YamlDocument>> documents_of_yaml(std::string_view text);

// Of exactly one document.
Result<nlohmann::json> json_of_yaml(std::string_view text);

}  // namespace guccho::ops
