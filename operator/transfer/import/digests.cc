// A chain of checksums where order counts, and a sum where it does not.
#include "operator/transfer/import/digests.h"

#include <fmt/format.h>

#include "node/base/crc.h"
#include "node/base/random.h"

namespace guccho::transfer {
namespace {

uint64_t chained(uint64_t digest, std::string_view word) {
  return Rng(crc64(digest, word) + word.size()).next();
}

}  // namespace

Status Digests::function(std::string_view code) {
  libraries_.insert(chained(0, code));
  return {};
}

void Digests::element(std::span<const std::string_view> words, int64_t expiry) {
  if (expiry != 0 && UnixMillis(Millis(expiry)) <= now_) return;
  has_elements_ = true;
  if (type_ == KeyType::kString) {
    content_ = crc64(content_, words[0]);  // whatever its parts
    return;
  }
  const bool is_ordered = type_ == KeyType::kList || type_ == KeyType::kStream;
  auto digest = is_ordered ? content_ : static_cast<uint64_t>(expiry);
  for (const std::string_view word : words) digest = chained(digest, word);
  content_ = is_ordered ? digest : content_ + digest;
}

void Digests::add_groups() {
  content_ = chained(content_, text_of(stream_.last_id));
  for (const store::StreamImage::Group& group : stream_.groups) {
    const uint64_t of_group = chained(chained(0, group.name), text_of(group.last_id));
    content_ += of_group;
    for (const store::StreamImage::Consumer& consumer : group.consumers) {
      // A primary does not replicate every consumer that only asked.
      for (const store::StreamId& id : consumer.pending)
        content_ += chained(chained(of_group, consumer.name), text_of(id));
    }
  }
  has_elements_ = true;
  stream_ = {};
}

Status Digests::take(Slot /*slot*/, rdb::Record&& record) {
  if (record.first) {
    type_ = type_of(record.value);
    content_ = static_cast<uint64_t>(type_) + 1;
    has_elements_ = false;
  }
  for_each_element(record.value, *this);
  if (auto* part = std::get_if<store::StreamImage>(&record.value)) add_numbers_and_groups(stream_, std::move(*part));
  if (!record.last) return {};
  if (type_ == KeyType::kStream) add_groups();
  if (!has_elements_ || (record.expiry && *record.expiry <= now_)) return {};
  return take_(database(), record.key, {content_, record.expiry.value_or(UnixMillis()).time_since_epoch().count()});
}

}  // namespace guccho::transfer
