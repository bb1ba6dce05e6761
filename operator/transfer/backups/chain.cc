// A segment's name vouches for its head. The head vouches for the body, and names the segment before.
#include "operator/transfer/backups/chain.h"

#include <fmt/format.h>

#include <ranges>

#include "operator/transfer/client/connection.h"
#include "operator/transfer/store/digest.h"

namespace guccho::transfer {
namespace {

constexpr size_t kLongestSegmentHead = size_t{16} << 20;
constexpr uint64_t kMostSegments = 10'000'000;
constexpr size_t kSegmentsAtOnce = 8;

Status for_each_at_once(size_t count, const Run& run, const std::function<Status(size_t)>& work) {
  Attempt attempt(run);
  return attempt.run_at_once(std::min(count, kSegmentsAtOnce), [&](size_t first) {
    Status status;
    for (size_t i = first; i < count && status; i += kSegmentsAtOnce)
      status = attempt.stop().stop_requested() ? fail(std::string(kStopped)) : work(i);
    return status;
  });
}

}  // namespace

Result<ChainReader> ChainReader::open(Store& store, const Backup& base) {
  ChainReader out(store, base);
  const Result<std::vector<StoredFile>> files = store.list_folder(out.folder_);
  if (!files) return error_of(files);
  for (const StoredFile& file : *files) {
    std::string name = file.name.substr(out.folder_.size() + 1);
    if (segment_number(name) != 0) out.listed_[std::move(name)] = file;
  }
  return out;
}

// Two archivers may each have continued the chain. Where a number stands twice, the next segment says which one counts.
Result<std::vector<std::string>> ChainReader::names_up_to(const std::string& last) const {
  if (segment_number(last) > kMostSegments) return fail(path_of(last) + ": its number is too great");
  std::vector<std::string> names(segment_number(last));
  for (const auto& [name, file] : std::views::reverse(listed_)) {
    const uint64_t number = segment_number(name);
    if (number >= names.size() && name != last) continue;
    std::string& chosen = names[number - 1];
    if (!chosen.empty()) {
      const Result<SegmentHead> next = names[number].empty() ? missing(number + 1) : read_head(names[number]);
      if (!next) return error_of(next);
      if (next->previous != name) continue;
    }
    chosen = name;
  }
  return names;
}

std::unexpected<Error> ChainReader::missing(uint64_t number) const {
  return fail(fmt::format("{}: the segment {:09} is missing", store_->path_of(folder_), number));
}

Result<SegmentHead> ChainReader::read_stored(const std::string& name, const TakeBytes& body) const {
  if (!listed_.contains(name)) return missing(segment_number(name));
  std::string line;
  Sha256 digest;
  const Status read = store_->read(listed_.at(name), [&](std::string_view bytes) -> Status {
    if (!line.ends_with('\n')) {
      const size_t size = bytes.contains('\n') ? bytes.find('\n') + 1 : bytes.size();
      line += bytes.substr(0, size);
      bytes.remove_prefix(size);
    }
    if (line.size() > kLongestSegmentHead) return fail(path_of(name) + ": it was changed: it has no head");
    if (bytes.empty()) return {};
    if (!body) return fail("the body is not wanted");
    digest.add(bytes);
    return body(bytes);
  });
  if (!read && (body || !line.ends_with('\n'))) return error_of(read);
  if (segment_name(segment_number(name), line) != name)
    return fail(path_of(name) + ": it was changed: the SHA-256 of its head is not the one in its name");
  Result<SegmentHead> head = parse_segment_head(line);
  if (!head) return fail(fmt::format("{}: {}", path_of(name), head.error().text));
  if (body && digest.finish() != head->sha256)
    return fail(path_of(name) + ": it was changed: its SHA-256 is not the one in its head");
  return head;
}

Result<SegmentHead> ChainReader::read_head(const std::string& name) const {
  return name.empty() ? head_of_base(*base_->manifest) : read_stored(name, {});
}

Result<SegmentHead> ChainReader::read(const std::string& name, const AgeIdentity& identity,
                                      const TakeBytes& take) const {
  Result<SegmentHead> head;
  const GiveBytes give = [&](const TakeBytes& body) { return status_of(head = read_stored(name, body)); };
  const Status unpacked = take ? unpack(path_of(name), base_->manifest->packing, identity, give, take) : Status();
  if (take && unpacked) return head;
  // Damage must not look like a wrong key.
  const Status checked = give([](std::string_view) { return Status(); });
  return checked && !unpacked ? error_of(unpacked) : head;
}

Result<std::optional<std::string>> find_missing_file(Store& store, const Backup& base, const std::string& last) {
  const Result<std::vector<StoredFile>> files = store.list_folder(base.folder);
  if (!files) return error_of(files);
  std::vector<std::string> wanted = {base.name_of(kManifestName)};
  for (const BackupFile& file : base.manifest->files) wanted.push_back(base.name_of(file.name));
  for (const std::string& name : wanted) {
    if (std::ranges::count(*files, name, &StoredFile::name) == 0) return store.path_of(name) + " is missing";
  }
  const Result<ChainReader> reader = ChainReader::open(store, base);
  const Result<std::vector<std::string>> names = reader ? reader->names_up_to(last) : error_of(reader);
  if (!names) return error_of(names);
  const auto hole = std::ranges::find(*names, "");
  if (hole == names->end()) return std::nullopt;
  return reader->missing(static_cast<uint64_t>(hole - names->begin()) + 1).error().text;
}

Status verify_chain(Store& store, const Backup& base, const AgeIdentity& identity, const Run& run) {
  if (!base.chain_problem.empty()) return fail(base.chain_problem);
  if (!base.chain) return {};
  const Result<ChainReader> reader = ChainReader::open(store, base);
  if (!reader) return error_of(reader);
  TakeBytes take;
  if (identity.can_unpack(base.manifest->packing)) take = [](std::string_view) { return Status(); };
  std::set<std::string> verified;
  for (const ChainTip* tip : base.tips()) {
    const Result<std::vector<std::string>> names = reader->names_up_to(tip->last_segment);
    if (!names) return error_of(names);
    run.progress.begin("verifying the log", Progress::Unit::kKeys, names->size());
    Status good = for_each_at_once(names->size(), run, [&](size_t i) -> Status {
      run.progress.add(1);
      const std::string& name = (*names)[i];
      if (verified.contains(name)) return {};
      const auto head = name.empty() ? reader->missing(i + 1) : reader->read(name, identity, take);
      return head && i != 0 && head->previous != (*names)[i - 1] ? reader->missing(i) : status_of(head);
    });
    if (!good) return good;
    verified.insert(names->begin(), names->end());
  }
  return {};
}

Status remove_segments(Store& store, const Backup& base, const Run& run) {
  Result<std::vector<StoredFile>> files = store.list_folder(base.name_of(kLogFolder));
  if (!files) return error_of(files);
  std::erase_if(*files, [](const StoredFile& file) { return !file.name.contains(".segment"); });
  return for_each_at_once(files->size(), run, [&](size_t i) { return store.remove((*files)[i].name); });
}

}  // namespace guccho::transfer
