// The CF commands that change a filter.
//
// A new filter is replicated by its header, since a replica may have other defaults.
#include <fmt/format.h>

#include "node/commands/numbers.h"
#include "node/commands/text.h"
#include "node/types/cuckoo/commands/handlers.h"
#include "node/types/cuckoo/filter.h"
#include "node/types/sketches/commands/chunks.h"

namespace guccho::cuckoo::handlers {
namespace {

using commands::equals_ignore_case;
using sketches::Editor;
using sketches::Words;

enum class Outcome : uint8_t { kAdded, kPresent, kFull, kNoMemory };
enum class Duplicates : bool { kAdded, kSkipped };

Settings default_settings(const config::Config& config) {
  return {.capacity = config.cf_initial_size,
          .bucket_size = config.cf_bucket_size,
          .iterations = config.cf_max_iterations,
          .expansion = config.cf_expansion_factor};
}

bool has_valid_capacity(const Settings& settings) {
  return settings.capacity >= 2 * settings.bucket_size && settings.capacity <= kMaxCapacity;
}

// Returns null after an error reply.
store::Entry* create(Context& c, const Settings& settings) {
  const sketches::Head head = sketches::Head::of(Shape::of(settings));
  store::Entry* entry = sketches::create_key(c, format(), head);
  if (entry != nullptr) c.replicate_as({"CF.LOADCHUNK", c.arg(1), "1", format().encode_header(head)});
  return entry;
}

// Takes the result of the key's lookup. Returns null after an error reply.
store::Entry* prepare_for_items(Context& c, store::Entry* entry, const Settings* if_absent, size_t items) {
  if (entry == nullptr && if_absent != nullptr) return create(c, *if_absent);
  if (!sketches::check_type(c, entry, store::Type::kCuckoo, kNotFound)) return nullptr;
  const sketches::Sketch& filter = sketches::sketch_of(*entry);
  if (filter.head().as<Shape>().tables >= c.config.cf_max_expansions && !c.caller.from_primary) {
    c.reply.error("Maximum expansions reached");
    return nullptr;
  }
  return commands::check_room(c, filter.growth_for(items)) ? entry : nullptr;
}

// Adds the items of one command. Once it lacks the memory for a table, it refuses all further items, so that a replica
// can repeat those before.
class Adder {
 public:
  Adder(Context& c, const store::KeyRef& key, const store::Entry& entry, Duplicates duplicates)
      : c_(c), filter_(c.data(), key, entry), duplicates_(duplicates), first_size_(filter_.sketch().size()) {}

  Outcome add(std::string_view bytes) {
    if (lacks_memory_) return Outcome::kNoMemory;
    const Outcome outcome = place(Item::of(bytes));
    has_added_ |= outcome == Outcome::kAdded;
    lacks_memory_ = outcome == Outcome::kNoMemory;
    if (!lacks_memory_) ++repeatable_;
    return outcome;
  }

  void announce(Words items) {
    if (!has_added_) return;
    sketches::note_change(c_);
    if (!c_.rewritten() && !lacks_memory_) return;
    std::vector<std::string_view> request = {duplicates_ == Duplicates::kAdded ? "CF.INSERT" : "CF.INSERTNX", c_.arg(1),
                                             "NOCREATE", "ITEMS"};
    request.append_range(items.first(repeatable_));
    c_.replicate_as(request);
  }

 private:
  Outcome place(Item item) {
    if (duplicates_ == Duplicates::kSkipped && contains(filter_.sketch(), item)) return Outcome::kPresent;
    while (!cuckoo::add(filter_, item)) {
      const std::optional<uint64_t> size = size_after_growth(filter_.sketch());
      if (!size) return Outcome::kFull;
      if (sketches::exceeds_maxmemory(c_, *size) || !commands::fits(c_, *size - first_size_)) return Outcome::kNoMemory;
      grow(filter_);
    }
    return Outcome::kAdded;
  }

