// BF.RESERVE, BF.ADD, BF.MADD and BF.INSERT.
//
// A command that makes a filter is replicated with all settings spelled out, since a replica may have other defaults.
#include <fmt/format.h>

#include "node/commands/numbers.h"
#include "node/commands/room.h"
#include "node/commands/text.h"
#include "node/types/bloom/commands/handlers.h"
#include "node/types/bloom/editor.h"

namespace guccho::bloom::handlers {
namespace {

using commands::equals_ignore_case;
using Items = std::span<const std::string_view>;
enum class Reply : bool { kOneAnswer, kArray };

Settings default_settings(const config::Config& config) {
  return {.capacity = config.bf_initial_size,
          .error_rate = config.bf_error_rate,
          .expansion = config.bf_expansion_factor,
          .is_fixed = config.bf_expansion_factor == 0};
}

bool is_error_rate(double rate) {
  return rate > 0 && rate < 1;
}
bool is_capacity(int64_t capacity) {
  return capacity >= 1 && capacity <= kMaxCapacity;
}
bool is_expansion(int64_t expansion) {
  return expansion >= 0 && expansion <= kMaxExpansion;
}

struct Growth {
  uint64_t taken = 0;       // at most, by pages and the tables of further layers
  uint64_t new_layers = 0;  // their size with all pages
};

// For so many new items in a filter that ends with `layer`.
Growth growth_for(uint64_t items, Rules rules, LayerShape layer, uint64_t missing_bytes, uint64_t filter_bytes) {
  Growth growth{.taken = std::min(missing_bytes, items * layer.hashes * kPageBytes)};
  while (items != 0 && layer.items + items > layer.capacity && !rules.has(Rules::kFixed)) {
    items -= layer.is_full() ? 0 : layer.capacity - layer.items;
    const std::optional<LayerShape> next = plan_next_layer(rules, layer, filter_bytes + growth.new_layers);
    if (!next) break;
    layer = *next;
    growth.new_layers += layer.bytes();
    growth.taken +=
        Bitmap::footprint_when_empty(layer.bytes()) + std::min(layer.bytes(), items * layer.hashes * kPageBytes);
  }
  return growth;
}

bool check_room_for_items(Context& c, const Filter& filter, Items items) {
  const Layer& last = filter.layers().back();
  const auto plan = [&](uint64_t count) {
    return growth_for(count, filter.rules(), last.shape, last.bitmap.missing_bytes(), filter.bitmap_bytes());
  };
  Growth growth = plan(items.size());
  if (growth.new_layers != 0 && !commands::fits_maxmemory(c, filter.bitmap_bytes() + growth.new_layers)) {
    const auto is_new = [&](std::string_view item) { return !filter.contains(ItemHash::of(item, filter.rules())); };
    growth = plan(static_cast<uint64_t>(std::ranges::count_if(items, is_new)));
  }
  return (growth.new_layers == 0 || commands::check_fits_maxmemory(c, filter.bitmap_bytes() + growth.new_layers)) &&
         commands::check_room(c, growth.taken);
}

// Returns null after an error reply.
store::Entry* create(Context& c, const store::KeyRef& key, const Settings& settings, size_t items) {
  const std::optional<Shape> shape = plan_filter(settings);
  if (!shape) {
    c.reply.error("ERR could not create filter");
    return nullptr;
  }
  const Growth growth = growth_for(items, shape->rules, shape->layers.front(), 0, shape->bytes());
  if (!check_room_for_filter(c, shape->bytes() + growth.new_layers)) return nullptr;
  store::Entry* entry = Editor::create(c.data(), key, *shape);
  c.created(key.bytes);
  return entry;
}

void replicate_creation(Context& c, const Settings& settings, Items items) {
  const std::string capacity = std::to_string(settings.capacity);
  const std::string error_rate = fmt::format("{}", settings.error_rate);
  const std::string expansion = std::to_string(settings.expansion);
  std::vector<std::string_view> request = {"BF.INSERT", c.arg(1),   "CAPACITY",  capacity,
                                           "ERROR",     error_rate, "EXPANSION", expansion};
  if (settings.is_fixed) request.emplace_back("NONSCALING");
  request.emplace_back("ITEMS");
  request.insert(request.end(), items.begin(), items.end());
  c.replicate_as(request);
}

// BF.RESERVE cannot say all settings, since it refuses NONSCALING beside an expansion.
void replicate_empty_filter(Context& c, const store::Entry& entry) {
  c.replicate_as({"BF.LOADCHUNK", c.arg(1), "1", encode_header(filter_of(entry).shape())});
}

// Returns whether an item was added.
bool add_items(Context& c, Editor editor, Items items, Reply form) {
  const size_t mark = c.reply.begin_deferred();
  size_t answers = 0;
  bool has_added = false;
  for (const std::string_view item : items) {
    const Editor::Outcome outcome = editor.add(item);
    has_added |= outcome == Editor::Outcome::kAdded;
    ++answers;
    // Redis logs such failed writes too, so they are no error in a primary's stream.
    if (outcome == Editor::Outcome::kAdded || outcome == Editor::Outcome::kPresent || c.caller.from_primary) {
      c.reply.boolean(outcome == Editor::Outcome::kAdded);
    } else {
      c.reply.error(outcome == Editor::Outcome::kFull ? "ERR non scaling filter is full"
                                                      : "ERR problem inserting into filter");
    }
    if (outcome == Editor::Outcome::kFull) break;
  }
  if (form == Reply::kArray) c.reply.end_array(mark, answers);
  return has_added;
}

// Without settings, the key must exist.
void add_to_key(Context& c, const std::optional<Settings>& settings, Items items, Reply form) {
  const store::KeyRef key = c.key(1);
  store::Entry* entry = c.find_for_write(key);
  const bool is_new = entry == nullptr && settings;
  if (is_new) {
    entry = create(c, key, *settings, items.size());
    if (entry == nullptr) return;
  } else if (!check_is_filter(c, entry) || !check_room_for_items(c, filter_of(*entry), items)) {
    return;
  }
  if (add_items(c, Editor(c.data(), key, *entry), items, form)) note_change(c);
  if (is_new) replicate_creation(c, *settings, items);
}

// Returns the error text of BF.RESERVE, or an empty one. Redis ignores unknown words here.
std::string_view read_reserve(Items args, Settings& settings) {
  const std::optional<double> error_rate = commands::parse_double(args[2]);
  if (!error_rate) return "ERR bad error rate";
  if (!is_error_rate(*error_rate)) return "ERR error rate must be in the range (0.000000, 1.000000)";
  const std::optional<int64_t> capacity = commands::parse_integer(args[3]);
  if (!capacity) return "ERR bad capacity";
  if (!is_capacity(*capacity)) return "ERR capacity must be in the range [1, 1073741824]";
  settings.error_rate = *error_rate;
  settings.capacity = static_cast<uint64_t>(*capacity);

  const Items options = args.subspan(4);
  const auto find = [options](std::string_view name) {
    return std::ranges::find_if(options, [name](std::string_view word) { return equals_ignore_case(name, word); });
  };
  settings.is_fixed |= find("nonscaling") != options.end();
  const auto word = find("expansion");
  if (word == options.end()) return {};
  if (word + 1 == options.end()) return "ERR no expansion";
  const std::optional<int64_t> expansion = commands::parse_integer(word[1]);
  if (!expansion) return "ERR bad expansion";
  if (*expansion != 0 && settings.is_fixed) return "Nonscaling filters cannot expand";
  if (!is_expansion(*expansion)) return "ERR expansion must be in the range [0, 32768]";
  settings.expansion = static_cast<uint32_t>(*expansion);
  settings.is_fixed = *expansion == 0;
  return {};
}

// Redis knows an option of BF.INSERT by its first letters.
bool begins_with(std::string_view word, std::string_view letters) {
  return equals_ignore_case(letters, word.substr(0, letters.size()));
}

// For an option of BF.INSERT that begins with C or E. Returns the error text, or an empty one.
std::string_view read_number_option(std::string_view option, std::string_view value, Settings& settings) {
  if (begins_with(option, "er")) {
    settings.error_rate = commands::parse_double(value).value_or(0);
    return is_error_rate(settings.error_rate) ? "" : "Bad error rate";
  }
  const int64_t number = commands::parse_integer(value).value_or(-1);
  if (begins_with(option, "c")) {
    settings.capacity = static_cast<uint64_t>(number);
    return is_capacity(number) ? "" : "Bad capacity";
  }
  settings.expansion = static_cast<uint32_t>(number);
  return is_expansion(number) ? "" : "Bad expansion";
}

}  // namespace

void add(Context& c) {
  add_to_key(c, default_settings(c.config), c.args.subspan(2), Reply::kOneAnswer);
}

void madd(Context& c) {
  add_to_key(c, default_settings(c.config), c.args.subspan(2), Reply::kArray);
}

void insert(Context& c) {
  Settings settings = default_settings(c.config);
  bool may_create = true;
  bool says_fixed = false;
  size_t at = 2;
  for (; at < c.argc() && !begins_with(c.arg(at), "i"); ++at) {
    const std::string_view option = c.arg(at);
    if (begins_with(option, "noc")) {
      may_create = false;
    } else if (begins_with(option, "n")) {
      says_fixed = true;
    } else if (!begins_with(option, "c") && !begins_with(option, "e")) {
      return c.reply.error("Unknown argument received");
    } else if (++at == c.argc()) {
      return c.wrong_arity();
    } else if (const std::string_view error = read_number_option(option, c.arg(at), settings); !error.empty()) {
      return c.reply.error(error);
    }
  }
  if (at + 1 >= c.argc()) return c.wrong_arity();
  settings.is_fixed = says_fixed || settings.expansion == 0;
  add_to_key(c, may_create ? std::optional(settings) : std::nullopt, c.args.subspan(at + 1), Reply::kArray);
}

void reserve(Context& c) {
  constexpr size_t kMaxWords = 7;
  if (c.argc() > kMaxWords) return c.wrong_arity();
  Settings settings = default_settings(c.config);
  if (const std::string_view error = read_reserve(c.args, settings); !error.empty()) return c.reply.error(error);
  const store::KeyRef key = c.key(1);
  if (const store::Entry* entry = c.find_for_write(key))
    return entry->type() == store::Type::kBloom ? c.reply.error("ERR item exists") : c.wrong_type();
  const store::Entry* entry = create(c, key, settings, 0);
  if (entry == nullptr) return;
  note_change(c);
  replicate_empty_filter(c, *entry);
  c.reply.ok();
}

}  // namespace guccho::bloom::handlers
