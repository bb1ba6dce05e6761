// Random transactions under an undo journal. A twin without a journal runs only those that commit, and both must
// always hold the same data. GUCCHO_UNDO_SEEDS sets the number of seeds.
#include <fmt/format.h>

#include <cstdlib>
#include <map>
#include <set>

#include "node/base/words.h"
#include "node/rdb/dump.h"
#include "node/rdb/snapshot_writer.h"
#include "node/store/journal.h"
#include "node/types/definition.h"
#include "node/types/hash/hash_value.h"
#include "node/types/list/list_value.h"
#include "node/types/series/codec.h"
#include "node/types/series/series.h"
#include "node/types/set/set_value.h"
#include "node/types/stream/stream_value.h"
#include "node/types/string/string_value.h"
#include "node/types/zset/zset_value.h"
#include "tests/unit/commands/harness.h"
#include "tests/unit/commands/random_writes.h"
#include "tests/unit/rdb/support.h"
#include "tests/unit/sampling.h"

namespace guccho::commands::testing::undo {
namespace {

using store::Entry;
using store::hash_bytes;
using store::Journal;
using store::Keyspace;

// It describes each key and each counter.
using Contents = std::map<std::string, std::string>;

std::vector<Slot> used_slots(const Keyspace& keyspace) {
  std::vector<Slot> slots = {key_slot("a"), key_slot("b"), key_slot("c")};
  std::erase_if(slots, [&](Slot slot) { return !keyspace.owns(slot); });
  return slots;
}

uint64_t digest_of_dump(const Entry& entry) {
  const std::unique_ptr<types::Digest> digest = types::definition_of(entry.type()).digest({});
  digest->add(*rdb::restore(rdb::dump(entry, false)).value().image());
  return digest->result().value();
}

// The result does not depend on the encoding, which an undo need not restore.
uint64_t checksum(const Entry& entry) {
  uint64_t sum = 0;
  const auto add = [&sum](std::string_view text, uint64_t with) { sum += Rng(hash_bytes(text) + 31 * with).next(); };
  store::IntText scratch;
  switch (entry.type()) {
    case store::Type::kString:
      return hash_bytes(store::string_bytes(entry, scratch));
    case store::Type::kList: {
      const store::ListView list(entry);
      for (auto at = list.at(0); !at.at_end(); at.next()) add(at.element().text(scratch), sum);
      return sum + list.size();
    }
    case store::Type::kSet:
      store::SetView(&entry).for_each([&](std::string_view member) { add(member, 0); });
      return sum;
    case store::Type::kZset:
      for (auto at = store::ZsetView(&entry).at(0); at.valid(); at.next())
        add(at.member(), sum + std::hash<double>()(at.score()));
      return sum;
    case store::Type::kHash:
      store::for_each_timed_field(entry, [&](std::string_view field, std::string_view value, int64_t expiry) {
        add(field, hash_bytes(value) + static_cast<uint64_t>(expiry));
      });
      return sum;
    case store::Type::kSeries:  // its digest leaves the rules out
      return digest_of_dump(entry) + hash_bytes(series::make_payload("", series::series_of(entry).head(), {}));
    case store::Type::kBloom:
    case store::Type::kSuggestions:
    case store::Type::kCuckoo:
    case store::Type::kCountMin:
    case store::Type::kTopK:
      return digest_of_dump(entry);
    default:
      return hash_bytes(rdb::dump(entry, false));
  }
}

std::string active_times(const store::Stream& stream) {
  std::string times;
  for (const store::StreamGroup* group : stream.groups()) {
    for (const store::StreamConsumer* consumer : group->consumers())
      times += fmt::format(" {}", consumer->active.time_since_epoch().count());
  }
  return times;
}

// RDB does not hold the time at which a consumer was last active.
enum class Detail : bool { kOfRdb, kAll };

Contents contents_of(Keyspace& keyspace, Detail detail) {
  Contents contents;
  contents["total"] = fmt::format("{} {} {}", keyspace.keys(), keyspace.keys_with_expiry(), keyspace.timed_hashes());
  for (const Slot slot : used_slots(keyspace)) {
    const std::string counts = fmt::format("{} {} {}", keyspace.slot_keys(slot), keyspace.slot_expires(slot),
                                           keyspace.slot_timed_hashes(slot));
    if (counts != "0 0 0") contents[fmt::format("slot {}", slot.value)] = counts;
    keyspace.for_each_in_slot(slot, [&](const Entry& entry) {
      std::string& text = contents[std::string(entry.key())];
      text += fmt::format("{} {:x} until {}", store::type_name(entry.type()), checksum(entry),
                          entry.has_expiry() ? entry.expiry_millis() : -1);
      if (detail == Detail::kAll && entry.type() == store::Type::kStream) text += active_times(store::stream_of(entry));
    });
  }
  return contents;
}

std::string differences(const Contents& found, Contents expected) {
  std::string text;
  for (const auto& [name, value] : found) {
    if (expected[name] != value) text += fmt::format("{} is '{}', not '{}'. ", name, value, expected[name]);
    expected.erase(name);
  }
  for (const auto& [name, value] : expected) text += name + " is missing. ";
  return text;
}

// Unlike Node, it has two databases and lets a command name keys of several slots.
struct TwoDatabases : FakeHost {
  TwoDatabases() {
    all = {&even, &odd, &second_even, &second_odd};
    for (Keyspace* keyspace : all) keyspace->allow_journals();
    script_cache = &effects.script_cache;
    settings.databases = 2;
  }
  Keyspace& keyspace_of(Slot slot, Database db) override { return *all[db.value * 2 + slot.value % 2]; }

