// BF.EXISTS, BF.MEXISTS, BF.CARD, BF.INFO and BF.DEBUG.
#include <fmt/format.h>

#include "node/commands/text.h"
#include "node/types/bloom/commands/handlers.h"
#include "node/types/bloom/filter.h"

namespace guccho::bloom::handlers {
namespace {

// As in Redis, a key of another type has no items.
void answer_each_item(Context& c) {
  const store::Entry* entry = c.find_for_read(c.key(1));
  const Filter* filter = entry != nullptr && entry->type() == store::Type::kBloom ? &filter_of(*entry) : nullptr;
  for (const std::string_view item : c.args.subspan(2))
    c.reply.boolean(filter != nullptr && filter->contains(ItemHash::of(item, filter->rules())));
}

struct Figure {
  std::string_view option;
  std::string_view label;
  std::optional<uint64_t> value;
};

std::array<Figure, 5> figures_of(const Shape& shape) {
  // The size is the one that Redis reports. MEMORY USAGE tells what the filter takes here.
  constexpr uint64_t kBytesPerFilter = 32;
  constexpr uint64_t kBytesPerLayer = 64;
  uint64_t capacity = 0;
  for (const LayerShape& layer : shape.layers) capacity += layer.capacity;
  const std::optional<uint64_t> expansion = shape.rules.expansion;
  return {{{"capacity", "Capacity", capacity},
           {"size", "Size", kBytesPerFilter + kBytesPerLayer * shape.layers.size() + shape.bytes()},
           {"filters", "Number of filters", shape.layers.size()},
           {"items", "Number of items inserted", shape.items()},
           {"expansion", "Expansion rate", shape.rules.has(Rules::kFixed) ? std::nullopt : expansion}}};
}

void reply_figures(Context& c, std::span<const Figure> figures) {
  const bool has_labels = figures.size() > 1 || c.reply.resp3();
  has_labels ? c.reply.map(figures.size()) : c.reply.array(1);
  for (const Figure& figure : figures) {
    if (has_labels) c.reply.simple(figure.label);
    figure.value ? c.reply.integer(static_cast<int64_t>(*figure.value)) : c.reply.null();
  }
}

}  // namespace

void exists(Context& c) {
  answer_each_item(c);
}

void mexists(Context& c) {
  c.reply.array(c.argc() - 2);
  answer_each_item(c);
}

void card(Context& c) {
  const store::Entry* entry = c.find_for_read(c.key(1));
  if (entry == nullptr) return c.reply.integer(0);
  if (check_is_filter(c, entry)) c.reply.integer(static_cast<int64_t>(filter_of(*entry).shape().items()));
}

void info(Context& c) {
  if (c.argc() > 3) return c.wrong_arity();
  const store::Entry* entry = c.find_for_read(c.key(1));
  if (!check_is_filter(c, entry)) return;
  const auto figures = figures_of(filter_of(*entry).shape());
  if (c.argc() == 2) return reply_figures(c, figures);
  for (const Figure& figure : figures) {
    if (commands::equals_ignore_case(figure.option, c.arg(2))) return reply_figures(c, {&figure, 1});
  }
  c.reply.error("Invalid information value");
}

void debug(Context& c) {
  const store::Entry* entry = c.find_for_read(c.key(1));
  if (!check_is_filter(c, entry)) return;
  const Shape shape = filter_of(*entry).shape();
  c.reply.array(1 + shape.layers.size());
  c.reply.bulk(fmt::format("size:{}", shape.items()));
  for (const LayerShape& layer : shape.layers) {
    c.reply.bulk(fmt::format("bytes:{} bits:{} hashes:{} hashwidth:{} capacity:{} size:{} ratio:{:g}", layer.bytes(),
                             layer.used_bits(), layer.hashes, shape.rules.has(Rules::kWideHash) ? 64 : 32,
                             layer.capacity, layer.items, layer.error_rate));
  }
}

}  // namespace guccho::bloom::handlers
