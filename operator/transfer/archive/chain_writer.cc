// The body is read twice, since its hash stands before it.
#include "operator/transfer/archive/chain_writer.h"

#include "operator/transfer/store/digest.h"

namespace guccho::transfer {
namespace {

Coverage::DeletedKeys deleted_between(const SegmentDraft& draft, const Moment& before, const Moment& after) {
  Coverage::DeletedKeys out;
  for (const auto& [stream, run] : draft.deletions) {
    const ShardPoint* begin = before.find(stream);
    const ShardPoint* end = after.find(stream);
    if (begin != nullptr && end != nullptr && run.last >= begin->offset && run.first < end->offset)
      out[run.database] += run.keys;
  }
  return out;
}

// `last` is the chain's checkpoint before the draft.
void extend_coverage(Coverage& coverage, const Moment& last, const SegmentDraft& draft) {
  auto flushes = draft.flushes;
  const Moment* before = &last;
  for (const Moment& moment : draft.moments) {
    std::erase_if(flushes, [&](const auto& each) {
      const ShardPoint* shard = moment.find(each.first);
      const bool has_run = shard != nullptr && each.second.offset < shard->offset;
      if (has_run) coverage.add_flush(each.second.database, moment.times.front());
      return has_run;
    });
    for (const ShardPoint& shard : before->shards) {
      const ShardPoint* next = moment.find(shard.stream);
      if (next == nullptr || next->history != shard.history) coverage.leave_timeline(timeline_of(shard.history));
    }
    const auto deleted =
        moment.keys() < before->keys() ? deleted_between(draft, *before, moment) : Coverage::DeletedKeys();
    for (const UnixMillis time : moment.times) coverage.add_checkpoint(time, moment.keys(), deleted);
    before = &moment;
  }
}

Status give_parts(const SegmentDraft& draft, const TakeBytes& take) {
  for (const SegmentDraft::Part& part : draft.parts) {
    if (Status read = part.file->read(part.begin, part.piece.bytes, take); !read) return read;
  }
  return {};
}

}  // namespace

Status ChainWriter::append(const SegmentDraft& draft) {
  SegmentHead head{
      .previous = last_, .moments = draft.moments, .coverage = head_.coverage, .log_bytes = head_.log_bytes};
  extend_coverage(head.coverage, head_.moments.back(), draft);
  for (const SegmentDraft::Part& part : draft.parts) {
    head.pieces.push_back(part.piece);
    head.log_bytes += part.piece.bytes;
  }
  const GiveBytes plain = std::bind_front(give_parts, std::cref(draft));
  const Packing& packing = base_.manifest->packing;
  if (packing.is_plain()) return store_segment(std::move(head), plain);
  Spool packed;
  if (Status made = pack(packing, plain, std::bind_front(&Spool::append, &packed)); !made) return made;
  return store_segment(std::move(head), [&](const TakeBytes& take) { return packed.read(take); });
}

Status ChainWriter::store_segment(SegmentHead head, const GiveBytes& body) {
  Sha256 digest;
  if (Status read = body([&](std::string_view bytes) { return digest.add(bytes), Status(); }); !read) return read;
  head.sha256 = digest.finish();
  const std::string line = print_segment_head(head);
  const std::string name = segment_name(segment_number(last_) + 1, line);
  const Result<std::unique_ptr<NewFile>> file = store_.create(base_.name_of(kLogFolder) + "/" + name);
  Status status = file ? (*file)->write(line) : error_of(file);
  if (status) status = body(std::bind_front(&NewFile::write, file->get()));
  if (status) status = (*file)->finish([](uint64_t) {});
  if (!status) return status;
  last_ = name;
  head_ = std::move(head);
  return {};
}

Status ChainWriter::close() {
  return write_whole_file(store_, base_.name_of(kChainEndName), print_chain_end({last_, head_.coverage}));
}

}  // namespace guccho::transfer
