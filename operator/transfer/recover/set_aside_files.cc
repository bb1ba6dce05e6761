// A node that does not answer hides no other node's files.
#include "operator/transfer/recover/set_aside_files.h"

#include <fmt/format.h>

#include <algorithm>
#include <span>

#include "operator/transfer/keys/key_sink.h"
#include "operator/transfer/shard.h"

namespace guccho::transfer {
namespace {

constexpr Millis kListingPatience{5000};

// A node reads its disk for one client at a time.
Result<std::string_view> call_in_turn(Connection& node, Words request, const std::stop_token& stop) {
  constexpr Millis kPause{5};
  Result<std::string_view> reply = node.call(request);
  for (Millis waited{0}; !reply && is_reply(reply.error(), "TRYAGAIN") && waited < kUsualPatience; waited += kPause) {
    if (!pause_for(stop, kPause)) return fail(std::string(kStopped));
    reply = node.call(request);
  }
  return reply;
}

class DateReader : public KeySink {
 public:
  DateReader() : KeySink(SlotSet()) {}
  Status function(std::string_view /*code*/) override { return {}; }
  std::optional<UnixMillis> date() const { return date_; }

 private:
  void take_field(std::string_view name, std::string_view value) override {
    if (name == "ctime") date_ = UnixMillis(std::chrono::seconds(number_in(value)));
  }
  Status take(Slot /*slot*/, rdb::Record&& /*record*/) override { return {}; }

  std::optional<UnixMillis> date_;
};

// A copy, a restore or a repair of a file changes its modification time. So the time in its header counts.
void read_date(Connection& node, SetAsideFile& file, const std::stop_token& stop) {
  constexpr size_t kHeaderBytes = 256;
  const Result<std::string_view> reply = call_in_turn(node, {"CLUSTER", "SETASIDE", "READ", file.name, "0"}, stop);
  if (!reply) return;
  DateReader header;
  RdbInput input(file.name, header, file.bytes);
  (void)input.feed(resp::text_of(*reply).substr(0, kHeaderBytes));
  file.written = header.date().value_or(file.written);
}

Status list_files(const Cluster& cluster, const ListedNode& member, const Run& run, std::vector<SetAsideFile>& into) {
  Result<Connection> node = cluster.connect(member, run.stop, kListingPatience);
  if (!node) return error_of(node);
  const Result<std::string_view> reply = call_in_turn(*node, {"CLUSTER", "SETASIDE", "LIST"}, run.stop);
  // Redis has no such files.
  if (!reply) return is_reply(reply.error(), "ERR unknown") ? check_release(*node) : error_of(reply);
  const size_t first = into.size();
  for (resp::Elements files(*reply); files.left() != 0;) {
    resp::Elements fields(files.next());
    SetAsideFile& file = into.emplace_back(SetAsideFile{member, std::string(resp::text_of(fields.next()))});
    file.bytes = static_cast<uint64_t>(resp::integer_of(fields.next()));
    file.written = file.modified = UnixMillis(Millis(resp::integer_of(fields.next())));
  }
  for (SetAsideFile& file : std::span(into).subspan(first)) {
    if (!file.has_only_commands()) read_date(*node, file, run.stop);
  }
  return {};
}

// Conditions and log lines name a file by its path.
std::string name_in(const std::string& path) {
  return path.substr(path.rfind('/') + 1);
}

}  // namespace

Result<SetAsideFiles> find_set_aside_files(Cluster& cluster, const std::vector<std::string>& names, const Run& run) {
  const Result<Topology> topology = cluster.topology(run.stop);
  if (!topology) return error_of(topology);
  SetAsideFiles found;
  for (const ListedNode& member : topology->members) {
    const Status listed = list_files(cluster, member, run, found.files);
    if (run.stop.stop_requested()) return fail(std::string(kStopped));
    found.nodes += listed ? 1U : 0U;
    if (!listed) found.gaps.push_back(listed.error().text);
  }
  for (const std::string& name : names) {
    if (std::ranges::count(found.files, name_in(name), &SetAsideFile::name) != 0) continue;
    return fail(fmt::format("no node {}has set aside a file {}", found.gaps.empty() ? "" : "that answers ",
                            quoted_key(name_in(name))));
  }
  std::erase_if(found.files, [&names](const SetAsideFile& file) {
    return !names.empty() && std::ranges::count(names, file.name, name_in) == 0;
  });
  std::ranges::stable_sort(found.files, std::greater(),
                           [](const SetAsideFile& file) { return std::pair(file.written, file.modified); });
  return found;
}

Status read_set_aside_file(const Cluster& cluster, const SetAsideFile& file, Attempt& attempt, const TakeBytes& take) {
  Result<Connection> node = cluster.connect(file.node, attempt.stop());
  if (!node) return error_of(node);
  for (uint64_t offset = 0;;) {
    const Result<std::string_view> reply =
        call_in_turn(*node, {"CLUSTER", "SETASIDE", "READ", file.name, std::to_string(offset)}, attempt.stop());
    if (!reply) return node->is_broken() ? error_of(reply) : attempt.give_up(reply.error().text);
    const std::string_view piece = resp::text_of(*reply);
    if (piece.empty()) return {};
    if (const Status taken = take(piece); !taken) return attempt.give_up(taken.error().text);
    offset += piece.size();
    attempt.progress().add(piece.size());
  }
}

Status discard_set_aside_file(const Cluster& cluster, const SetAsideFile& file, const Run& run) {
  Result<Connection> node = cluster.connect(file.node, run.stop);
  if (!node) return error_of(node);
  return status_of(call_in_turn(*node, {"CLUSTER", "SETASIDE", "DISCARD", file.name}, run.stop));
}

}  // namespace guccho::transfer
