// INCREX: an increment within bounds, which can set the key's expiry.
#include <algorithm>
#include <cmath>
#include <limits>

#include "node/commands/context.h"
#include "node/commands/numbers.h"
#include "node/commands/text.h"
#include "node/commands/times.h"
#include "node/store/keyspace.h"
#include "node/types/string/commands/handlers.h"
#include "node/types/string/string_value.h"

namespace guccho::commands::handlers {
namespace bounded {
namespace {

struct Options {
  std::optional<std::string_view> increment;
  bool is_float = false;
  std::optional<std::string_view> lower;
  std::optional<std::string_view> upper;
  std::optional<ExpiryArgument> expiry;
  bool saturates = false;
  bool persists = false;
  bool only_first_expiry = false;
};

bool take_word(Options& o, std::string_view word) {
  if (equals_ignore_case("saturate", word)) return !std::exchange(o.saturates, true);
  if (equals_ignore_case("enx", word)) return !o.persists && !std::exchange(o.only_first_expiry, true);
  return equals_ignore_case("persist", word) && !o.expiry && !o.only_first_expiry && !std::exchange(o.persists, true);
}

bool take_pair(Options& o, std::string_view word, std::string_view value) {
  const auto is = [word](std::string_view name) { return equals_ignore_case(name, word); };
  o.is_float |= is("byfloat");
  if (is("byint") || is("byfloat")) return !std::exchange(o.increment, value);
  if (is("lbound")) return !std::exchange(o.lower, value);
  if (is("ubound")) return !std::exchange(o.upper, value);
  const bool is_in_seconds = is("ex") || is("exat");
  if (o.persists || !(is_in_seconds || is("px") || is("pxat"))) return false;
  const ExpiryArgument expiry{value, is_in_seconds ? TimeUnit::kSeconds : TimeUnit::kMilliseconds,
                              is("exat") || is("pxat")};
  return !std::exchange(o.expiry, expiry);
}

// The arithmetic of BYINT and of BYFLOAT. A sum or a difference may leave the range of the stored numbers.
struct Integers {
  __extension__ using Wide = __int128;
  using Text = store::IntText;
  static constexpr Wide kLeast = INT64_MIN;
  static constexpr Wide kMost = INT64_MAX;
  static constexpr std::string_view kInvalid = " is not an integer or out of range";
  static constexpr std::string_view kEvent = "incrby";

  static std::optional<Wide> parse(std::string_view text) { return parse_integer(text); }
  static bool is_infinite(Wide /*number*/) { return false; }
  static std::string_view print(Wide number, Text& text) {
    return store::print_integer(static_cast<int64_t>(number), text);
  }
  static void reply(resp::ReplyWriter& out, Wide number) { out.integer(static_cast<int64_t>(number)); }
};

struct Floats {
  using Wide = long double;
  using Text = LongDoubleText;
  static constexpr Wide kLeast = std::numeric_limits<Wide>::lowest();
  static constexpr Wide kMost = std::numeric_limits<Wide>::max();
  static constexpr std::string_view kInvalid = " is not a valid float";
  static constexpr std::string_view kEvent = "incrbyfloat";

