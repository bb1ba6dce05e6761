// TDIGEST.CREATE, TDIGEST.ADD, TDIGEST.RESET and TDIGEST.MERGE.
#include <cmath>

#include "node/commands/numbers.h"
#include "node/commands/text.h"
#include "node/types/t_digest/commands/handlers.h"
#include "node/types/t_digest/digest.h"

namespace guccho::t_digest::handlers {
namespace {

using commands::equals_ignore_case;
using sketches::Editor;
using sketches::Sketch;
using sketches::Words;

constexpr std::string_view kWrongKeyword = "ERR T-Digest: wrong keyword";
constexpr std::string_view kOverflow = "ERR T-Digest: overflow detected";

// Returns 0 after an error reply.
uint32_t read_compression(Context& c, std::string_view text) {
  const std::optional<int64_t> compression = commands::parse_integer(text);
  if (!compression) {
    c.reply.error("ERR T-Digest: error parsing compression parameter");
  } else if (*compression < 1) {
    c.reply.error("ERR T-Digest: compression parameter needs to be a positive integer");
  } else if (*compression > kMaxCompression) {
    c.reply.error("ERR T-Digest: compression parameter needs to be at most 10000");
  } else {
    return static_cast<uint32_t>(*compression);
  }
  return 0;
}

struct MergeOptions {
  uint32_t compression = 0;  // 0: the command names none
  bool overrides = false;
};

// Returns nullopt after an error reply.
std::optional<MergeOptions> read_merge_options(Context& c, Words words) {
  MergeOptions options;
  for (size_t at = 0; at < words.size(); ++at) {
    if (equals_ignore_case("override", words[at])) {
      options.overrides = true;
    } else if (!equals_ignore_case("compression", words[at])) {
      c.reply.error(kWrongKeyword);
      return std::nullopt;
    } else if (++at == words.size()) {
      c.wrong_arity();
      return std::nullopt;
    } else {
      options.compression = read_compression(c, words[at]);
      if (options.compression == 0) return std::nullopt;
    }
  }
  return options;
}

// As in Redis, the result is a new value without an expiry.
void replace_by_merge(Context& c, std::span<const Sketch* const> parts, uint32_t compression, bool is_new) {
  Digest merged{.shape = {.compression = compression}};
  if (!sketches::check_room_for_sketch(c, merged.shape.capacity() * sizeof(Centroid))) return;
  for (const Sketch* part : parts) {
    if (part->head().as<Shape>().weight > kMaxWeight - merged.shape.weight) return c.reply.error(kOverflow);
    merged.merge(Digest::compressed_copy_of(*part));
  }
  const store::KeyRef key = c.key(1);
  c.data().admit(store::Feature::kSketches);
  c.data().erase(key);
  Editor editor(c.data(), key, *format().create(c.data(), key, sketches::Head::of(merged.shape)));
  merged.store(editor);
  if (is_new) c.created(key.bytes);
  sketches::note_change(c);
  c.reply.ok();
}

}  // namespace

void create(Context& c) {
  constexpr uint32_t kDefaultCompression = 100;
  if (c.argc() != 2 && c.argc() != 4) return c.wrong_arity();
  if (const store::Entry* entry = c.find_for_write(c.key(1)))
    return entry->type() == store::Type::kTDigest ? c.reply.error("ERR T-Digest: key already exists") : c.wrong_type();
  if (c.argc() == 4 && !equals_ignore_case("compression", c.arg(2))) return c.reply.error(kWrongKeyword);
  const Shape shape{.compression = c.argc() == 4 ? read_compression(c, c.arg(3)) : kDefaultCompression};
  if (shape.compression != 0 && sketches::create_key(c, format(), sketches::Head::of(shape)) != nullptr) c.reply.ok();
}

void add(Context& c) {
  const store::KeyRef key = c.key(1);
  const store::Entry* entry = c.find_for_write(key);
  if (!sketches::check_type(c, entry, store::Type::kTDigest, kNoKey)) return;
  const Words texts = c.args.subspan(2);
  if (!commands::check_room(c, texts.size() * sizeof(double))) return;
  // A few values need no allocation.
  std::array<double, 16> few;
  std::vector<double> many(texts.size() > few.size() ? texts.size() : 0);
  const std::span<double> values(many.empty() ? few.data() : many.data(), texts.size());
  for (size_t i = 0; i < texts.size(); ++i) {
    const std::optional<double> value = commands::parse_double(texts[i]);
    if (!value) return c.reply.error("ERR T-Digest: error parsing val parameter");
    if (std::isinf(*value)) return c.reply.error("ERR T-Digest: val parameter needs to be a finite number");
    values[i] = *value;
  }
  if (static_cast<double>(values.size()) > kMaxWeight - sketches::sketch_of(*entry).head().as<Shape>().weight)
    return c.reply.error(kOverflow);
  Editor editor(c.data(), key, *entry);
  for (const double value : values) t_digest::add(editor, value);
  sketches::note_change(c);
  c.reply.ok();
}

void reset(Context& c) {
  const store::KeyRef key = c.key(1);
  const store::Entry* entry = c.find_for_write(key);
  if (!sketches::check_type(c, entry, store::Type::kTDigest, kNoKey)) return;
  Editor editor(c.data(), key, *entry);
  editor.set_shape(Shape{.compression = editor.sketch().head().as<Shape>().compression});
  sketches::note_change(c);
  c.reply.ok();
}

void merge(Context& c) {
  const store::Entry* entry = c.find_for_write(c.key(1));
  if (entry != nullptr && entry->type() != store::Type::kTDigest) return c.wrong_type();
  const std::optional<int64_t> count = commands::parse_integer(c.arg(2));
  if (!count) return c.reply.error("ERR T-Digest: error parsing numkeys");
  if (*count < 1) return c.reply.error("ERR T-Digest: numkeys needs to be a positive integer");
  if (std::cmp_greater(*count, c.argc() - 3)) return c.wrong_arity();
  const Words keys = c.args.subspan(3, static_cast<size_t>(*count));
  const std::optional<MergeOptions> options = read_merge_options(c, c.args.subspan(3 + keys.size()));
  if (!options) return;

  const bool keeps_destination = entry != nullptr && !options->overrides;
  std::vector<const Sketch*> parts;
  if (keeps_destination) parts.push_back(&sketches::sketch_of(*entry));
  uint32_t compression = 0;
  for (const std::string_view name : keys) {
    parts.push_back(sketches::read_sketch(c, c.key_named(name), store::Type::kTDigest, kNoKey));
    if (parts.back() == nullptr) return;
    compression = std::max(compression, parts.back()->head().as<Shape>().compression);
  }
  if (keeps_destination) compression = parts.front()->head().as<Shape>().compression;
  replace_by_merge(c, parts, options->compression != 0 ? options->compression : compression, entry == nullptr);
}

}  // namespace guccho::t_digest::handlers