  // Returns the command's record if the request changed something.
  const CommandSpec* run(const Words& words, Database db = {}, UnixMillis now = UnixMillis(Millis(1))) {
    const std::vector<std::string_view> args(words.begin(), words.end());
    const CommandSpec* spec = resolve(args);
    std::vector<KeyPosition> keys;
    if (!arity_error(spec, args).empty() || !find_keys(*spec, args, keys)) {
      ADD_FAILURE() << "The request is malformed: " << joined(args);
      return nullptr;
    }
    const Slot slot = key_slot(args[keys.at(0).index]);
    const Caller caller{.db = db, .reach = Reach::kAll, .any_keys = true, .in_exec = true, .may_block = false};
    resp::Buffer buffer;
    resp::ReplyWriter reply(buffer, caller.resp);
    const Host host = parts();
    Context context(args, *spec, reply, keyspace_of(slot, db), slot, now, settings, caller, nullptr, host, effects,
                    true);
    effects.replicated.clear();
    effects.events.clear();
    try {
      spec->handler(context);
    } catch (const Journal::Full&) {
      EXPECT_EQ(&reply.buffer(), &buffer) << "The caller cannot write its error after " << spec->full_name;
      throw;
    }
    return context.dirty() ? spec : nullptr;
  }

  Keyspace second_even{0, 2};
  Keyspace second_odd{1, 2};
  Recorder effects;
  config::Config settings;
};

bool always_room(size_t /*bytes*/, size_t /*more*/) {
  return true;
}
bool never_room(size_t /*bytes*/, size_t /*more*/) {
  return false;
}

// The meter stops a write between any two changes, also where the journal needs no step.
uint64_t changes_before_stop = 0;
void count_down_to_stop() {
  if (changes_before_stop-- == 0) throw Journal::Full();
  Journal::active()->stop_before_next_change(count_down_to_stop);
}

// A snapshot of one keyspace, and what it must deliver.
class CheckedSnapshot {
 public:
  explicit CheckedSnapshot(Keyspace& keyspace) : keyspace_(keyspace), cut_(contents_of(keyspace, Detail::kOfRdb)) {
    SlotSet slots;
    for (const Slot slot : used_slots(keyspace)) slots.insert(slot);
    keyspace.begin_snapshot(slots, writer_);
  }

  void finish() {
    while (keyspace_.snapshot_step(size_t{1} << 20)) {
    }
    std::string bytes = "REDIS0012";
    for (const std::string& chunk : writer_.take_records()) bytes += chunk;
    bytes += rdb::kEnd;
    rdb::Loader loader;
    const Result<size_t> read = rdb::Reader(loader).feed(bytes);
    ASSERT_TRUE(read) << read.error().text;
    EXPECT_EQ(differences(contents_of(loader.keyspace, Detail::kOfRdb), cut_), "") << "The snapshot is wrong.";
  }

