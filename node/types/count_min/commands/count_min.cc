// The CMS commands.
#include <cmath>

#include "node/commands/numbers.h"
#include "node/commands/text.h"
#include "node/types/count_min/commands/handlers.h"
#include "node/types/count_min/counters.h"
#include "node/types/sketches/commands/chunks.h"

namespace guccho::count_min::handlers {
namespace {

using commands::parse_integer;
using sketches::Sketch;
using sketches::Words;

constexpr std::string_view kNoKey = "CMS: key does not exist";

// Returns null after an error reply.
const Sketch* read_counters(Context& c, const store::KeyRef& key) {
  return sketches::read_sketch(c, key, store::Type::kCountMin, kNoKey);
}

// Returns false after an error reply.
bool check_is_absent(Context& c) {
  if (c.find_for_write(c.key(1)) == nullptr) return true;
  c.reply.error("CMS: key already exists");
  return false;
}

// Returns false after an error reply.
bool create(Context& c, const Shape& shape) {
  if (!shape.is_valid()) {
    c.reply.error("CMS: invalid init arguments");
    return false;
  }
  if (sketches::create_key(c, format(), sketches::Head::of(shape)) == nullptr) return false;
  c.reply.ok();
  return true;
}

struct MergeArguments {
  Words keys;
  Words weights;  // empty if each weight is 1
};

// Returns the error text, or an empty one.
std::string_view read_merge(Words args, MergeArguments& merge) {
  const std::optional<int64_t> count = parse_integer(args[2]);
  if (!count) return "CMS: invalid numkeys";
  if (*count <= 0) return "CMS: Number of keys must be positive";
  const auto keys = static_cast<size_t>(*count);
  const Words rest = args.subspan(3);
  if (rest.size() < keys) return "CMS: wrong number of keys";
  merge.keys = rest.first(keys);
  if (rest.size() == keys) return {};
  const auto is_keyword = [](std::string_view word) { return commands::equals_ignore_case("weights", word); };
  if (std::ranges::none_of(rest, is_keyword)) return "CMS: wrong number of keys";
  if (!is_keyword(rest[keys]) || rest.size() != 2 * keys + 1) return "CMS: wrong number of keys/weights";
  merge.weights = rest.last(keys);
  return {};
}

}  // namespace

void initbydim(Context& c) {
  if (!check_is_absent(c)) return;
  const int64_t width = parse_integer(c.arg(2)).value_or(0);
  const int64_t depth = parse_integer(c.arg(3)).value_or(0);
  if (width < 1) return c.reply.error("CMS: invalid width");
  if (depth < 1) return c.reply.error("CMS: invalid depth");
  create(c, {.width = static_cast<uint64_t>(width), .depth = static_cast<uint64_t>(depth)});
}

// A replica gets the dimensions, since its logarithm might round differently.
void initbyprob(Context& c) {
  if (!check_is_absent(c)) return;
  const double error = commands::parse_double(c.arg(2)).value_or(0);
  const double probability = commands::parse_double(c.arg(3)).value_or(0);
  if (error <= 0 || error >= 1) return c.reply.error("CMS: invalid overestimation value");
  if (probability <= 0 || probability >= 1) return c.reply.error("CMS: invalid prob value");
  // Redis computes the depth in floats of 32 bits.
  const double depth = std::ceil(std::log10(static_cast<float>(probability)) / std::log10(0.5F));
  const auto bounded = [](double number) { return static_cast<uint64_t>(std::clamp<double>(number, 1, UINT32_MAX)); };
  const Shape shape{.width = bounded(std::ceil(2 / error)), .depth = bounded(depth)};
  if (create(c, shape))
    c.replicate_as({"CMS.INITBYDIM", c.arg(1), std::to_string(shape.width), std::to_string(shape.depth)});
}

void incrby(Context& c) {
  if (c.argc() % 2 != 0) return c.wrong_arity();
  const store::KeyRef key = c.key(1);
  const store::Entry* entry = c.find_for_write(key);
  if (!sketches::check_type(c, entry, store::Type::kCountMin, kNoKey)) return;
  for (size_t at = 3; at < c.argc(); at += 2) {
    const std::optional<int64_t> increment = parse_integer(c.arg(at));
    if (!increment) return c.reply.error("CMS: Cannot parse number");
    if (*increment < 0) return c.reply.error("CMS: Number cannot be negative");
  }
  const size_t items = (c.argc() - 2) / 2;
  const Sketch& sketch = sketches::sketch_of(*entry);
  if (!commands::check_room(c, sketch.growth_for(items * sketch.head().as<Shape>().depth))) return;
  sketches::Editor editor(c.data(), key, *entry);
  c.reply.array(items);
  for (size_t at = 2; at < c.argc(); at += 2) {
    const auto increment = static_cast<uint64_t>(parse_integer(c.arg(at + 1)).value_or(0));
    const uint32_t count = increase(editor, c.arg(at), increment);
    count == kSaturated ? c.reply.error("CMS: INCRBY overflow") : c.reply.integer(count);
  }
  sketches::note_change(c);
}

void query(Context& c) {
  const Sketch* sketch = read_counters(c, c.key(1));
  if (sketch == nullptr) return;
  c.reply.array(c.argc() - 2);
  for (const std::string_view item : c.args.subspan(2)) c.reply.integer(estimate(*sketch, item));
}

void info(Context& c) {
  const Sketch* sketch = read_counters(c, c.key(1));
  if (sketch == nullptr) return;
  const auto shape = sketch->head().as<Shape>();
  sketches::reply_figures(c, {{"width", shape.width}, {"depth", shape.depth}, {"count", shape.total}});
}

void merge(Context& c) {
  MergeArguments arguments;
  if (const std::string_view error = read_merge(c.args, arguments); !error.empty()) return c.reply.error(error);
  const store::KeyRef key = c.key(1);
  const store::Entry* entry = c.find_for_write(key);
  if (!sketches::check_type(c, entry, store::Type::kCountMin, kNoKey)) return;
  const Sketch& destination = sketches::sketch_of(*entry);
  const auto shape = destination.head().as<Shape>();
  std::vector<Source> sources;
  uint64_t written_pages = destination.walk() != nullptr ? destination.written_pages() : 0;
  for (size_t i = 0; i < arguments.keys.size(); ++i) {
    const std::optional<int64_t> weight = arguments.weights.empty() ? 1 : parse_integer(arguments.weights[i]);
    if (!weight) return c.reply.error("CMS: invalid weight value");
    const Sketch* source = read_counters(c, c.key_named(arguments.keys[i]));
    if (source == nullptr) return;
    if (const auto other = source->head().as<Shape>(); other.width != shape.width || other.depth != shape.depth)
      return c.reply.error("CMS: width/depth is not equal");
    sources.push_back({source, *weight});
    written_pages += source->written_pages();
  }
  if (!can_merge(sources)) return c.reply.error("CMS: MERGE overflow");
  if (!commands::check_room(c, destination.growth_for(written_pages))) return;
  sketches::Editor editor(c.data(), key, *entry);
  count_min::merge(editor, sources);
  sketches::note_change(c);
  c.reply.ok();
}

void loadchunk(Context& c) {
  sketches::load_chunk(c, format());
}

}  // namespace guccho::count_min::handlers
