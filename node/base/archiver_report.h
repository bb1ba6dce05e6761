// The state of one `guccho backup --follow`, which it reports to all nodes. The operator and other archivers read it.
#pragma once

#include <optional>
#include <string>

#include "node/base/time.h"

namespace guccho {

struct ArchiverReport {
  std::string id = {};     // of the process
  std::string chain = {};  // that it writes; empty: it stores nothing at present
  std::string series = {};
  std::string windows = {};      // of the series, as "FROM-TO FROM-TO" in milliseconds since 1970
  std::string store_error = {};  // empty: the store works
  bool is_buffering = false;     // its end would lose writes that the store has not taken
  std::optional<Millis> checkpoint_age = std::nullopt;  // when it reported; nullopt: it has stored none
  Millis silence{0};                                    // since the node got this report
};

}  // namespace guccho