 private:
  Keyspace& keyspace_;
  const Contents cut_;
  rdb::SnapshotWriter writer_{{.compress = false}};
};

// What the seeds have exercised.
struct Coverage {
  std::set<const CommandSpec*> undone;
  size_t refusals = 0;
  size_t given_up = 0;
  size_t defragmented = 0;
};

class Trial {
 public:
  Trial(uint64_t seed, Coverage& coverage) : rng_(seed), coverage_(coverage) {
    ballast_.allow_journals();
    ballast_.set_string(ballast_key_, std::string(Journal::kLongestWholeString + 1, 'b'));
    if (seed % 4 == 0) return;
    // Low limits make values change their encoding often.
    const store::PackedLimits limits{.hash_max_listpack_entries = 6,
                                     .zset_max_listpack_entries = 6,
                                     .set_max_intset_entries = 8,
                                     .set_max_listpack_entries = 6,
                                     .list_max_listpack_size = 6,
                                     .stream_node_max_entries = 4};
    for (size_t i = 0; i < node_.all.size(); ++i)
      node_.all[i]->packed_limits() = twin_.all[i]->packed_limits() = limits;
  }

  void run_round() {
    history_.clear();
    writes_.choose_family();
    db_ = Database(one_in(4) ? 1 : 0);
    fill_key();
    fill_key();
    for (int i = 0; i < 6 && !::testing::Test::HasFailure(); ++i) {
      if (one_in(5)) begin_snapshot();
      run_transaction();
      if (one_in(2)) finish_snapshot();
      if (one_in(10)) expire();
      compare();
    }
    ASSERT_FALSE(::testing::Test::HasFailure()) << history_;
  }

  void expect_no_leak() {
    finish_snapshot();
    for (Keyspace* keyspace : node_.all) {
      while (const Entry* entry = keyspace->random_entry()) {
        const std::string key(entry->key());
        keyspace->erase({key_slot(key), key});
      }
      expect_bytes_add_up(*keyspace);
      for (const Slot slot : used_slots(*keyspace)) EXPECT_EQ(keyspace->slot_bytes(slot), 0U);
      coverage_.defragmented += keyspace->defragmented().hits;
    }
  }

 private:
  bool one_in(uint64_t cases) { return rng_.below(cases) == 0; }
  Keyspace& some_keyspace() { return node_.keyspace_of(key_slot(writes_.key()), db_); }

  void fill_key() {
    for (const Words& request : writes_.fill()) {
      node_.run(request, db_, now_);
      twin_.run(request, db_, now_);
    }
  }

  // A journal first asks for room at 256 KiB. This claims all of that but `room`.
  void leave_room(Journal& journal, size_t room) {
    const Journal::Scope scope(&journal);
    ballast_.before_change(ballast_key_);
    Journal::of_elements((size_t{256} << 10) - journal.bytes() - 100 - room);
  }

  void run_transaction() {
    const bool commits = one_in(4);
    const bool is_tight = one_in(3);
    Journal journal(commits ? Journal::WhenFull::kGiveUp : Journal::WhenFull::kThrow,
                    is_tight ? never_room : always_room);
    if (is_tight) leave_room(journal, rng_.below(one_in(2) ? 800 : 4000));
    changes_before_stop = rng_.below(one_in(2) ? 8 : 40);
    if (!commits && !is_tight && one_in(3)) journal.stop_before_next_change(count_down_to_stop);
    const size_t bytes_before = bytes_of_keys();
    try {
      for (uint64_t left = 1 + rng_.below(one_in(2) ? 5 : 30); left > 0; --left) {
        run_request(journal, commits);
        run_upkeep();
      }
    } catch (const Journal::Full&) {
      history_ += "The journal is full.\n";
      ++coverage_.refusals;
    }
    if (journal.has_given_up()) ++coverage_.given_up;
    history_ += commits ? "Commit.\n" : "Undo.\n";
    commits ? journal.commit() : journal.undo();
    EXPECT_EQ(journal.bytes(), 0U);
    // A table may keep a larger size, and a block may stay split.
    EXPECT_TRUE(commits || bytes_of_keys() <= bytes_before + (size_t{16} << 10))
        << "The undo has kept " << bytes_of_keys() - bytes_before << " bytes.";
  }

  size_t bytes_of_keys() const {
    size_t bytes = 0;
    for (const Keyspace* keyspace : node_.all) {
      for (const Slot slot : used_slots(*keyspace)) bytes += keyspace->slot_bytes(slot);
    }
    return bytes;
  }

