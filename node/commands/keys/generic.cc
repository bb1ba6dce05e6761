// Keys of any type: deleting, renaming, asking. Expiry is in expire.cc, walks over all keys in scan.cc.
#include <algorithm>

#include "node/commands/each_key.h"
#include "node/commands/help.h"
#include "node/commands/host.h"
#include "node/commands/keys/handlers.h"
#include "node/commands/numbers.h"
#include "node/commands/ranges.h"
#include "node/commands/room.h"
#include "node/commands/text.h"
#include "node/commands/times.h"
#include "node/commands/type_commands.h"
#include "node/store/keyspace.h"

namespace guccho::commands::handlers {
namespace {

using store::Entry;
using store::KeyRef;

// DEL and UNLINK: the store frees large values later in either case.
void remove(Context& c) {
  int64_t removed = 0;
  for_each_key(c, 1, [&](const KeyRef& key, size_t) {
    if (c.find_for_write(key) == nullptr) return;
    c.data(key).erase(key);
    c.changed(key.bytes, config::kNotifyGeneric, "del");
    ++removed;
  });
  c.reply.integer(removed);
}

void rename(Context& c, bool only_if_new) {
  const KeyRef from = c.key(1);
  const KeyRef to = c.key(2);
  const Entry* entry = c.find_for_write(from);
  if (entry == nullptr) return c.reply.error("ERR no such key");
  const bool by_copy = from.slot != to.slot && (&c.data(from) != &c.data(to) || c.data(from).snapshot_active());
  const size_t copied_bytes = by_copy ? c.data(from).memory_usage(*entry) : 0;
  const bool same = from.bytes == to.bytes;
  const bool taken = same || c.find_for_write(to) != nullptr;
  if (only_if_new && taken) return c.reply.integer(0);
  if (!same) {
    if (!check_room(c, copied_bytes)) return;
    const store::Type type = c.data(to).move_from(c.data(from), from, to)->type();
    commands_of(type).after_rename(c, from, to);
    c.created(to.bytes);
    c.changed(from.bytes, config::kNotifyGeneric, "rename_from");
    c.changed(to.bytes, config::kNotifyGeneric, "rename_to");
  }
  only_if_new ? c.reply.integer(1) : c.reply.ok();
}

bool is_lfu(const config::Config& config) {
  return config.maxmemory_policy == config::MaxmemoryPolicy::kAllkeysLfu ||
         config.maxmemory_policy == config::MaxmemoryPolicy::kVolatileLfu;
}

// The entry that OBJECT is about; null after a null reply.
Entry* find_object(Context& c) {
  Entry* entry = c.peek(c.key(2));
  if (entry == nullptr) c.reply.null();
  return entry;
}

}  // namespace

void del(Context& c) {
  remove(c);
}
void unlink(Context& c) {
  remove(c);
}

void exists(Context& c) {
  int64_t count = 0;
  for_each_key(c, 1, [&](const KeyRef& key, size_t) { count += c.peek(key) != nullptr ? 1 : 0; });
  c.reply.integer(count);
}

void touch(Context& c) {
  int64_t count = 0;
  for_each_key(c, 1, [&](const KeyRef& key, size_t) { count += c.find_for_read(key) != nullptr ? 1 : 0; });
  c.reply.integer(count);
}

void type(Context& c) {
  const Entry* entry = c.peek(c.key(1));
  c.reply.simple(entry != nullptr ? store::type_name(entry->type()) : "none");
}

void rename(Context& c) {
  rename(c, false);
}
void renamenx(Context& c) {
  rename(c, true);
}

void object_encoding(Context& c) {
  const Entry* entry = find_object(c);
  if (entry != nullptr) c.reply.bulk(store::encoding_name(entry->encoding()));
}

// Values are never shared between keys.
void object_refcount(Context& c) {
  if (find_object(c) != nullptr) c.reply.integer(1);
}

void object_idletime(Context& c) {
  const Entry* entry = find_object(c);
  if (entry == nullptr) return;
  if (is_lfu(c.config)) {
    return c.reply.error(
        "ERR An LFU maxmemory policy is selected, idle time not tracked. Please note that when switching between "
        "policies at runtime LRU and LFU data will take some time to adjust.");
  }
  c.reply.integer(c.data().idle_seconds(*entry));
}

void object_freq(Context& c) {
  const Entry* entry = find_object(c);
  if (entry == nullptr) return;
  if (!is_lfu(c.config)) {
    return c.reply.error(
        "ERR An LFU maxmemory policy is not selected, access frequency not tracked. Please note that when switching "
        "between policies at runtime LRU and LFU data will take some time to adjust.");
  }
  c.reply.integer(c.data().frequency(*entry));
}

void object_help(Context& c) {
  reply_help(c, {"ENCODING <key>",
                 "    Names the form in which the key's value is stored.",
                 "FREQ <key>",
                 "    Tells the key's LFU counter, which grows with the logarithm of its accesses.",
                 "    Needs an LFU `maxmemory-policy`.",
                 "IDLETIME <key>",
                 "    Tells how many seconds ago the key was last used. Refused under an LFU",
                 "    `maxmemory-policy`.",
                 "REFCOUNT <key>",
                 "    Replies 1 if the key exists, because Guccho shares no values between keys."});
}

// In EXEC and scripts nothing can wait: there it answers how many replicas have everything by now.
void wait(Context& c) {
  if (!c.is_primary) {
    return c.reply.error(
        "ERR WAIT cannot be used with replica instances. Please also note that since Redis 4.0 if a replica is "
        "configured to be writable (which is not the default) writes to replicas are just local and are not "
        "propagated.");
  }
  const auto replicas = parse_integer(c.arg(1));
  if (!replicas) return c.not_an_integer();
  const auto timeout = read_timeout(c, c.arg(2));
  if (!timeout) return;
  if (!c.caller.in_exec) return c.host.replicas.wait_for_replicas(Acknowledged::kApplied, *replicas, *timeout, c.defer());
  const ReplicationStatus status = c.host.replicas.replication_status();
  c.reply.integer(
      std::ranges::count_if(status.replicas, [&](const auto& link) { return link.acknowledged >= status.offset; }));
}

void waitaof(Context& c) {
  const auto local = parse_integer(c.arg(1));
  if (!local) return c.not_an_integer();
  if (*local < 0 || *local > 1) return c.reply.error("ERR value is out of range, value must between 0 and 1");
  const auto replicas = parse_integer(c.arg(2));
  if (!replicas || *replicas < 0) return c.reply.error("ERR value is out of range, must be positive");
  const auto timeout = read_timeout(c, c.arg(3));
  if (!timeout) return;
  if (!c.is_primary) {
    return c.reply.error(
        "ERR WAITAOF cannot be used with replica instances. Please also note that writes to replicas are just local "
        "and are not propagated.");
  }
  if (*local > 0 && !c.config.appendonly) {
    return c.reply.error("ERR WAITAOF cannot be used when numlocal is set but appendonly is disabled.");
  }
  const Acknowledged what = *local > 0 ? Acknowledged::kInFileHereToo : Acknowledged::kInFile;
  if (!c.caller.in_exec) return c.host.replicas.wait_for_replicas(what, *replicas, *timeout, c.defer());
  const ReplicationStatus status = c.host.replicas.replication_status();
  c.reply.array(2);
  c.reply.integer(status.in_file >= status.offset ? 1 : 0);
  c.reply.integer(
      std::ranges::count_if(status.replicas, [&](const auto& link) { return link.in_file >= status.offset; }));
}

}  // namespace guccho::commands::handlers
