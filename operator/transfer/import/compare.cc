// The digests of both sides go into files by the hash of the key. Then one file at a time is compared in memory.
#include "operator/transfer/import/compare.h"

#include <algorithm>
#include <array>
#include <cstring>
#include <map>
#include <unordered_map>

#include "node/base/clock.h"
#include "operator/transfer/import/digests.h"
#include "operator/transfer/keys/dump.h"
#include "operator/transfer/keys/sync.h"
#include "operator/transfer/store/spool.h"

namespace guccho::transfer {
namespace {

constexpr size_t kPartitions = 128;
constexpr size_t kMostReadAgain = 100'000;
constexpr size_t kMostExamples = 20;

using Sides = std::array<std::optional<KeyDigest>, 2>;  // the source, the target

struct Primary {
  size_t side = 0;
  Cluster* cluster = nullptr;
  ListedNode member;
};

// Empty: they are equal.
std::string_view difference_of(const Sides& sides) {
  constexpr int64_t kSlack = 1000;  // servers before Redis 7 tell only the time that is left
  const auto& [source, target] = sides;
  if (!source || !target) return source ? "missing" : target ? "extra" : "";
  if (source->content != target->content) return "value";
  return std::abs(source->expiry - target->expiry) > kSlack ? "expiry" : "";
}

// An alias has one word, and an index has more.
std::map<std::string, std::vector<std::string>> meanings_of(const search::Catalog& catalog) {
  std::map<std::string, std::vector<std::string>> meanings;
  for (const auto& [name, definition] : catalog.contents().indexes) meanings[name] = arguments_of(*definition);
  for (const auto& [alias, index] : catalog.contents().aliases) meanings[alias] = {index};
  return meanings;
}

// A source without a catalog may be Redis, whose indexes the user has created again at the target. The target's own
// indexes beside those of an import are no difference either.
std::vector<IndexDifference> compare_indexes(const search::Catalog& source, const search::Catalog& target) {
  std::vector<IndexDifference> differences;
  if (source.stamp().version == 0) return differences;
  auto at_target = meanings_of(target);
  for (const auto& [name, meaning] : meanings_of(source)) {
    const auto same = at_target.extract(name);
    if (!same || same.mapped() != meaning) differences.push_back({name, same ? "definition" : "missing"});
  }
  for (const auto& [name, meaning] : at_target) {
    if (!target.contents().kept_names.contains(name)) differences.push_back({name, "extra"});
  }
  return differences;
}

// Any thread adds.
class Partitions {
 public:
  Status add(size_t side, Database db, std::string_view key, KeyDigest digest) {
    constexpr size_t kBuffered = size_t{32} << 10;
    const Head head{digest, static_cast<uint32_t>(key.size()), db.value, static_cast<uint16_t>(side)};
    Partition& partition = partitions_.at(std::hash<std::string_view>()(key) % kPartitions);
    const std::lock_guard lock(partition.mutex);
    partition.buffer.append(reinterpret_cast<const char*>(&head), sizeof head).append(key);
    return partition.buffer.size() < kBuffered ? Status() : partition.file.append(std::exchange(partition.buffer, {}));
  }

  Status for_each_key(const std::function<void(Database, std::string_view, const Sides&)>& visit) {
    for (Partition& partition : partitions_) {
      Result<std::string> bytes = partition.file.part(0, partition.file.size());
      if (!bytes) return error_of(bytes);
      *bytes += partition.buffer;
      std::map<uint16_t, std::unordered_map<std::string_view, Sides>> keys;
      Head head;
      for (std::string_view rest = *bytes; !rest.empty(); rest.remove_prefix(sizeof head + head.key_size)) {
        std::memcpy(&head, rest.data(), sizeof head);
        keys[head.db][rest.substr(sizeof head, head.key_size)].at(head.side) = head.digest;
      }
      for (const auto& [db, of_database] : keys) {
        for (const auto& [key, sides] : of_database) visit(Database(db), key, sides);
      }
    }
    return {};
  }

