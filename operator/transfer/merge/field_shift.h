// Moves the expiry times in the RDB form of a hash, in the two forms that a node of ours writes. Pure.
#pragma once

#include <string>
#include <string_view>

#include "node/base/time.h"

namespace guccho::transfer {

// At least 1, and at most `latest` unless it was later before.
int64_t shifted_expiry(int64_t time, Millis shift, int64_t latest = INT64_MAX);

// The value leaves in the form with one earliest expiry, from which each field has its distance.
class FieldShift {
 public:
  static constexpr uint8_t kNewType = 24;

  static bool takes(uint8_t type) { return type == kNewType || type == kListpackType; }
  FieldShift(uint8_t type, Millis shift) : is_listpack_(type == kListpackType), shift_(shift) {}

  // Both return the next bytes of the new value.
  std::string feed(std::string_view bytes);
  std::string finish();

 private:
  static constexpr uint8_t kListpackType = 25;

  const bool is_listpack_;
  const Millis shift_;
  std::string held_;  // the earliest expiry, or a whole listpack
};

}  // namespace guccho::transfer
