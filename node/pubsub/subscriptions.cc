// Counts the subscribers of each topic.
#include "node/pubsub/subscriptions.h"

#include <algorithm>
#include <utility>

#include "node/base/crc.h"
#include "node/base/glob.h"

namespace guccho::pubsub {

// The length is the start value, since leading zero bytes would not change a CRC that starts at 0.
std::string digest_of(std::string_view channel) {
  uint64_t crc = crc64(channel.size(), channel);
  std::string digest(sizeof crc, '\0');
  for (char& byte : digest) byte = static_cast<char>(std::exchange(crc, crc >> 8));
  return digest;
}

bool Subscriptions::change(const Topic& topic, int64_t by) {
  Counts& counts = by_kind_[std::to_underlying(topic.kind)];
  const auto found = counts.find(topic.name);
  const int64_t before = found != counts.end() ? found->second : 0;
  if (by == 0 || by < -before || by > UINT32_MAX - before) return false;
  // A peer keeps the text of a pattern three times.
  const size_t cost = kTopicCost + (topic.name.size() > sizeof(uint64_t) ? 3 * topic.name.size() : 0);
  if (before + by == 0) {
    counts.erase(found);
    cost_ -= cost;
    return true;
  }
  counts[topic.name] = static_cast<uint32_t>(before + by);
  if (before == 0) cost_ += cost;
  return true;
}

bool Subscriptions::has(const Topic& topic) const {
  return by_kind_[std::to_underlying(topic.kind)].contains(topic.name);
}

bool Subscriptions::matches(Topic::Kind kind, std::string_view channel) const {
  const auto fits = [channel](const auto& pattern) { return glob_match(pattern.first, channel); };
  return std::ranges::any_of(by_kind_[std::to_underlying(kind)], fits);
}

void Subscriptions::for_each(const std::function<void(const Topic&, int64_t count)>& visit) const {
  for (size_t kind = 0; kind < by_kind_.size(); ++kind) {
    for (const auto& [name, count] : by_kind_[kind]) visit({static_cast<Topic::Kind>(kind), name}, count);
  }
}

}  // namespace guccho::pubsub