  Context& c_;
  Editor filter_;
  const Duplicates duplicates_;
  const uint64_t first_size_;
  size_t repeatable_ = 0;
  bool has_added_ = false;
  bool lacks_memory_ = false;
};

void add_one(Context& c, Duplicates duplicates) {
  const Settings settings = default_settings(c.config);
  const store::KeyRef key = c.key(1);
  const store::Entry* entry = prepare_for_items(c, c.find_for_write(key), &settings, 1);
  if (entry == nullptr) return;
  Adder adder(c, key, *entry, duplicates);
  const Outcome outcome = adder.add(c.arg(2));
  adder.announce(c.args.subspan(2));
  if (outcome == Outcome::kFull) return c.reply.error("Filter is full");
  if (outcome == Outcome::kNoMemory) return c.reply.error("OOM the filter's next table does not fit into memory");
  c.reply.boolean(outcome == Outcome::kAdded);
}

struct Insertion {
  std::optional<int64_t> capacity;
  bool may_create = true;
  Words items;
};

// Redis knows an option by its first letter. Returns nullopt after an error reply.
std::optional<Insertion> read_insertion(Context& c) {
  Insertion insertion;
  for (size_t at = 2; at < c.argc(); ++at) {
    const std::string_view letter = c.arg(at).substr(0, 1);
    if (equals_ignore_case("i", letter)) {
      insertion.items = c.args.subspan(at + 1);
      break;
    }
    if (equals_ignore_case("n", letter)) {
      insertion.may_create = false;
    } else if (!equals_ignore_case("c", letter)) {
      c.reply.error("Unknown argument received");
      return std::nullopt;
    } else if (++at < c.argc()) {
      insertion.capacity = commands::parse_integer(c.arg(at));
      if (insertion.capacity) continue;
      c.reply.error("Bad capacity");
      return std::nullopt;
    }
  }
  if (!insertion.items.empty()) return insertion;
  c.wrong_arity();
  return std::nullopt;
}

void add_many(Context& c, Duplicates duplicates) {
  const std::optional<Insertion> insertion = read_insertion(c);
  if (!insertion) return;
  Settings settings = default_settings(c.config);
  settings.capacity = insertion->capacity.value_or(settings.capacity);
  const store::KeyRef key = c.key(1);
  store::Entry* entry = c.find_for_write(key);
  if (entry == nullptr && insertion->capacity && !has_valid_capacity(settings))
    return c.reply.error("Capacity must be in the range [cf-bucket-size * 2, 1073741824]");
  entry = prepare_for_items(c, entry, insertion->may_create ? &settings : nullptr, insertion->items.size());
  if (entry == nullptr) return;
  Adder adder(c, key, *entry, duplicates);
  c.reply.array(insertion->items.size());
  for (const std::string_view item : insertion->items) {
    const Outcome outcome = adder.add(item);
    if (c.reply.resp3() && duplicates == Duplicates::kAdded) {
      c.reply.boolean(outcome == Outcome::kAdded);
    } else {
      c.reply.integer(outcome == Outcome::kAdded ? 1 : outcome == Outcome::kPresent ? 0 : -1);
    }
  }
  adder.announce(insertion->items);
}

// Redis ignores unknown words here. Returns false after an error reply.
bool read_option(Context& c, std::string_view name, int64_t least, int64_t most, int64_t& value) {
  const Words options = c.args.subspan(3);
  const auto word = std::ranges::find_if(options, [name](std::string_view w) { return commands::same_word(name, w); });
  if (word == options.end()) return true;
  const std::optional<int64_t> number = word + 1 != options.end() ? commands::parse_integer(word[1]) : std::nullopt;
  if (number && *number >= least && *number <= most) {
    value = *number;
    return true;
  }
  c.reply.error(number ? fmt::format("{}: value must be in the range [{}, {}]", name, least, most)
                       : fmt::format("Couldn't parse {}", name));
  return false;
}

// Returns null after an error reply, which is the same for a key of another type.
store::Entry* find_filter(Context& c, const store::KeyRef& key, std::string_view error) {
  store::Entry* entry = c.find_for_write(key);
  if (entry != nullptr && entry->type() == store::Type::kCuckoo) return entry;
  c.reply.error(error);
  return nullptr;
}

}  // namespace

void add(Context& c) {
  add_one(c, Duplicates::kAdded);
}

void addnx(Context& c) {
  add_one(c, Duplicates::kSkipped);
}

void insert(Context& c) {
  add_many(c, Duplicates::kAdded);
}

void insertnx(Context& c) {
  add_many(c, Duplicates::kSkipped);
}

void reserve(Context& c) {
  if (c.argc() % 2 == 0) return c.wrong_arity();
  Settings settings = default_settings(c.config);
  const std::optional<int64_t> capacity = commands::parse_integer(c.arg(2));
  if (!capacity) return c.reply.error("Bad capacity");
  settings.capacity = *capacity;
  if (!read_option(c, "MAXITERATIONS", 1, kMaxIterations, settings.iterations) ||
      !read_option(c, "BUCKETSIZE", 1, kMaxBucketSize, settings.bucket_size) ||
      !read_option(c, "EXPANSION", 0, kMaxExpansion, settings.expansion))
    return;
  if (!has_valid_capacity(settings)) return c.reply.error("Capacity must be in the range [2 * BUCKETSIZE, 1073741824]");
  if (const store::Entry* entry = c.find_for_write(c.key(1)))
    return entry->type() == store::Type::kCuckoo ? c.reply.error("ERR item exists") : c.wrong_type();
  if (create(c, settings) != nullptr) c.reply.ok();
}

void del(Context& c) {
  const store::KeyRef key = c.key(1);
  const store::Entry* entry = find_filter(c, key, "Not found");
  if (entry == nullptr) return;
  const Item item = Item::of(c.arg(2));
  if (!contains(sketches::sketch_of(*entry), item)) return c.reply.boolean(false);
  Editor filter(c.data(), key, *entry);
  cuckoo::remove(filter, item);
  sketches::note_change(c);
  c.reply.boolean(true);
}

void compact(Context& c) {
  const store::KeyRef key = c.key(1);
  const store::Entry* entry = find_filter(c, key, "Cuckoo filter was not found");
  if (entry == nullptr) return;
  // An item moves only if it lies in a later table, and then changes two pages.
  const sketches::Sketch& sketch = sketches::sketch_of(*entry);
  const uint64_t movable = sketch.head().as<Shape>().tables > 1 ? sketch.size() - sketch.missing_bytes() : 0;
  if (!commands::check_room(c, sketch.growth_for(2 * movable))) return;
  Editor filter(c.data(), key, *entry);
  cuckoo::compact(filter);
  sketches::note_change(c);
  c.reply.ok();
}

void loadchunk(Context& c) {
  const bool is_header = commands::parse_integer(c.arg(2)) == sketches::kHeaderCursor;
  if (is_header && c.arg(3).size() != kHeaderBytes && c.find_for_write(c.key(1)) == nullptr)
    return c.reply.error("Invalid header");
  sketches::load_chunk(c, format());
}

}  // namespace guccho::cuckoo::handlers
