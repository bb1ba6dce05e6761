// The commands that make a sketch at another node.
#include "node/types/sketches/commands/definition.h"

#include "node/rdb/dump.h"
#include "node/types/sketches/commands/chunks.h"
#include "node/types/sketches/image.h"
#include "node/types/sketches/walk.h"

namespace guccho::sketches {
namespace {

// Sends the header, the pages that are not all zero, and the tail (chunks.h). A type without tables goes by RESTORE.
class SketchRecipe final : public types::Recipe {
 public:
  SketchRecipe(const Format& format, types::Rebuilder& out)
      : Recipe(out, format.names.chunk_command), format_(format) {}

  void begin_walk(const store::Entry& entry) override {
    begin(sketch_of(entry).head());
    tail_ = format_.tail(sketch_of(entry));
  }
  void add_item(const void* item) override {
    const auto& page = *static_cast<const WalkedPage*>(item);
    if (!is_all_zero(page.bytes)) add_page(page.index * kPageBytes, page.bytes);
  }

  Status add_record(rdb::Record& record, types::Spill& /*spill*/) override {
    const Image::Content& part = static_cast<const Image&>(*record.image()).content();
    if (record.first) begin(part.head);
    for (const Image::Page& page : part.pages) add_page(page.offset, page.bytes);
    if (part.tail) tail_ = *part.tail;
    return {};
  }

  void finish() override {
    if (!has_chunks()) return send_payload();
    send_pages();
    if (!tail_.empty()) send_chunk(kTailCursor, tail_);
  }

 private:
  bool has_chunks() const { return !format_.names.chunk_command.empty(); }

  void begin(const Head& head) {
    head_ = head;
    if (has_chunks()) send_chunk(kHeaderCursor, format_.encode_header(head));
  }

  // Neighbouring pages share a chunk.
  void add_page(uint64_t offset, std::string_view bytes) {
    if (offset != pages_end_ || pages_.size() + bytes.size() > kMaxSentChunk) send_pages();
    pages_ += bytes;
    pages_end_ = offset + bytes.size();
  }

  void send_pages() {
    if (!pages_.empty()) send_chunk(cursor_after(pages_end_), pages_);
    pages_.clear();
  }

  void send_chunk(int64_t cursor, std::string_view chunk) {
    out_.send({format_.names.chunk_command, out_.key(), std::to_string(cursor), chunk});
  }

  void send_payload() {
    std::string payload(1, static_cast<char>(rdb::ValueType::kModule));
    rdb::append_length(payload, format_.module_id());
    format_.append_head(payload, head_);
    payload += tail_ + rdb::form_of_module().tail;
    rdb::append_footer(payload, rdb::kWrittenVersion);
    out_.send({"RESTORE", out_.key(), "0", payload});
  }

  const Format& format_;
  Head head_;
  std::string pages_;
  uint64_t pages_end_ = 0;
  std::string tail_;
};

}  // namespace

std::unique_ptr<store::ValueWalk> SketchType::walk(uint64_t id, Slot slot, const store::Entry& entry,
                                                   store::SnapshotSink& sink, store::SlabAllocator& /*alloc*/) const {
  return std::make_unique<Walk>(format_, id, slot, entry, sink);
}

std::unique_ptr<types::Recipe> SketchType::recipe(types::Rebuilder& out) const {
  return std::make_unique<SketchRecipe>(format_, out);
}

types::Definition::Requests SketchType::sample_requests() const {
  const std::string_view command = format_.names.chunk_command;
  return {{command.empty() ? "RESTORE" : command, "", "1", ""}};
}

}  // namespace guccho::sketches
