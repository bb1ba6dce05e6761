// Runs and words the result of recover.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <array>

#include "node/base/encoding.h"
#include "node/base/words.h"
#include "operator/app/transfer_commands.h"
#include "operator/transfer/backups/manifest.h"
#include "operator/transfer/recover/recover.h"

namespace guccho::ops::app {
namespace {

using transfer::KeyState;
using transfer::RecoveredFile;

struct StateName {
  KeyState state;
  const char* word;
  const char* meaning;
};
constexpr std::array<StateName, 4> kKeyStates = {{
    {KeyState::kAbsent, "absent", "absent from the cluster"},
    {KeyState::kEqual, "equal", "equal to the cluster's"},
    {KeyState::kDifferent, "different", "different from the cluster's"},
    {KeyState::kDeleted, "deleted", "deleted by these writes, which recover does not repeat"},
}};

constexpr const char* kOnlyCommands =
    "  Release 0.4.0 kept these commands, and not the keys. Read them with less, in the folder set-aside of that "
    "node.\n"
    "  Do not replay them: some may delete keys that have moved, and a client may have repeated others.";

void print_key(bool as_json, const transfer::SetAsideFile& file, KeyState state, Database db, std::string_view key) {
  const char* word = kKeyStates.at(static_cast<size_t>(state)).word;
  if (as_json) {
    const OrderedJson line = {{"file", file.name}, {"state", word}, {"db", db.value}, {"key", quote_word(key)}};
    fmt::print("{}\n", line.dump(-1, ' ', false, OrderedJson::error_handler_t::replace));
  } else {
    fmt::print("{} {} {} {}\n", printable(file.name), word, db.value, printable(quote_word(key)));
  }
}

void describe_keys(const RecoveredFile& done, TransferResult& out, OrderedJson& json) {
  for (const auto& [state, word, meaning] : kKeyStates) {
    const RecoveredFile::Keys& keys = done.keys_in(state);
    json[word] = keys.count;
    if (keys.count == 0 && state == KeyState::kDeleted) continue;
    const bool shows_names = keys.count != 0 && state != KeyState::kEqual;
    out.lines.push_back(fmt::format("  {:>8} {}{}{}{}", keys.count, meaning, shows_names ? ": " : "",
                                    shows_names ? fmt::format("{}", fmt::join(keys.examples, " ")) : "",
                                    shows_names && keys.count > keys.examples.size() ? " ..." : ""));
  }
  json.update({{"expired", done.expired}, {"inNewerFiles", done.superseded}, {"written", done.written}});
  if (done.written != 0) out.lines.push_back(fmt::format("  {:>8} of these are now written", done.written));
  if (done.expired != 0) out.lines.push_back(fmt::format("  {:>8} expired since", done.expired));
  if (done.superseded != 0) out.lines.push_back(fmt::format("  {:>8} taken from a newer file above", done.superseded));
}

void describe_file(const RecoveredFile& done, TransferResult& out) {
  const transfer::SetAsideFile& file = done.file;
  const std::string time = transfer::time_text(file.written);
  OrderedJson json = {{"name", file.name}, {"node", file.node_name()}, {"nodeId", file.node.id}, {"bytes", file.bytes},
                      {"time", time},      {"reason", done.reason}};
  out.lines.push_back(fmt::format("{} on {}, {}", file.name, file.node_name(), size_text(file.bytes)));
  out.lines.push_back(fmt::format("  set aside at {}: {}", time, done.reason));
  if (file.has_only_commands()) {
    for (std::string& line : transfer::words_in(kOnlyCommands, '\n')) out.lines.push_back(std::move(line));
  } else if (done.error.empty()) {
    describe_keys(done, out, json);
  } else {
    out.lines.push_back("  failed: " + done.error);
    json["error"] = done.error;
    out.is_good = false;
  }
  out.lines.emplace_back();
  out.json["files"].push_back(std::move(json));
}

void summarize(const Transfer& command, const std::vector<RecoveredFile>& files, TransferResult& out) {
  uint64_t absent = 0;
  uint64_t different = 0;
  uint64_t written = 0;
  std::string discards;
  for (const RecoveredFile& done : files) {
    absent += done.keys_in(KeyState::kAbsent).count;
    different += done.keys_in(KeyState::kDifferent).count;
    written += done.written;
    const std::string flag = " --discard " + done.file.name;
    if (done.error.empty() && !discards.contains(flag)) discards += flag;
  }
  const bool applies = command.apply || command.overwrite;
  out.json.update({{"outcome", applies ? "Recovered" : "Compared"},
                   {"absent", absent},
                   {"different", different},
                   {"written", written}});
  out.lines.push_back(applies ? fmt::format("wrote {} keys, and deleted none", written) : "nothing was changed");
  const auto has_failed = [](const RecoveredFile& done) { return !done.error.empty(); };
  if (!applies && std::any_of(files.begin(), std::prev(files.end()), has_failed))
    out.lines.emplace_back("--apply writes no key of a file that is older than a failed one, unless --file names it");
  if (absent != 0) {
    if (!applies)
      out.lines.push_back(fmt::format("--apply adds the {} absent keys, and --match selects some of them", absent));
    out.lines.emplace_back(
        "an absent key may have been deleted on purpose after it was set aside. --list names all keys");
  }
  if (different != 0 && !command.overwrite) {
    out.lines.push_back(
        fmt::format("--overwrite also replaces the {} different keys, although the cluster's may be newer", different));
  }
  const bool has_seen_all = command.patterns.empty() && command.databases.empty();
  if (has_seen_all && (applies || absent == 0) && !discards.empty())
    out.lines.push_back("when you have the keys that you need, these flags remove the files:" + discards);
}

Status discard_files(transfer::Cluster& cluster, const transfer::SetAsideFiles& found, const transfer::Run& run,
                     TransferResult& out) {
  out.json["outcome"] = "Discarded";
  for (const transfer::SetAsideFile& file : found.files) {
    if (Status removed = transfer::discard_set_aside_file(cluster, file, run); !removed) return removed;
    out.lines.push_back(fmt::format("removed {} from {}", file.name, file.node_name()));
    out.json["files"].push_back({{"name", file.name}, {"node", file.node_name()}, {"nodeId", file.node.id}});
  }
  return {};
}

}  // namespace

Result<TransferResult> do_recover(const Transfer& command, TransferParts& parts, const transfer::Run& run) {
  const Result<transfer::SetAsideFiles> found =
      transfer::find_set_aside_files(*parts.cluster, command.discards.empty() ? command.files : command.discards, run);
  if (!found) return transfer::error_of(found);
  TransferResult out{{}, {{"outcome", "NoFiles"}, {"files", OrderedJson::array()}, {"nodesNotSearched", found->gaps}}};
  if (!command.discards.empty()) {
    if (const Status removed = discard_files(*parts.cluster, *found, run, out); !removed)
      return transfer::error_of(removed);
  } else if (found->files.empty()) {
    out.lines.push_back(fmt::format("none of the {} nodes that were searched has set keys aside", found->nodes));
  } else {
    transfer::RecoverOrder order{parts.merge.selection, command.apply || command.overwrite, command.overwrite};
    if (command.list) order.on_key = std::bind_front(print_key, command.json);
    const std::vector<RecoveredFile> files = transfer::recover(*parts.cluster, found->files, order, run);
    for (const RecoveredFile& done : files) describe_file(done, out);
    summarize(command, files, out);
  }
  for (const std::string& gap : found->gaps) out.lines.push_back("not searched: " + gap);
  out.is_good = out.is_good && found->gaps.empty();
  return out;
}

}  // namespace guccho::ops::app
