// Equal values may have different bytes, so their digests decide unless their checksums agree.
#include "operator/transfer/merge/live_values.h"

#include <cstring>
#include <utility>

#include "node/base/clock.h"
#include "node/resp/writer.h"
#include "operator/transfer/keys/dump.h"

namespace guccho::transfer {
namespace {

// A pipeline holds a thousand replies, so a larger value is read alone and in pieces.
constexpr uint64_t kMaxPipelinedBytes = uint64_t{16} << 10;

auto request_of(std::string_view command) {
  return [command](const Payload& payload, const TakeBytes& out) {
    resp::Buffer request;
    resp::append_request(request, std::array<std::string_view, 2>{command, payload.key});
    return out(request.view());
  };
}

}  // namespace

LiveValues::LiveValues(const Payloads& payloads, KeyPipelines& pipelines)
    : payloads_(payloads),
      pipelines_(pipelines),
      digests_(all_slots(), wall_now(), [this](Database /*db*/, std::string_view /*key*/, KeyDigest digest) {
        digest_ = digest.content;
        return Status();
      }) {}

Result<bool> LiveValues::equals_last_digest(const Payload& payload) {
  const std::optional<uint64_t> live = std::exchange(digest_, std::nullopt);
  DumpInput input("the file", payload.key, -1, payload.facts.bytes, digests_);
  const Status read = payloads_.read(payload, [&input](std::string_view bytes) { return input.feed(bytes); });
  if (!read) return error_of(read);
  return std::exchange(digest_, std::nullopt) == live;
}

Result<bool> LiveValues::equals_dump(const Payload& payload, std::string_view dump) {
  uint64_t checksum = 0;
  if (dump.size() <= sizeof checksum) return false;
  std::memcpy(&checksum, dump.data() + dump.size() - sizeof checksum, sizeof checksum);
  if (checksum == payload.facts.checksum && dump.size() == payload.facts.bytes) return true;
  const Status read = DumpInput("the cluster", payload.key, -1, dump.size(), digests_).feed(dump);
  return read ? equals_last_digest(payload) : error_of(read);
}

Result<bool> LiveValues::equals_big_value(const Payload& payload) {
  const Status read = pipelines_.ask_owner(
      payload, [&](Connection& node) { return dump_key(node, payload.key, payload.key, digests_); });
  return read ? equals_last_digest(payload) : error_of(read);
}

Result<std::set<uint64_t>> LiveValues::find_equal(const std::vector<Payload>& batch,
                                                  const std::map<uint64_t, uint64_t>& live_bytes) {
  std::vector<Payload> small;
  std::vector<Payload> with_same_value;
  const auto note = [&with_same_value](const Payload& payload, const Result<bool>& is_same) {
    if (is_same == true) with_same_value.push_back(payload);
    return status_of(is_same);
  };
  Status status;
  for (const Payload& payload : batch) {
    const auto live = live_bytes.find(payload.facts.number);
    if (live == live_bytes.end()) continue;
    if (live->second <= kMaxPipelinedBytes) small.push_back(payload);
    if (live->second > kMaxPipelinedBytes && status) status = note(payload, equals_big_value(payload));
  }
  const auto take_dump = [&](const Payload& payload, const Result<std::string_view>& reply) {
    return note(payload, reply ? equals_dump(payload, resp::text_of(*reply)) : error_of(reply));
  };
  std::set<uint64_t> equal;
  const auto take_expiry = [&equal](const Payload& payload, const Result<std::string_view>& reply) {
    if (reply && resp::integer_of(*reply) == (payload.facts.expiry != 0 ? payload.facts.expiry : -1))
      equal.insert(payload.facts.number);
    return status_of(reply);
  };
  if (status)
    status = pipelines_.send(small, {.request = request_of("DUMP"), .reply = take_dump, .is_progress = false});
  if (status) {
    status = pipelines_.send(with_same_value,
                             {.request = request_of("PEXPIRETIME"), .reply = take_expiry, .is_progress = false});
  }
  if (!status) return error_of(status);
  return equal;
}

}  // namespace guccho::transfer
