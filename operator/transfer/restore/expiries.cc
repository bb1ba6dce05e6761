// SCAN may return a key twice. So all times are read into a temporary file before the first one is changed.
#include "operator/transfer/restore/expiries.h"

#include "node/base/clock.h"
#include "node/resp/writer.h"
#include "node/store/stored_type.h"
#include "operator/transfer/merge/field_shift.h"
#include "operator/transfer/restore/aof_commands.h"

namespace guccho::transfer {
namespace {

using Names = std::vector<std::string>;

constexpr std::string_view kScanCount = "1000";

struct TimedDatabase {
  Database db;
  bool has_timed_keys = false;
  bool has_timed_fields = false;
};

// One shard. It holds each time as the words DATABASE KEY TIME, and FIELD for that of a field.
class ExpiryPass {
 public:
  ExpiryPass(const Cluster& cluster, const Shard& shard, Attempt& attempt)
      : feed_(cluster, {shard}, attempt), attempt_(attempt) {}

  // Counts the keys that had expired by `time`; nullopt: by now.
  Result<uint64_t> read(std::optional<UnixMillis> time) {
    keeps_times_ = time.has_value();
    deadline_ = (time ? *time : node_time()).time_since_epoch().count();
    for (const TimedDatabase& each : timed_databases()) {
      db_ = each.db;
      if (each.has_timed_keys) scan({"SCAN"}, {}, [this](const Names& keys) { read_keys(keys); });
      if (!each.has_timed_fields || !keeps_times_) continue;
      scan({"SCAN"}, {"TYPE", "hash"}, [this](const Names& keys) {
        for (const std::string& key : keys)
          scan({"HSCAN", key}, {"NOVALUES"}, [&](const Names& fields) { read_fields(key, fields); });
      });
    }
    return feed_.status() ? Result<uint64_t>(expired_) : error_of(feed_.status());
  }

  Status shift_from(UnixMillis checkpoint) {
    const Millis shift = node_time() - checkpoint;
    const Run run{attempt_.stop(), attempt_.progress()};
    attempt_.progress().expect_more(times_.size());
    const Status read =
        status_of(read_aof_commands("the expiry times", times_, times_.size(), run, [&](Arguments words) {
          const bool is_of_field = words.size() > 3;
          const std::string time = std::to_string(
              shifted_expiry(number_in(words[2]), shift, is_of_field ? store::kMaxFieldExpiry : INT64_MAX));
          const Database db(static_cast<uint16_t>(number_in(words[0])));
          if (is_of_field) {
            feed_.add(Slot(), db, {"HPEXPIREAT", words[1], time, "FIELDS", "1", words[3]});
          } else {
            feed_.add(Slot(), db, {"PEXPIREAT", words[1], time});
          }
          return feed_.status();
        }));
    return read ? feed_.settle() : read;
  }

 private:
  // The node's clock decides when its keys expire.
  UnixMillis node_time() {
    Connection* node = feed_.direct(Slot(), db_);
    const Result<std::string_view> reply = node != nullptr ? node->call({"TIME"}) : fail("");
    if (!reply) return wall_now();
    resp::Elements parts(*reply);
    const std::chrono::seconds seconds(number_in(resp::text_of(parts.next())));
    return UnixMillis(seconds + Millis(number_in(resp::text_of(parts.next())) / 1000));
  }

  std::vector<TimedDatabase> timed_databases() {
    std::vector<TimedDatabase> out;
    for (const std::string& line : words_in(feed_.call(Slot(), db_, {"INFO", "keyspace"}), '\n')) {
      const auto has = [&](std::string_view field) {
        return line.contains(field) && number_in(line.substr(line.find(field) + field.size())) != 0;
      };
      if (line.starts_with("db"))
        out.push_back(
            {Database(static_cast<uint16_t>(number_in(line.substr(2)))), has(",expires="), has(",subexpiry=")});
    }
    return out;
  }

