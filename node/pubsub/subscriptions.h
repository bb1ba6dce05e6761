// The subscriptions of one node, in the form in which other nodes keep them.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>

namespace guccho::pubsub {

// A channel travels as its digest, so its cost is fixed. Two channels with one digest cause only needless messages and
// a count that is too high.
std::string digest_of(std::string_view channel);

struct Topic {
  // A client of the router port that may get keyspace events has one of the last two kinds as well.
  enum class Kind : uint8_t { kChannel, kShardChannel, kPattern, kEventChannel, kEventPattern };
  Kind kind = Kind::kChannel;
  std::string name;  // a digest, or a pattern

  bool is_of_events() const { return kind >= Kind::kEventChannel; }
};

class Subscriptions {
 public:
  // The memory that a peer needs for one topic, besides the text of a pattern.
  static constexpr size_t kTopicCost = 200;

  // Returns false, and changes nothing, if the count of the topic's subscribers would leave its range.
  [[nodiscard]] bool change(const Topic& topic, int64_t by);
  bool has(const Topic& topic) const;
  // Whether a pattern of that kind fits the channel.
  bool matches(Topic::Kind kind, std::string_view channel) const;
  size_t cost() const { return cost_; }
  void for_each(const std::function<void(const Topic&, int64_t count)>& visit) const;

 private:
  // A hash table would stop the control thread while it grows.
  using Counts = std::map<std::string, uint32_t>;

  std::array<Counts, 5> by_kind_;
  size_t cost_ = 0;
};

}  // namespace guccho::pubsub
