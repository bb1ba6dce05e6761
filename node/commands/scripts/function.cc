// FUNCTION: the node's function libraries. What changes them runs in the exclusive section.
#include <algorithm>
#include <chrono>
#include <optional>
#include <string>
#include <vector>

#include "node/base/crc.h"
#include "node/base/glob.h"
#include "node/commands/help.h"
#include "node/commands/host.h"
#include "node/commands/meter.h"
#include "node/commands/scripts/handlers.h"
#include "node/commands/text.h"
#include "node/rdb/functions.h"
#include "node/scripting/catalog.h"
#include "node/scripting/engine.h"
#include "node/scripting/running.h"

namespace guccho::commands {
namespace {

using scripting::Catalog;

void reply_flags(resp::ReplyWriter& reply, uint32_t flags) {
  size_t count = 0;
  for (const auto& f : scripting::kFlagNames) count += (flags & f.flag) != 0 ? 1 : 0;
  reply.set(count);
  for (const auto& f : scripting::kFlagNames) {
    if ((flags & f.flag) != 0) reply.simple(f.name);
  }
}

void reply_library(resp::ReplyWriter& reply, const scripting::Library& library, bool with_code) {
  reply.map(with_code ? 4 : 3);
  reply.bulk("library_name");
  reply.bulk(library.name);
  reply.bulk("engine");
  reply.bulk("LUA");
  reply.bulk("functions");
  reply.array(library.functions.size());
  for (const scripting::FunctionInfo& f : library.functions) {
    reply.map(3);
    reply.bulk("name");
    reply.bulk(f.name);
    reply.bulk("description");
    f.description ? reply.bulk(*f.description) : reply.null();
    reply.bulk("flags");
    reply_flags(reply, f.flags);
  }
  if (!with_code) return;
  reply.bulk("library_code");
  reply.bulk(library.code);
}

struct Policy {
  Catalog::OnCollision on_collision = Catalog::OnCollision::kRefuse;
  bool flush = false;
};
std::optional<Policy> policy_of(const Context& c) {
  if (c.argc() == 3 || equals_ignore_case("append", c.arg(3))) return Policy{};
  if (equals_ignore_case("replace", c.arg(3))) return Policy{Catalog::OnCollision::kReplace, false};
  if (equals_ignore_case("flush", c.arg(3))) return Policy{Catalog::OnCollision::kRefuse, true};
  return std::nullopt;
}

}  // namespace

namespace handlers {

void function_delete(Context& c) {
  if (!c.host.functions.remove(c.arg(2))) return c.reply.error("ERR Library not found");
  c.mark_dirty();
  c.reply.ok();
}

void function_dump(Context& c) {
  std::string payload;
  for (const auto& [name, library] : c.host.functions.current()->by_name) {
    rdb::append_function(payload, library->code);
  }
  rdb::append_payload_footer(payload);
  c.reply.bulk(payload);
}

void function_flush(Context& c) {
  if (c.argc() > 3) return subcommand_syntax_error(c);
  if (c.argc() == 3 && !equals_ignore_case("sync", c.arg(2)) && !equals_ignore_case("async", c.arg(2))) {
    return c.reply.error("ERR FUNCTION FLUSH only supports SYNC|ASYNC option");
  }
  c.host.functions.flush();
  c.mark_dirty();
  c.reply.ok();
}

void function_kill(Context& c) {
  const std::string_view error = c.host.busy_scripts.kill(true);
  error.empty() ? c.reply.ok() : c.reply.error(error);
}

void function_list(Context& c) {
  std::optional<std::string_view> pattern;
  bool with_code = false;
  for (size_t i = 2; i < c.argc(); ++i) {
    if (!with_code && equals_ignore_case("withcode", c.arg(i))) {
      with_code = true;
    } else if (!pattern && equals_ignore_case("libraryname", c.arg(i))) {
      if (i + 1 == c.argc()) return c.reply.error("ERR library name argument was not given");
      pattern = c.arg(++i);
    } else {
      return c.reply.error("ERR Unknown argument " + std::string(c.arg(i)));
    }
  }
  const scripting::LibrariesPtr libraries = c.host.functions.current();
  const size_t mark = c.reply.begin_deferred();
  size_t count = 0;
  for (const auto& [name, library] : libraries->by_name) {
    if (pattern && !glob_match(*pattern, name, true)) continue;
    reply_library(c.reply, *library, with_code);
    ++count;
  }
  c.reply.end_array(mark, count);
}

void function_load(Context& c) {
  auto policy = Catalog::OnCollision::kRefuse;
  for (size_t i = 2; i + 1 < c.argc(); ++i) {
    if (!equals_ignore_case("replace", c.arg(i))) {
      return c.reply.error("ERR Unknown option given: " + std::string(c.arg(i)));
    }
    policy = Catalog::OnCollision::kReplace;
  }
  const std::string code(c.arg(c.argc() - 1));
  const bool adopts = c.host.functions.adopt_copies({&code, 1});
  const Result<std::string> name =
      c.host.functions.load(code, adopts ? Catalog::OnCollision::kReplace : policy, !c.caller.from_primary);
  if (!name) return c.reply.error(scripting::error_reply(name.error()));
  if (adopts) c.replicate_as({"FUNCTION", "LOAD", "REPLACE", code});
  c.mark_dirty();
  c.reply.bulk(*name);
}

void function_restore(Context& c) {
  if (c.argc() > 4) return subcommand_syntax_error(c);
  std::optional<Policy> policy = policy_of(c);
  if (!policy) {
    return c.reply.error("ERR Wrong restore policy given, value should be either FLUSH, APPEND or REPLACE.");
  }
  const std::optional<std::string_view> body = rdb::payload_body(c.arg(2));
  if (!body) return c.reply.error("ERR DUMP payload version or checksum are wrong");
  const Result<std::vector<std::string>> codes = [&] {
    const Meter::PureSection decoding;
    return rdb::read_functions(*body);
  }();
  if (!codes) return c.reply.error("ERR " + codes.error().text);
  const bool adopts = c.host.functions.adopt_copies(*codes) && !policy->flush;
  if (adopts) policy->on_collision = Catalog::OnCollision::kReplace;
  if (Status s = c.host.functions.restore(*codes, policy->on_collision, policy->flush, !c.caller.from_primary); !s) {
    return c.reply.error(scripting::error_reply(s.error()));
  }
  // Replicas get it in our RDB version, whichever it came in.
  std::string payload(*body);
  rdb::append_payload_footer(payload);
  std::vector<std::string_view> request(c.args.begin(), c.args.end());
  request[2] = payload;
  if (adopts) request = {"FUNCTION", "RESTORE", payload, "REPLACE"};
  c.replicate_as(request);
  c.mark_dirty();
  c.reply.ok();
}

void function_stats(Context& c) {
  const scripting::BusyScriptPtr running = c.host.busy_scripts.one();
  if (running && !running->is_function) return c.reply.error(running->refusal());
  c.reply.map(2);
  c.reply.bulk("running_script");
  if (running) {
    const auto ran = std::chrono::steady_clock::now() - running->started;
    c.reply.map(3);
    c.reply.bulk("name");
    c.reply.bulk(running->name);
    c.reply.bulk("command");
    c.reply.array(running->command.size());
    for (const std::string& word : running->command) c.reply.bulk(word);
    c.reply.bulk("duration_ms");
    c.reply.integer(std::chrono::duration_cast<std::chrono::milliseconds>(ran).count());
  } else {
    c.reply.null();
  }
  const scripting::LibrariesPtr libraries = c.host.functions.current();
  c.reply.bulk("engines");
  c.reply.map(1);
  c.reply.bulk("LUA");
  c.reply.map(2);
  c.reply.bulk("libraries_count");
  c.reply.integer(static_cast<int64_t>(libraries->by_name.size()));
  c.reply.bulk("functions_count");
  c.reply.integer(static_cast<int64_t>(libraries->functions.size()));
}

void function_help(Context& c) {
  reply_help(c, {"LOAD [REPLACE] <FUNCTION CODE>",
                 "    Compiles a Lua library, registers its functions, and replies with its name.",
                 "    The code begins with `#!lua name=<library>`. REPLACE allows a name that is",
                 "    loaded already.",
                 "DELETE <LIBRARY NAME>",
                 "    Unloads the library with all its functions.",
                 "LIST [LIBRARYNAME PATTERN] [WITHCODE]",
                 "    Describes the libraries, with each function's name, description and flags.",
                 "    LIBRARYNAME selects libraries by a glob pattern, and WITHCODE adds their",
                 "    source.",
                 "STATS",
                 "    Reports a function that runs too long, with its command and its time so far,",
                 "    and counts the libraries and functions.",
                 "KILL",
                 "    Stops a function that runs too long, unless it has written already.",
                 "FLUSH [ASYNC|SYNC]",
                 "    Unloads every library. ASYNC and SYNC act alike.",
                 "DUMP",
                 "    Encodes the code of all libraries as a payload for RESTORE.",
                 "RESTORE <PAYLOAD> [FLUSH|APPEND|REPLACE]",
                 "    Loads the libraries in a payload of DUMP. The last word says what happens to",
                 "    those that are loaded already:",
                 "    * APPEND, the default: they stay, and a name that is taken is an error.",
                 "    * REPLACE: they stay, unless the payload has a library of the same name.",
                 "    * FLUSH: all of them are unloaded."});
}

}  // namespace handlers
}  // namespace guccho::commands