  void scan(Words before_cursor, Words options, const std::function<void(const Names&)>& take) {
    std::string cursor = "0";
    do {
      std::vector<std::string_view> request = before_cursor;
      request.insert(request.end(), {cursor, "COUNT", kScanCount});
      request.insert(request.end(), options);
      const std::string reply = feed_.call(Slot(), db_, request);
      if (!feed_.status()) return;
      resp::Elements parts(reply);
      cursor = resp::text_of(parts.next());
      Names names;
      for (resp::Elements each(parts.next()); each.left() > 0;) names.emplace_back(resp::text_of(each.next()));
      if (!names.empty()) take(names);
    } while (cursor != "0");
  }

  void read_keys(const Names& keys) {
    Connection* node = feed_.direct(Slot(), db_);
    if (node == nullptr) return;
    resp::Buffer requests;
    for (const std::string& key : keys) resp::append_request(requests, Words{"PEXPIRETIME", key});
    feed_.fail_with(node->write(requests.view()));
    resp::Buffer times;
    for (const std::string& key : keys) {
      const Result<std::string_view> reply = feed_.status() ? node->reply() : error_of(feed_.status());
      if (!reply) return feed_.fail_with(status_of(reply));
      const int64_t time = resp::integer_of(*reply);
      if (time < 0) continue;
      expired_ += time < deadline_ ? 1 : 0;
      if (keeps_times_) resp::append_request(times, Words{std::to_string(db_.value), key, std::to_string(time)});
    }
    keep(times);
  }

  void read_fields(const std::string& key, const Names& fields) {
    const std::string count = std::to_string(fields.size());
    std::vector<std::string_view> request = {"HPEXPIRETIME", key, "FIELDS", count};
    request.insert(request.end(), fields.begin(), fields.end());
    const std::string reply = feed_.call(Slot(), db_, request);
    if (!feed_.status()) return;
    resp::Elements each(reply);
    resp::Buffer times;
    for (const std::string& field : fields) {
      const int64_t time = resp::integer_of(each.next());
      if (time >= 0) resp::append_request(times, Words{std::to_string(db_.value), key, std::to_string(time), field});
    }
    keep(times);
  }

  void keep(const resp::Buffer& times) {
    if (!times.empty()) feed_.fail_with(attempt_.give_up_unless(times_.append(times.view())));
  }

  Feed feed_;  // it has one shard, so any slot leads there
  Attempt& attempt_;
  Database db_;
  bool keeps_times_ = false;
  int64_t deadline_ = 0;
  uint64_t expired_ = 0;
  Spool times_;
};

Result<uint64_t> pass_over(const Cluster& cluster, const std::vector<Shard>& shards,
                           std::optional<UnixMillis> checkpoint, Attempt& attempt) {
  std::atomic<uint64_t> expired{0};
  const Status passed = attempt.run_at_once(shards.size(), [&](size_t i) -> Status {
    ExpiryPass pass(cluster, shards[i], attempt);
    const Result<uint64_t> count = pass.read(checkpoint);
    expired += count.value_or(0);
    return count && checkpoint ? pass.shift_from(*checkpoint) : status_of(count);
  });
  return passed ? Result<uint64_t>(expired) : error_of(passed);
}

}  // namespace

Result<uint64_t> count_expired(const Cluster& cluster, const std::vector<Shard>& shards, Attempt& attempt) {
  return pass_over(cluster, shards, std::nullopt, attempt);
}

Result<uint64_t> shift_expiries(const Cluster& cluster, const std::vector<Shard>& shards, UnixMillis checkpoint,
                                Attempt& attempt) {
  attempt.progress().begin("shifting expiry times", Progress::Unit::kBytes, 0);
  return pass_over(cluster, shards, checkpoint, attempt);
}

Status try_expiry_commands(Feed& feed) {
  for (const Words request :
       {Words{"INFO", "keyspace"}, Words{"SCAN", "0"}, Words{"PEXPIRETIME", ""}, Words{"HSCAN", "", "0"},
        Words{"HPEXPIRETIME", "", "FIELDS", "1", ""}, Words{"HPEXPIREAT", "", "1", "FIELDS", "1", ""}})
    feed.add_to_all(request);
  return {};
}

}  // namespace guccho::transfer
