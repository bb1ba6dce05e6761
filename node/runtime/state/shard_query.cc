// Collects the workers' results, and makes the shard's reply.
#include "node/runtime/state/shard_query.h"

#include "node/commands/command.h"

namespace guccho::runtime {

uint16_t command_of(search::Topic topic, search::QueryKind kind) {
  const auto id_of = [](std::string_view name) { return commands::resolve({&name, 1})->id; };
  static const std::array by_topic = {id_of("FT.SEARCH"), id_of("FT.SEARCH"), id_of("FT.INFO"), id_of("FT.CREATE"),
                                      id_of("FT.TAGVALS")};
  static const std::array by_kind = {id_of("FT.SEARCH"), id_of("FT.AGGREGATE"), id_of("FT.HYBRID"), id_of("FT.HYBRID")};
  return kind != search::QueryKind::kSearch ? by_kind.at(std::to_underlying(kind))
                                            : by_topic.at(std::to_underlying(topic));
}

std::string ShardQuery::error_reply(std::string_view error) {
  resp::Buffer reply;
  resp::ReplyWriter(reply, resp::Version::kResp2).error(error);
  return std::string(reply.view());
}

bool ShardQuery::may_begin_scan() const {
  if (counted_memory(MemoryUse::kAnswer) <= memory_share(MemoryUse::kAnswer)) return true;
  const std::lock_guard lock(mutex_);
  return !partials_.empty();
}

bool ShardQuery::add(Result<std::string> partial, Times times) {
  const std::lock_guard lock(mutex_);
  times_ = {std::min(times_.first_scan, times.first_scan), std::max(times_.last_transaction, times.last_transaction)};
  if (partial) {
    results_.hold(results_.held() + partial->capacity());
    partials_.push_back(std::move(*partial));
  } else if (error_.empty()) {
    error_ = partial.error().text;
    abandon();
  }
  return --missing_ == 0;
}

// The reply is a copy of the results. They are freed before the connection copies it.
std::optional<std::string> ShardQuery::take_reply(Instant now) {
  if (!error_.empty()) return error_reply(error_);
  const Grant grant = results_.reserve(results_.held());
  if (grant == Grant::kWait) return std::nullopt;
  if (grant == Grant::kRefuse) return error_reply(indexer::kNoRoomForResult);
  const auto age = std::chrono::floor<Micros>(now - times_.last_transaction);
  return indexer::encode_answer(order_.slots, std::exchange(partials_, {}),
                                order_.tells_age ? std::optional(age) : std::nullopt);
}

void ShardQuery::hand_over_partials() {
  order_.take_partials(error_.empty() ? std::move(partials_) : std::vector<std::string>(), times_);
  results_.release();
}

}  // namespace guccho::runtime
