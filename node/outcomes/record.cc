// Numbers take seven bits a byte, the low ones first.
#include "node/outcomes/record.h"

namespace guccho::outcomes {

void put_number(std::string& out, uint64_t number) {
  for (; number >= 0x80; number >>= 7) out.push_back(static_cast<char>(number | 0x80));
  out.push_back(static_cast<char>(number));
}

std::optional<uint64_t> take_number(std::string_view& bytes) {
  uint64_t number = 0;
  for (unsigned shift = 0; shift < 64 && !bytes.empty(); shift += 7) {
    const auto byte = static_cast<uint8_t>(bytes.front());
    bytes.remove_prefix(1);
    number |= uint64_t{byte & 0x7fU} << shift;
    if (byte < 0x80) return number;
  }
  return std::nullopt;
}

void Entries::add(Request request, std::optional<std::string_view> reply) {
  if (request.session != session_) {
    put_number(bytes_, kSession);
    put_number(bytes_, session_ = request.session);
  }
  const bool spelt_out = reply && reply->size() <= kLongestReply && *reply != kOkReply;
  put_number(bytes_, spelt_out ? kFirstLength + reply->size() : uint64_t{reply == kOkReply ? kOk : kNotKept});
  put_number(bytes_, request.number);
  if (spelt_out) bytes_ += *reply;
}

void Entries::clear() {
  bytes_.clear();
  if (bytes_.capacity() > kLongestReply) bytes_.shrink_to_fit();
  session_ = 0;
}

void print_batch(std::string& out, const BatchRecord& record) {
  out += kBatchPrefix;
  put_number(out, record.lineage);
  put_number(out, record.covered_bytes);
  out += record.entries;
}

std::optional<BatchRecord> parse_batch(std::string_view text) {
  if (!text.starts_with(kBatchPrefix)) return std::nullopt;
  text.remove_prefix(kBatchPrefix.size());
  const std::optional<uint64_t> lineage = take_number(text);
  const std::optional<uint64_t> covered = take_number(text);
  if (!lineage || !covered) return std::nullopt;
  return BatchRecord{.lineage = *lineage, .covered_bytes = *covered, .entries = text};
}

}  // namespace guccho::outcomes
