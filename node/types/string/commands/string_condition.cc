// Comparing a string or its digest; DIGEST, DELEX and DELIFEQ.
#include "node/types/string/commands/string_condition.h"

#include <fmt/core.h>

#include "node/commands/text.h"
#include "node/store/keyspace.h"
#include "node/types/string/commands/handlers.h"
#include "node/types/string/string_value.h"

#define XXH_INLINE_ALL
#include <xxhash.h>

namespace guccho::commands {
namespace {

std::string digest_of(const store::Entry& entry) {
  store::IntText scratch;
  const std::string_view bytes = store::string_bytes(entry, scratch);
  return fmt::format("{:016x}", XXH3_64bits(bytes.data(), bytes.size()));
}

void delete_if(Context& c, const store::KeyRef& key, std::optional<bool> holds) {
  if (!holds) return;
  c.reply.integer(*holds ? 1 : 0);
  if (!*holds) return;
  c.data(key).erase(key);
  c.changed(key.bytes, config::kNotifyGeneric, "del");
  c.replicate_as({"DEL", key.bytes});
}

}  // namespace

std::optional<StringCondition> StringCondition::named(std::string_view word, std::string_view operand) {
  if (equals_ignore_case("ifeq", word)) return StringCondition{operand, false, true};
  if (equals_ignore_case("ifne", word)) return StringCondition{operand, false, false};
  if (equals_ignore_case("ifdeq", word)) return StringCondition{operand, true, true};
  if (equals_ignore_case("ifdne", word)) return StringCondition{operand, true, false};
  return std::nullopt;
}

std::optional<bool> StringCondition::holds(Context& c, const store::Entry* entry) const {
  if (entry == nullptr) return !equal;
  store::IntText scratch;
  if (!of_digest) return (store::string_bytes(*entry, scratch) == operand) == equal;
  const std::string digest = digest_of(*entry);
  if (operand.size() == digest.size()) return equals_ignore_case(digest, operand) == equal;
  c.reply.error("ERR must be exactly 16 hexadecimal characters");
  return std::nullopt;
}

namespace handlers {

void digest(Context& c) {
  const store::Entry* entry = c.find_for_read(c.key(1));
  if (entry == nullptr) return c.reply.null();
  if (entry->type() != store::Type::kString) return c.wrong_type();
  c.reply.bulk(digest_of(*entry));
}

void delifeq(Context& c) {
  const store::KeyRef key = c.key(1);
  const store::Entry* entry = c.find_for_write(key);
  if (entry != nullptr && entry->type() != store::Type::kString) return c.wrong_type();
  delete_if(c, key, StringCondition{c.arg(2)}.holds(c, entry));
}

void delex(Context& c) {
  if (c.argc() != 2 && c.argc() != 4) return c.wrong_arity();
  const store::KeyRef key = c.key(1);
  const store::Entry* entry = c.find_for_write(key);
  if (entry == nullptr || c.argc() == 2) return delete_if(c, key, entry != nullptr);
  if (entry->type() != store::Type::kString)
    return c.reply.error("ERR Key should be of string type if conditions are specified");
  const auto condition = StringCondition::named(c.arg(2), c.arg(3));
  if (!condition) return c.reply.error("ERR Invalid condition. Use IFEQ, IFNE, IFDEQ, or IFDNE");
  delete_if(c, key, condition->holds(c, entry));
}

}  // namespace handlers
}  // namespace guccho::commands
