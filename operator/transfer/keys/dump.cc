// A payload becomes a short RDB stream.
#include "operator/transfer/keys/dump.h"

#include <fmt/format.h>

#include <map>

#include "node/base/clock.h"
#include "node/commands/log_notes.h"
#include "node/rdb/functions.h"
#include "node/rdb/writer.h"
#include "node/resp/reply_reader.h"
#include "operator/transfer/attempt.h"
#include "operator/transfer/keys/series_links.h"

namespace guccho::transfer {
namespace {

constexpr int64_t kFooter = 10;  // of a payload: version and checksum

// Servers before Redis 7 lack PEXPIRETIME, so both are asked.
Status ask_for_key(Connection& server, std::string_view key) {
  Status sent;
  for (const std::string_view command : {"PEXPIRETIME", "PTTL", "DUMP"}) {
    if (sent) sent = server.send({command, key});
  }
  return sent;
}

// Negative: none.
Result<int64_t> read_expiry(Connection& server) {
  const Result<std::string_view> exact = server.reply();
  const int64_t time = exact ? resp::integer_of(*exact) : 0;
  const Result<std::string_view> left = server.reply();
  if (!left) return std::unexpected(left.error());
  const int64_t millis = resp::integer_of(*left);
  return exact ? time : millis < 0 ? millis : (wall_now() + Millis(millis)).time_since_epoch().count();
}

// A payload names its version only at its end. One type alone means something else to Valkey.
bool is_valkey_type(char type) {
  return type == static_cast<char>(rdb::ValueType::kHashTimedValkey);
}

std::string stream_header(bool is_valkey) {
  return is_valkey ? fmt::format("VALKEY{:03}", rdb::kValkeyFormatVersion)
                   : fmt::format("REDIS{:04}", rdb::kNewestReadVersion);
}

Status record_to(ScanRecorder* recorder, std::string_view bytes) {
  return recorder != nullptr ? recorder->append(bytes) : Status();
}

std::string head_of_record(char type, std::string_view name, int64_t expiry) {
  std::string head;
  if (expiry >= 0) {
    head += static_cast<char>(rdb::Opcode::kExpireMillis);
    for (int shift = 0; shift < 64; shift += 8) head += static_cast<char>(expiry >> shift);
  }
  head += type;
  rdb::append_string(head, name, false);
  return head;
}

// The replies to ask_for_key() give these facts before the rest of the payload arrives.
struct KeyHead {
  int64_t expiry = -1;
  int64_t size = -1;  // negative: the key is absent
  bool is_series = false;
};

Result<KeyHead> read_head(Connection& server, std::string_view name) {
  const Result<int64_t> expiry = read_expiry(server);
  const Result<std::string> line = expiry ? server.line() : error_of(expiry);
  if (!line) return error_of(line);
  const int64_t size = number_in(std::string_view(*line).substr(1));
  if (size < 0) return KeyHead();
  if (size <= kFooter) return fail(fmt::format("{}: DUMP of {} gave no payload", server.name(), quoted_key(name)));
  while (server.input().view().size() < kModuleMarkBytes) {
    if (const Status read = server.read_more(); !read) return error_of(read);
  }
  return KeyHead{*expiry, size, is_series_payload(server.input().view())};
}

// `take` gets the payload in pieces, and then its line end.
Status read_payload(Connection& server, const KeyHead& head, const std::function<Status(std::string_view)>& take) {
  constexpr int64_t kLineEnd = 2;
  for (int64_t left = head.size + kLineEnd; left > 0;) {
    if (Status read = server.input().empty() ? server.read_more() : Status(); !read) return read;
    const std::string_view bytes = server.input().view().substr(0, static_cast<size_t>(left));
    if (Status taken = take(bytes); !taken) return taken;
    left -= static_cast<int64_t>(bytes.size());
    server.input().consume(bytes.size());
  }
  return {};
}

std::string place_of(const Connection& server, std::string_view name) {
  return fmt::format("{}, key {}", server.name(), quoted_key(name));
}

Status pass_on(Connection& server, std::string_view name, const KeyHead& head, KeySink& sink, ScanRecorder* recorder) {
  if (head.size < 0) return {};
  if (recorder != nullptr) recorder->note_type(server.input().view().front());
  DumpInput input(place_of(server, name), name, head.expiry, static_cast<uint64_t>(head.size), sink,
                  std::bind_front(record_to, recorder));
  return read_payload(server, head, [&](std::string_view bytes) { return input.feed(bytes); });
}

// A series with links is in memory as a whole.
Status read_key(Connection& server, std::string_view name, KeySink& sink, ScanRecorder* recorder,
                const SeriesLinks& links = {}) {
  const Result<KeyHead> head = read_head(server, name);
  if (!head) return error_of(head);
  if (!head->is_series || links.empty()) return pass_on(server, name, *head, sink, recorder);
  std::string payload;
  const auto collect = [&](std::string_view bytes) {
    payload += bytes;
    return Status();
  };
  if (Status read = read_payload(server, *head, collect); !read) return read;
  payload.resize(static_cast<size_t>(head->size));
  const Result<std::string> linked = add_links(name, std::move(payload), links);
  if (!linked) return fail(fmt::format("{}: {}", place_of(server, name), linked.error().text));
  return DumpInput(place_of(server, name), name, head->expiry, linked->size(), sink,
                   std::bind_front(record_to, recorder))
      .feed(*linked);
}

Status scan_series(Connection& server, std::span<const std::string_view> keys, KeySink& sink, ScanRecorder* recorder) {
  const Result<std::vector<SeriesLinks>> links = ask_links(server, keys);
  Status status = status_of(links);
  for (const std::string_view key : keys) status = status ? ask_for_key(server, key) : status;
  for (size_t i = 0; i < keys.size() && status; ++i) status = read_key(server, keys[i], sink, recorder, (*links)[i]);
  return status;
}

// Only its payload shows that a key is a series, so a series is read again once its links are known.
Status scan_page(Connection& server, std::span<const std::string> keys, KeySink& sink, ScanRecorder* recorder) {
  Status status;
  for (const std::string& key : keys) status = status ? ask_for_key(server, key) : status;
  std::vector<std::string_view> series;
  for (const std::string& key : keys) {
    const Result<KeyHead> head = status ? read_head(server, key) : error_of(status);
    if (!head) return error_of(head);
    if (head->is_series && sink.needs_series_links()) {
      series.push_back(key);
      status = read_payload(server, *head, [](std::string_view /*bytes*/) { return Status(); });
    } else {
      status = pass_on(server, key, *head, sink, recorder);
    }
  }
  return status ? scan_series(server, series, sink, recorder) : status;
}

Result<std::map<uint64_t, uint64_t>> keys_by_database(Connection& server) {
  const Result<std::string_view> info = server.call({"INFO", "keyspace"});
  if (!info) return std::unexpected(info.error());
  std::map<uint64_t, uint64_t> out;
  for (size_t at = info->find("\ndb"); at != std::string_view::npos; at = info->find("\ndb", at + 1)) {
    const std::string_view line = info->substr(at + 3);
    out[static_cast<uint64_t>(number_in(line))] = static_cast<uint64_t>(number_in(line.substr(line.find('=') + 1)));
  }
  return out;
}

Status scan_database(Connection& server, KeySink& sink, const std::function<void(size_t)>& advanced,
                     ScanRecorder* recorder) {
  std::string cursor = "0";
  do {
    const Result<std::string_view> page = server.call({"SCAN", cursor, "COUNT", "100"});
    if (!page) return std::unexpected(page.error());
    resp::Elements parts(*page);
    cursor = resp::text_of(parts.next());
    std::vector<std::string> keys;
    for (resp::Elements names(parts.next()); names.left() > 0;) keys.emplace_back(resp::text_of(names.next()));
    const size_t scanned = keys.size();
    if (sink.has_filter()) std::erase_if(keys, [&](const std::string& key) { return !sink.wants(key); });
    if (Status read = scan_page(server, keys, sink, recorder); !read) return read;
    advanced(scanned);
  } while (cursor != "0");
  return {};
}

// A read-only user may not run FUNCTION DUMP. That does no harm if INFO shows that there is nothing to read.
Status check_no_libraries(Connection& server, const Error& refusal) {
  const Result<std::string_view> info = server.call({"INFO", "memory"});
  if (!info) return std::unexpected(info.error());
  const std::string_view count = info_field(*info, "number_of_libraries");
  if (count == "0" || (count.empty() && is_reply(refusal, "ERR unknown"))) return {};
  return fail(refusal.text + ". The source's function libraries can only be read with the right +function|dump");
}

Status read_libraries(Connection& server, KeySink& sink, ScanRecorder* recorder) {
  const Result<std::string_view> reply = server.call({"FUNCTION", "DUMP"});
  if (!reply && (is_reply(reply.error(), "ERR unknown") || is_reply(reply.error(), "NOPERM")))
    return check_no_libraries(server, reply.error());
  if (!reply) return std::unexpected(reply.error());
  const std::optional<std::string_view> body = rdb::payload_body(resp::text_of(*reply));
  const Result<std::vector<std::string>> codes = body ? rdb::read_functions(*body) : fail("its version is unknown");
  if (!codes) return fail(fmt::format("{}: FUNCTION DUMP: {}", server.name(), codes.error().text));
  Status status = record_to(recorder, *body);
  for (const std::string& code : *codes) status = status ? sink.function(code) : status;
  return status;
}

Status read_indexes(Connection& server, KeySink& sink, ScanRecorder* recorder) {
  const Result<std::optional<int64_t>> count = count_guccho_indexes(server);
  if (!count) return std::unexpected(count.error());
  if (count->value_or(0) == 0) return {};
  const Result<std::string_view> reply = server.call({"CLUSTER", "GETINDEXES"});
  if (!reply) return fail(reply.error().text + ". Index definitions are read with the right +cluster|getindexes");
  std::string field(1, static_cast<char>(rdb::Opcode::kAux));
  rdb::append_string(field, commands::kCatalogField, false);
  rdb::append_string(field, resp::text_of(*reply), false);
  const Status recorded = record_to(recorder, field);
  return recorded ? sink.aux(commands::kCatalogField, resp::text_of(*reply)) : recorded;
}

}  // namespace

std::string ScanRecorder::header() const {
  return stream_header(is_valkey_);
}

void ScanRecorder::note_type(char type) {
  is_valkey_ |= is_valkey_type(type);
}

Status ScanRecorder::append(std::string_view bytes) {
  constexpr size_t kBuffered = size_t{128} << 10;
  buffer_ += bytes;
  return buffer_.size() < kBuffered ? Status() : flush();
}

Status ScanRecorder::flush() {
  return buffer_.empty() ? Status() : take_(std::exchange(buffer_, {}));
}

Result<std::optional<int64_t>> count_guccho_indexes(Connection& server) {
  const Result<std::string_view> info = server.call({"INFO", "guccho"});
  if (!info && server.is_broken()) return std::unexpected(info.error());
  const std::string_view count = info_field(info.value_or(""), "search_indexes");
  return count.empty() ? std::nullopt : std::optional<int64_t>(number_in(count));
}

Status DumpInput::take(std::string_view bytes) {
  const Status fed = input_.feed(bytes);
  return fed && record_ ? record_(bytes) : fed;
}

Status DumpInput::feed(std::string_view bytes) {
  if (at_ == 0 && !bytes.empty()) {
    if (Status fed = input_.feed(stream_header(is_valkey_type(bytes[0]))); !fed) return fed;
    if (Status fed = take(head_of_record(bytes[0], key_, expiry_)); !fed) return fed;
    bytes.remove_prefix(++at_);
  }
  const uint64_t left = size_ - std::min(size_, at_ + kFooter);
  at_ += bytes.size();
  return take(bytes.substr(0, left));
}

Status dump_key(Connection& server, std::string_view key, std::string_view name, KeySink& sink) {
  const Status asked = ask_for_key(server, key);
  return asked ? read_key(server, name, sink, nullptr) : asked;
}

Result<std::vector<std::string_view>> dump_keys(Connection& server, std::span<const std::string_view> keys,
                                                KeySink& sink) {
  std::vector<std::string_view> absent;
  Status status;
  for (const std::string_view key : keys) status = status ? ask_for_key(server, key) : status;
  for (const std::string_view key : keys) {
    const uint64_t before = sink.all_keys();
    status = status ? read_key(server, key, sink, nullptr) : status;
    if (sink.all_keys() == before) absent.push_back(key);
  }
  if (!status) return std::unexpected(status.error());
  return absent;
}

Status scan_keys(Connection& server, KeySink& sink, const std::function<void(size_t)>& advanced,
                 ScanRecorder* recorder) {
  if (Status read = sink.has_filter() ? Status() : read_libraries(server, sink, recorder); !read) return read;
  if (Status read = sink.has_filter() ? Status() : read_indexes(server, sink, recorder); !read) return read;
  const auto databases = keys_by_database(server);
  if (!databases) return std::unexpected(databases.error());
  for (const auto& [database, keys] : *databases) {
    // Some servers refuse SELECT altogether.
    const auto selected =
        database == 0 ? Result<std::string_view>() : server.call({"SELECT", std::to_string(database)});
    Status status = selected ? sink.select(database) : std::unexpected(selected.error());
    std::string select(1, static_cast<char>(rdb::Opcode::kSelectDb));
    rdb::append_length(select, database);
    if (status) status = record_to(recorder, select);
    if (status) status = scan_database(server, sink, advanced, recorder);
    if (!status) return status;
  }
  return recorder != nullptr ? recorder->flush() : Status();
}

Result<uint64_t> count_keys(Connection& server) {
  const auto databases = keys_by_database(server);
  if (!databases) return std::unexpected(databases.error());
  uint64_t sum = 0;
  for (const auto& [database, keys] : *databases) sum += keys;
  return sum;
}

}  // namespace guccho::transfer