  static std::optional<Wide> parse(std::string_view text) { return parse_long_double(text); }
  static bool is_infinite(Wide number) { return std::isinf(number); }
  static std::string_view print(Wide number, Text& text) { return print_long_double(number, text); }
  static void reply(resp::ReplyWriter& out, Wide number) {
    Text text;
    if (!out.resp3()) return out.bulk(print(number, text));
    for (const std::string_view part : {std::string_view(","), print(number, text), std::string_view("\r\n")})
      out.raw(part);
  }
};

// Returns nullopt after an error reply.
template <class Numbers>
std::optional<typename Numbers::Wide> read_number(Context& c, std::string_view name,
                                                  std::optional<std::string_view> text,
                                                  typename Numbers::Wide fallback) {
  const auto number = text ? Numbers::parse(*text) : fallback;
  if (!number) c.reply.error(std::string("ERR ").append(name).append(Numbers::kInvalid));
  return number;
}

// The log gets SET, which every replica knows.
void store_number(Context& c, store::Entry* entry, std::string_view text, std::string_view event, const Options& o,
                  std::optional<UnixMillis> when) {
  const store::KeyRef key = c.key(1);
  const bool has_expiry = entry != nullptr && entry->has_expiry();
  if (o.only_first_expiry && has_expiry) when.reset();
  if (when && already_expired(c, *when)) {
    if (entry == nullptr) return;
    c.data(key).erase(key);
    c.changed(key.bytes, config::kNotifyGeneric, "del");
    return c.replicate_as({"DEL", key.bytes});
  }
  store::StringValue value(c.data(key), key, entry);
  value.assign(text);
  if (entry == nullptr) c.created(key.bytes);
  c.changed(key.bytes, config::kNotifyString, event);
  if (when) {
    store::IntText millis;
    c.data(key).set_expiry(key, value.entry(), *when);
    c.changed(key.bytes, config::kNotifyGeneric, "expire");
    c.replicate_as({"SET", key.bytes, text, "PXAT", print_millis(*when, millis)});
  } else if (o.persists && has_expiry) {
    c.data(key).persist(key, value.entry());
    c.changed(key.bytes, config::kNotifyGeneric, "persist");
    c.replicate_as({"SET", key.bytes, text});
  } else {
    c.replicate_as({"SET", key.bytes, text, "KEEPTTL"});
  }
}

template <class Numbers>
void increment(Context& c, const Options& o) {
  using Wide = Numbers::Wide;
  const auto step = read_number<Numbers>(c, "Increment", o.increment, 1);
  if (step && Numbers::is_infinite(*step)) return c.reply.error("ERR BYFLOAT increment cannot be Infinity");
  const auto lower = step ? read_number<Numbers>(c, "LBOUND", o.lower, Numbers::kLeast) : std::nullopt;
  const auto upper = lower ? read_number<Numbers>(c, "UBOUND", o.upper, Numbers::kMost) : std::nullopt;
  if (!step || !lower || !upper) return;
  if (*lower > *upper) return c.reply.error("ERR LBOUND can't be greater than UBOUND");
  if (o.only_first_expiry && !o.expiry) return c.reply.error("ERR ENX flag requires an expiration");
  const std::optional<UnixMillis> when = o.expiry ? read_expiry(c, *o.expiry) : std::nullopt;
  if (o.expiry && !when) return;

  store::Entry* entry = c.find_for_write(c.key(1));
  if (entry != nullptr && entry->type() != store::Type::kString) return c.wrong_type();
  store::IntText digits;
  const auto old = read_number<Numbers>(
      c, "value", entry != nullptr ? std::optional(store::string_bytes(*entry, digits)) : std::nullopt, 0);
  if (!old) return;
  if (Numbers::is_infinite(*old)) return c.reply.error("ERR value cannot be Infinity");
  const Wide sum = *old + *step;
  const Wide bounded = std::clamp(std::clamp(sum, *lower, *upper), Numbers::kLeast, Numbers::kMost);
  const bool is_refused = bounded != sum && !o.saturates;
  const Wide result = is_refused ? *old : bounded;
  const Wide applied = result == sum ? *step : result - *old;
  if (applied < Numbers::kLeast || applied > Numbers::kMost)
    return c.reply.error("ERR applied increment would overflow");
  typename Numbers::Text text;
  if (!is_refused) store_number(c, entry, Numbers::print(result, text), Numbers::kEvent, o, when);
  c.reply.array(2);
  Numbers::reply(c.reply, result);
  Numbers::reply(c.reply, applied);
}

}  // namespace
}  // namespace bounded

void increx(Context& c) {
  bounded::Options o;
  for (size_t i = 2; i < c.argc(); ++i) {
    if (bounded::take_word(o, c.arg(i))) continue;
    if (i + 1 == c.argc() || !bounded::take_pair(o, c.arg(i), c.arg(i + 1))) return c.syntax_error();
    ++i;
  }
  o.is_float ? bounded::increment<bounded::Floats>(c, o) : bounded::increment<bounded::Integers>(c, o);
}

}  // namespace guccho::commands::handlers