 private:
  struct Head {
    KeyDigest digest;
    uint32_t key_size = 0;
    uint16_t db = 0;
    uint16_t side = 0;
  };
  struct Partition {
    std::mutex mutex;
    std::string buffer;
    Spool file;
  };
  std::array<Partition, kPartitions> partitions_;
};

Status read_primary(const Primary& primary, Digests& digests, Attempt& attempt) {
  Result<Connection> server = primary.cluster->connect(primary.member, attempt.stop(), Millis(60'000));
  const Result<uint64_t> keys = server ? count_keys(*server) : error_of(server);
  if (!keys) return error_of(keys);
  attempt.progress().expect_more(*keys);
  Status asked = greet_as_replica(*server, Wanted::kSnapshot);
  if (asked) asked = ask_for_sync(*server);
  const Result<SyncAnswer> answer = asked ? read_sync_answer(*server) : error_of(asked);
  if (!answer && is_sync_refusal(answer.error()))
    return scan_keys(*server, digests, [&](size_t count) { attempt.progress().add(count); });
  if (!answer) return error_of(answer);
  RdbInput input(server->name(), digests);
  const Status read = read_snapshot(*server, [&](std::string_view bytes) {
    const uint64_t before = digests.all_keys();
    const Status fed = input.feed(bytes);
    attempt.progress().add(digests.all_keys() - before);
    return attempt.give_up_unless(fed);
  });
  return read ? input.finish() : read;
}

Status read_again(Connection& server, const Difference& suspect, std::optional<KeyDigest>& digest) {
  Digests digests(all_slots(), wall_now(),
                  [&](Database, std::string_view, KeyDigest read) { return digest = read, Status(); });
  const bool selects = suspect.db != Database();
  Status status = selects ? status_of(server.call({"SELECT", std::to_string(suspect.db.value)})) : Status();
  if (status) status = dump_key(server, suspect.key, suspect.key, digests);
  return status && selects ? status_of(server.call({"SELECT", "0"})) : status;
}

Status drop_settled(const std::vector<Primary>& primaries, std::vector<Difference>& suspects, Attempt& attempt) {
  constexpr int kRounds = 5;
  std::vector<Connection> servers;
  for (const Primary& primary : primaries) {
    Result<Connection> server = primary.cluster->connect(primary.member, attempt.stop());
    if (!server) return error_of(server);
    servers.push_back(std::move(*server));
  }
  for (int round = 0; round < kRounds && !suspects.empty() && pause_for(attempt.stop(), Millis(100)); ++round) {
    for (Difference& suspect : suspects) {
      Sides sides;
      for (size_t i = 0; i < primaries.size(); ++i) {
        if (!primaries[i].member.slots.contains(key_slot(suspect.key))) continue;
        if (Status read = read_again(servers[i], suspect, sides.at(primaries[i].side)); !read) return read;
      }
      suspect.kind = difference_of(sides);
    }
    std::erase_if(suspects, [](const Difference& suspect) { return suspect.kind.empty(); });
  }
  return {};
}

Status compare_once(const std::array<Cluster*, 2>& clusters, Compared& out, Attempt& attempt) {
  std::vector<Primary> primaries;
  for (size_t side = 0; side < clusters.size(); ++side) {
    const Result<Topology> topology = clusters.at(side)->topology(attempt.stop());
    if (!topology) return error_of(topology);
    if (topology->owners().empty())
      return attempt.give_up(clusters.at(side)->address().str() + " knows no primary with slots");
    for (const ListedNode& owner : topology->owners()) {
      const auto is_same = [&](const Primary& other) {
        return other.member.id == owner.id && (!owner.id.empty() || other.member.address == owner.address);
      };
      if (std::ranges::any_of(primaries, is_same)) return attempt.give_up("the source is the target itself");
      primaries.push_back({side, clusters.at(side), owner});
    }
  }
  attempt.progress().begin("comparing", Progress::Unit::kKeys, 0);
  Partitions partitions;
  std::vector<std::set<uint64_t>> libraries(primaries.size());
  std::vector<search::CatalogPtr> catalogs(primaries.size());
  const UnixMillis now = wall_now();
  Status status = attempt.run_at_once(primaries.size(), [&](size_t i) {
    Digests digests(primaries[i].member.slots, now, std::bind_front(&Partitions::add, &partitions, primaries[i].side));
    Status read = read_primary(primaries[i], digests, attempt);
    libraries[i] = digests.libraries();
    catalogs[i] = digests.catalog();
    return read;
  });
  if (!status) return status;
  out = {};
  status = partitions.for_each_key([&](Database db, std::string_view key, const Sides& sides) {
    ++out.keys;
    const std::string_view kind = difference_of(sides);
    if (!kind.empty() && out.examples.size() == kMostReadAgain) ++out.different;
    if (!kind.empty() && out.examples.size() < kMostReadAgain) out.examples.push_back({db, std::string(key), kind});
  });
  if (status && out.different == 0) status = drop_settled(primaries, out.examples, attempt);
  if (!status && is_reply(status.error(), "NOPERM")) {
    attempt.progress().say("keys that differ are not read again, so writes under way count too: " +
                           status.error().text);
    std::erase_if(out.examples, [](const Difference& suspect) { return suspect.kind.empty(); });
    status = {};
  }
  out.different += out.examples.size();
  out.examples.resize(std::min(out.examples.size(), kMostExamples));
  std::array<std::set<uint64_t>, 2> of_side;
  std::array newest = {search::Catalog::empty(), search::Catalog::empty()};
  for (size_t i = 0; i < primaries.size(); ++i) {
    of_side.at(primaries[i].side).merge(libraries[i]);
    if (catalogs[i]->stamp() > newest.at(primaries[i].side)->stamp()) newest.at(primaries[i].side) = catalogs[i];
  }
  out.indexes = compare_indexes(*newest[0], *newest[1]);
  out.libraries_differ = of_side[0] != of_side[1];
  return status;
}

}  // namespace

Result<Compared> compare(Cluster& source, Cluster& target, const Run& run) {
  Compared out;
  const Status done = repeat(run, [&](Attempt& attempt) { return compare_once({&source, &target}, out, attempt); });
  if (!done) return error_of(done);
  return out;
}

}  // namespace guccho::transfer