  void run_request(Journal& journal, bool commits) {
    const Database db = one_in(15) ? Database(db_.value == 0 ? 1 : 0) : db_;
    Words request = writes_.request();
    history_ += fmt::format("db {}:", db.value);
    for (std::string& word : request) {
      history_ += " " + word.substr(0, 20);
      if (word == RandomWrites::kPayload) word = some_payload();
    }
    history_ += '\n';
    const CommandSpec* changed = nullptr;
    {
      const Journal::Scope scope(&journal);
      changed = node_.run(request, db, now_);
    }
    if (!commits) {
      coverage_.undone.insert(changed);
    } else if (request[0] != "SPOP") {
      twin_.run(request, db, now_);
    } else {
      // The twin must lose the same random members.
      for (const std::string& line : node_.effects.replicated) {
        Words replicated;
        ASSERT_TRUE(split_words(line, replicated));
        twin_.run(replicated, db, now_);
      }
    }
  }

  std::string some_payload() {
    const std::string key = writes_.key();
    const Entry* entry = node_.keyspace_of(key_slot(key), db_).find({key_slot(key), key});
    return entry != nullptr ? rdb::dump(*entry, false) : "damaged";
  }

  // A worker may do all of this between two commands of a transaction.
  void run_upkeep() {
    now_ += Millis(rng_.below(3));
    Keyspace& keyspace = some_keyspace();
    if (one_in(100)) begin_snapshot();
    if (one_in(2)) keyspace.snapshot_step(1 + rng_.below(one_in(3) ? 30000 : 1000));
    keyspace.free_step(rng_.below(2000));
    if (one_in(30)) {
      keyspace.begin_defragment(true);
      keyspace.defragment_step(SIZE_MAX, SIZE_MAX);
    }
  }

  void begin_snapshot() {
    if (snapshot_) return;
    history_ += "A snapshot begins.\n";
    snapshot_.emplace(some_keyspace());
  }

  void finish_snapshot() {
    if (snapshot_) snapshot_->finish();
    snapshot_.reset();
  }

  // The cycle finds a restored key or field only if the undo has also restored the bounds of expiry.
  void expire() {
    for (const TwoDatabases* each : {&node_, &twin_}) {
      for (Keyspace* keyspace : each->all) keyspace->expire_cycle(now_, SIZE_MAX, [](Slot, const Entry&) {});
    }
  }

  static void expect_bytes_add_up(Keyspace& keyspace) {
    while (keyspace.free_step(SIZE_MAX)) {
    }
    size_t bytes = keyspace.bytes_kept_for_snapshot();
    for (const Slot slot : used_slots(keyspace)) bytes += keyspace.slot_bytes(slot);
    EXPECT_EQ(bytes, keyspace.used_bytes());
  }

  void compare() {
    for (size_t i = 0; i < node_.all.size(); ++i) {
      EXPECT_EQ(differences(contents_of(*node_.all[i], Detail::kAll), contents_of(*twin_.all[i], Detail::kAll)), "")
          << "in database " << i / 2;
      expect_bytes_add_up(*node_.all[i]);
    }
  }

