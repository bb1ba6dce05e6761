// The node's directory of subscriptions.
#include "node/runtime/worker/core/pubsub.h"

#include <algorithm>
#include <numeric>

#include "node/base/glob.h"

namespace guccho::runtime {
namespace {

uint64_t add_receivers(const std::vector<uint32_t>& counts, std::vector<uint16_t>& workers) {
  uint64_t sum = 0;
  for (uint16_t w = 0; w < counts.size(); ++w) {
    if (counts[w] == 0) continue;
    sum += counts[w];
    workers.push_back(w);
  }
  return sum;
}

}  // namespace

void SubscriptionDirectory::change(bool sharded, uint16_t worker, std::string_view channel, int64_t by) {
  Space& s = space(sharded);
  Stripe& stripe = s.stripes[stripe_of(channel)];
  std::lock_guard lock(stripe.mutex);
  if (by < 0 && !stripe.channels.contains(channel)) return;
  std::vector<uint32_t>& counts = stripe.channels[channel];
  if (counts.empty()) {
    counts.resize(workers_);
    s.channels.fetch_add(1);
  }
  counts[worker] += static_cast<uint32_t>(by);
  if (std::ranges::any_of(counts, [](uint32_t n) { return n != 0; })) return;
  stripe.channels.erase(channel);
  s.channels.fetch_sub(1);
}

uint64_t SubscriptionDirectory::receivers(bool sharded, std::string_view channel,
                                          std::vector<uint16_t>& workers) const {
  const Space& s = space(sharded);
  if (s.channels.load() == 0) return 0;
  const Stripe& stripe = s.stripes[stripe_of(channel)];
  std::lock_guard lock(stripe.mutex);
  const std::vector<uint32_t>* counts = stripe.channels.find(channel);
  return counts == nullptr ? 0 : add_receivers(*counts, workers);
}

uint64_t SubscriptionDirectory::subscribers(bool sharded, std::string_view channel) const {
  std::vector<uint16_t> ignored;
  return receivers(sharded, channel, ignored);
}

// ---- patterns ----

void SubscriptionDirectory::change_pattern(uint16_t worker, std::string_view pattern, int64_t by) {
  std::lock_guard lock(patterns_mutex_);
  if (by < 0 && !patterns_.contains(pattern)) return;
  std::shared_ptr<const Pattern>& known = patterns_[pattern];
  auto changed = std::make_shared<Pattern>(known ? *known : Pattern{std::string(pattern), std::vector<uint32_t>(workers_)});
  changed->counts[worker] += static_cast<uint32_t>(by);
  known = changed;
  if (std::ranges::all_of(changed->counts, [](uint32_t n) { return n == 0; })) patterns_.erase(pattern);
  pattern_list_.reset();
  patterns_version_.fetch_add(1, std::memory_order_release);
}

std::pair<std::shared_ptr<const SubscriptionDirectory::Patterns>, uint64_t> SubscriptionDirectory::patterns() const {
  std::lock_guard lock(patterns_mutex_);
  if (!pattern_list_) {
    Patterns list;
    list.reserve(patterns_.size());
    patterns_.for_each([&](const std::string&, const auto& pattern) { list.push_back(pattern); });
    pattern_list_ = std::make_shared<const Patterns>(std::move(list));
  }
  return {pattern_list_, patterns_version_.load(std::memory_order_relaxed)};
}

uint64_t SubscriptionDirectory::matching(const Patterns& patterns, std::string_view channel,
                                         std::vector<uint16_t>& workers) {
  uint64_t sum = 0;
  for (const auto& p : patterns) {
    if (glob_match(p->text, channel)) sum += add_receivers(p->counts, workers);
  }
  return sum;
}

// ---- views ----

std::vector<std::string> SubscriptionDirectory::channels(bool sharded) const {
  std::vector<std::string> out;
  for (const Stripe& stripe : space(sharded).stripes) {
    std::lock_guard lock(stripe.mutex);
    stripe.channels.for_each([&](const std::string& channel, const auto&) { out.push_back(channel); });
  }
  return out;
}

metrics::PubsubPart SubscriptionDirectory::measure() const {
  std::lock_guard lock(patterns_mutex_);
  return {.channels = space(false).channels.load(),
          .patterns = patterns_.size(),
          .shard_channels = space(true).channels.load()};
}

}  // namespace guccho::runtime
