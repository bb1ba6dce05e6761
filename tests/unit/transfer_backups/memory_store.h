// A store in memory that can fail, and backups with real files in it.
#pragma once

#include <fmt/format.h>

#include <map>

#include "operator/transfer/backups/lineage.h"
#include "operator/transfer/backups/prune.h"
#include "operator/transfer/client/topology.h"
#include "operator/transfer/store/digest.h"

namespace guccho::transfer {

class MemoryStore final : public Store {
 public:
  struct Content {
    std::string bytes;
    UnixMillis modified{};
    bool is_archived = false;
  };
  std::map<std::string, Content> files;
  UnixMillis now{std::chrono::days(20'000)};
  int64_t changes_left = INT64_MAX;  // further writes and removals fail
  bool is_full = false;

  std::string path_of(std::string_view name) const override { return fmt::format("place/{}", name); }
  Result<std::vector<StoredFile>> list() override { return list_below("", 1); }
  Result<std::vector<StoredFile>> list_folder(const std::string& folder) override {
    return list_below(folder + "/", 0);
  }
  Result<std::unique_ptr<NewFile>> create(const std::string& name) override {
    if (changes_left-- <= 0) return fail("the store is down");
    if (is_full) return fail("the store is full");
    return std::make_unique<File>(files[name] = {.modified = now});
  }
  Status read(const StoredFile& file, const TakeBytes& take) override {
    const Content& content = files.at(file.name);
    return content.is_archived ? fail("archived") : take(content.bytes);
  }
  Status remove(const std::string& name) override {
    const std::lock_guard lock(removal_);
    if (changes_left-- <= 0) return fail("the store is down");
    files.erase(name);
    return {};
  }

  // As `guccho backup` stores it, or as 0.2.0 did. A file in `manifest` gives the place in the log.
  Manifest add(Manifest manifest, uint64_t keys, bool is_old = false) {
    std::string rdb = "REDIS0010";
    for (uint64_t key = 0; key < keys; ++key) rdb += fmt::format("{}\4{:04}\1v", '\0', key);
    rdb += '\xff' + std::string(8, '\0');
    static const SlotSet kAll = all_slots();
    const BackupFile place = manifest.files.empty() ? BackupFile() : manifest.files.front();
    manifest.files = {{shard_file_name(0, 0), rdb.size(), sha256_of(rdb), kAll, keys, *manifest.nodes.begin(),
                       place.history, place.offset, place.root, place.timelines}};
    if (!is_old) link_to_predecessors(manifest, read_catalog(*this)->backups);
    std::string text = print_manifest(manifest);
    if (is_old) text.erase(text.find("\"cluster\""), text.find("\"files\"") - text.find("\"cluster\""));
    files[shard_of(manifest.id)] = {rdb, now};
    files[manifest.id + "/manifest.json"] = {text, now};
    return manifest;
  }
  // One segment for each count of keys. Returns the names of the files.
  std::vector<std::string> add_chain(const Manifest& base, const std::vector<uint64_t>& keys, bool is_closed) {
    std::vector<std::string> names;
    SegmentHead head = head_of_base(base);
    head.sha256 = sha256_of("");
    for (const uint64_t count : keys) {
      head.coverage.add_checkpoint(head.moments[0].times[0] += Millis(1000), count);
      const std::string line = print_segment_head(head);
      head.previous = segment_name(names.size() + 1, line);
      files[names.emplace_back(base.id + "/log/" + head.previous)] = {line, now};
    }
    if (is_closed)
      files[names.emplace_back(base.id + "/chain.json")] = {print_chain_end({head.previous, head.coverage}), now};
    return names;
  }
  static std::string shard_of(const std::string& id) { return id + "/" + shard_file_name(0, 0); }
  bool has(const std::string& id) const {
    return files.contains(id + "/manifest.json") && files.contains(shard_of(id));
  }
  // Only verify() can see this.
  void corrupt(const std::string& id) { files.at(shard_of(id)).bytes[0] = '?'; }
  Result<Pruned> pruned(const PruneOrder& order, Millis clock_error = {}) {
    Progress progress([](const std::string&) {});
    return prune(*this, order, now + clock_error, {{}, progress});
  }

 private:
  std::vector<StoredFile> list_below(const std::string& prefix, int depth) const {
    std::vector<StoredFile> out;
    for (const auto& [name, content] : files) {
      if (name.starts_with(prefix) && std::ranges::count(std::string_view(name).substr(prefix.size()), '/') <= depth)
        out.push_back({name, content.bytes.size(), content.modified});
    }
    return out;
  }

  std::mutex removal_;  // several threads remove segments

  struct File final : NewFile {
    explicit File(Content& into) : content(into) {}
    Status write(std::string_view bytes) override { return content.bytes += bytes, Status(); }
    Status finish(const std::function<void(uint64_t)>&) override { return {}; }
    Content& content;
  };
};

}  // namespace guccho::transfer