  Rng rng_;
  Coverage& coverage_;
  UnixMillis now_{Millis(1'700'000'000'000)};
  RandomWrites writes_{rng_, now_};
  std::optional<CheckedSnapshot> snapshot_;
  TwoDatabases node_;
  TwoDatabases twin_;
  Keyspace ballast_{0, 1};
  const store::KeyRef ballast_key_{Slot(0), "ballast"};
  Database db_;
  std::string history_;
};

void expect_all_writes_undone(const Coverage& coverage) {
  // Scripts write only through other commands. MIGRATE writes to another server, where no journal reaches.
  const std::set<std::string_view> exceptions = {"eval", "evalsha", "fcall", "migrate"};
  for (size_t id = 0; id < command_id_count(); ++id) {
    const CommandSpec& spec = command_by_id(static_cast<uint16_t>(id));
    const auto writes = [&spec](const KeySpec& key) {
      return spec.has(kWrite) || (key.flags & (kKeyRW | kKeyOW | kKeyRM)) != 0;
    };
    if (std::ranges::none_of(spec.keys, writes) || exceptions.contains(spec.full_name)) continue;
    EXPECT_TRUE(coverage.undone.contains(&spec))
        << spec.full_name << " never changed anything. It needs a pattern in random_writes.cc.";
  }
}

TEST(Undo, RandomTransactionsAreWholeOrAbsent) {
  const char* given = std::getenv("GUCCHO_UNDO_SEEDS");
  const uint64_t usual = sampling_step() == 1 ? 20 : 8;  // far fewer would not undo each kind of write
  const uint64_t seeds = given != nullptr ? std::stoull(given) : usual;
  Coverage coverage;
  for (uint64_t seed = 1; seed <= seeds; ++seed) {
    SCOPED_TRACE(fmt::format("seed {}", seed));
    Trial trial(seed, coverage);
    for (int round = 0; round < 40 && !HasFailure(); ++round) trial.run_round();
    if (HasFailure()) return;
    trial.expect_no_leak();
  }
  expect_all_writes_undone(coverage);
  EXPECT_GT(coverage.refusals, seeds);
  EXPECT_GT(coverage.given_up, seeds);
  const bool objects_can_move = store::SlabAllocator::default_backing() == store::SlabAllocator::Backing::kPages;
  EXPECT_EQ(coverage.defragmented > 0, objects_can_move);
}

Words words_of(std::string_view line) {
  Words words;
  EXPECT_TRUE(split_words(line, words)) << line;
  return words;
}

// Fills the key "a" by `fill` and a number. Then no write may journal or allocate much more than one block.
void expect_cheap(std::string_view fill, std::vector<std::string_view> writes,
                  const std::vector<std::string_view>& after_fill = {}) {
  TwoDatabases node;
  for (int i = 1; i <= 100'000; ++i) node.run(words_of(fmt::format(fmt::runtime(fill), i)));
  for (const std::string_view line : after_fill) node.run(words_of(line));
  const Contents before = contents_of(node.odd, Detail::kAll);
  writes.insert(writes.end(), {"DEL a", "RENAME a {a}2", "RENAME a c", "EXPIRE a 100", "SET a 1"});
  Journal journal(Journal::WhenFull::kThrow, always_room);
  const Journal::Scope scope(&journal);
  for (const std::string_view line : writes) {
    SCOPED_TRACE(fmt::format("{} after {}", line, fill));
    const size_t used = node.odd.used_bytes();
    EXPECT_NE(node.run(words_of(line)), nullptr);
    EXPECT_LT(journal.bytes(), line.starts_with('X') ? 6000U : 1000U);
    EXPECT_LT(node.odd.used_bytes(), used + 40'000);
    std::set<std::string> undone;
    journal.undo([&undone](const store::KeyRef& key) { undone.emplace(key.bytes); });
    EXPECT_TRUE(undone.contains("a"));
  }
  EXPECT_EQ(differences(contents_of(node.odd, Detail::kAll), before), "");
}

TEST(Undo, TheCostDoesNotFollowTheSizeOfTheValue) {
  expect_cheap("APPEND a {}", {"APPEND a x", "SETRANGE a 500 x", "SETBIT a 0 1", "BITFIELD a SET u8 800 1"});
  expect_cheap("RPUSH a {}",
               {"LPUSH a x", "RPOP a", "LSET a 500 x", "LINSERT a AFTER 500 x", "LREM a 0 500", "LTRIM a 1 -2"});
  expect_cheap("SADD a {}", {"SADD a x", "SREM a 500", "SPOP a 2"});
  expect_cheap("ZADD a 0 {}", {"ZADD a 1 x", "ZINCRBY a 1 500", "ZPOPMIN a", "ZREMRANGEBYLEX a [50000 [50001"});
  expect_cheap("HSET a {} v", {"HSET a 500 x", "HDEL a 500", "HEXPIRE a 100 FIELDS 1 500"});
  expect_cheap("TS.ADD a {} 1", {"TS.ADD a 100001 1", "TS.ADD a 500 1 ON_DUPLICATE sum", "TS.DEL a 500 700"});
  expect_cheap("XADD a {} f v",
               {"XADD a * f v", "XDEL a 500", "XTRIM a MINID 3", "XACK a g 500", "XCLAIM a g d 0 500",
                "XREADGROUP GROUP g c COUNT 1 STREAMS a >", "XGROUP SETID a g 0"},
               {"XGROUP CREATE a g 0", "XREADGROUP GROUP g c COUNT 50000 STREAMS a >"});
}

TEST(Undo, ALongStringGivesBackTheMemoryThatItGrewBy) {
  TwoDatabases node;
  node.run(words_of("SETRANGE a 20000 x"));
  const size_t used = node.odd.used_bytes();
  Journal journal(Journal::WhenFull::kThrow, always_room);
  const Journal::Scope scope(&journal);
  node.run(words_of("SETRANGE a 5000000 x"));
  journal.undo();
  EXPECT_EQ(node.odd.used_bytes(), used);
}

TEST(Undo, AFilterGivesBackItsPagesAndASnapshotKeepsThem) {
  TwoDatabases node;
  node.run(words_of("BF.INSERT a CAPACITY 10000000 ITEMS old"));
  const size_t used = node.odd.slot_bytes(key_slot("a"));
  Journal journal(Journal::WhenFull::kThrow, always_room);
  {
    const Journal::Scope scope(&journal);
    node.run(words_of("BF.MADD a 1 2 3 4 5 6 7 8 9"));
    node.run(words_of("BF.LOADCHUNK a 900000 abc"));
  }
  CheckedSnapshot snapshot(node.odd);
  journal.undo();
  snapshot.finish();
  EXPECT_EQ(node.odd.slot_bytes(key_slot("a")), used);
}

TEST(Undo, ASnapshotKeepsTheEndThatAnUndoCutsOffAString) {
  TwoDatabases node;
  node.run(words_of("SETRANGE a 3000000 x"));
  Journal journal(Journal::WhenFull::kThrow, always_room);
  const Journal::Scope scope(&journal);
  node.run(words_of("SETRANGE a 4000000 x"));
  CheckedSnapshot snapshot(node.odd);
  journal.undo();
  node.run(words_of("SETRANGE a 5000000 x"));
  snapshot.finish();
}

TEST(Undo, ASnapshotGoesOnThroughAValueThatIsDeletedOrRenamed) {
  for (const char* fill : {"RPUSH a {}", "SADD a {}", "ZADD a 0 {}", "HSET a {} v", "XADD a {} f v"}) {
    for (const bool commits : {false, true}) {
      SCOPED_TRACE(fmt::format("{}, commits: {}", fill, commits));
      TwoDatabases node;
      for (int i = 1; i <= 10'000; ++i) node.run(words_of(fmt::format(fmt::runtime(fill), i)));
      CheckedSnapshot snapshot(node.odd);
      Journal journal(Journal::WhenFull::kThrow, always_room);
      for (const std::string& line : Words{fmt::format(fmt::runtime(fill), 10'001), "RENAME a {a}2", "DEL {a}2"}) {
        node.odd.snapshot_step(100);
        const Journal::Scope scope(&journal);
        node.run(words_of(line));
      }
      commits ? journal.commit() : journal.undo();
      ASSERT_EQ(node.odd.bytes_kept_for_snapshot() > 0, commits);
      node.odd.free_step(SIZE_MAX);
      snapshot.finish();
    }
  }
}

TEST(Undo, TheExpiryCycleFindsTheFieldsOfARestoredHash) {
  for (const size_t length : {1U, 100U}) {
    TwoDatabases node;
    node.run({"HSETEX", "a", "PX", "10", "FIELDS", "1", "f", std::string(length, 'v')});
    const auto expire = [&node] {
      return node.odd.expire_cycle(UnixMillis(Millis(100)), SIZE_MAX, [](Slot, const Entry&) {}).expired_fields;
    };
    Journal journal(Journal::WhenFull::kThrow, always_room);
    {
      const Journal::Scope scope(&journal);
      node.run(words_of("DEL a"));
    }
    EXPECT_EQ(expire(), 0U);
    journal.undo();
    EXPECT_EQ(expire(), 1U);
  }
}

// The journal copies a key's name even if the write then changes nothing.
TEST(Undo, WritesWithoutEffectCannotPassTheLimit) {
  TwoDatabases node;
  const auto write_both = [&node] {
    for (const char* key : {"a", "b"}) node.run({"ZADD", key, "1", std::string(100, 'm')});
  };
  write_both();
  Journal journal(Journal::WhenFull::kGiveUp, never_room);
  const Journal::Scope scope(&journal);
  for (int i = 0; i < 10'000; ++i) write_both();
  EXPECT_LT(journal.bytes(), 300'000U);
}

}  // namespace
}  // namespace guccho::commands::testing::undo
