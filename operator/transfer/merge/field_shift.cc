// node/rdb/format.h describes both forms.
#include "operator/transfer/merge/field_shift.h"

#include <algorithm>

#include "node/rdb/input.h"
#include "node/rdb/writer.h"
#include "node/store/listpack.h"

namespace guccho::transfer {
namespace {

constexpr size_t kTimeBytes = 8;

std::string shifted_head(int64_t earliest, Millis shift) {
  std::string out;
  rdb::append_little_endian(out, static_cast<uint64_t>(shifted_expiry(earliest, shift)));
  return out;
}

}  // namespace

int64_t shifted_expiry(int64_t time, Millis shift, int64_t latest) {
  time = std::max<int64_t>(time, 0);
  return std::max<int64_t>(shift.count() > latest - time ? std::max(time, latest) : time + shift.count(), 1);
}

std::string FieldShift::feed(std::string_view bytes) {
  if (!is_listpack_ && held_.size() == kTimeBytes) return std::string(bytes);
  const size_t size = is_listpack_ ? bytes.size() : std::min(bytes.size(), kTimeBytes - held_.size());
  held_ += bytes.substr(0, size);
  if (is_listpack_ || held_.size() < kTimeBytes) return {};
  return shifted_head(static_cast<int64_t>(rdb::Input(held_).little_endian(kTimeBytes)), shift_)
      .append(bytes.substr(size));
}

// The reader has judged the listpack by now.
std::string FieldShift::finish() {
  if (!is_listpack_) return {};
  rdb::Input in(held_);
  const auto earliest = static_cast<int64_t>(in.little_endian(kTimeBytes));
  const std::string bytes = in.string();
  if (!store::Listpack::valid(bytes)) return {};
  const store::Listpack pack(bytes);
  std::string out = shifted_head(earliest, shift_);
  rdb::append_length(out, pack.count() / 3);
  store::IntText scratch;
  size_t at = pack.first();
  for (size_t left = pack.count() / 3; left > 0; --left) {
    const size_t value = pack.next(at);
    const size_t time = pack.next(value);
    const int64_t expiry = pack.get(time).integer.value_or(0);
    rdb::append_length(out, expiry == 0 ? 0 : static_cast<uint64_t>(std::max(expiry, earliest) - earliest) + 1);
    rdb::append_string(out, pack.get(at).text(scratch), false);
    rdb::append_string(out, pack.get(value).text(scratch), false);
    at = pack.next(time);
  }
  return out;
}

}  // namespace guccho::transfer
