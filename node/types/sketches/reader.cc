// Reads a sketch from RDB. It decodes a long string as its bytes arrive, and keeps no page that has only zeros.
#include "node/types/sketches/format.h"
#include "node/types/sketches/image.h"

namespace guccho::sketches {
namespace {

class SketchReader final : public rdb::ValueReader {
 public:
  explicit SketchReader(const Format& format) : format_(format) {}

  Status read(rdb::Input& in) override {
    if (!head_) return read_head(in);
    if (long_ && !long_->done()) return continue_string(in);
    return is_in_tables() ? begin_table(in) : read_tail_field(in);
  }
  bool done() const override { return is_done_; }
  size_t bytes() const override { return pages_.size() * kPageBytes; }
  rdb::Value take() override {
    Image::Content content{.head = *head_, .pages = std::exchange(pages_, {})};
    if (is_done_) content.tail = std::move(tail_);
    return std::make_unique<Image>(format_, std::move(content));
  }

 private:
  static constexpr size_t kPieceBytes = size_t{32} << 10;

  uint64_t table_bytes_read() const { return divided_ + undivided_.size(); }
  bool is_in_tables() const { return !table_ends_.empty() && table_bytes_read() < table_ends_.back(); }

  Status read_head(rdb::Input& in) {
    version_ = rdb::version_in_module_id(in.length());
    const Result<Head> head = format_.read_head(in, version_);
    if (!in.whole()) return {};
    if (!head) return std::unexpected(head.error());
    head_ = *head;
    table_ends_ = format_.table_ends(*head);
    return {};
  }

  Status begin_table(rdb::Input& in) {
    const uint64_t size = *std::ranges::upper_bound(table_ends_, table_bytes_read()) - table_bytes_read();
    const std::optional<uint64_t> label = format_.table_label(*head_, size, version_);
    const bool has_right_label = !label || rdb::read_unsigned_field(in) == *label;
    std::optional<rdb::LongString> rest;
    const std::string whole = rdb::begin_string_field(in, kPieceBytes, rest);
    if (!in.whole()) return {};
    if (!has_right_label || (rest ? rest->size() : whole.size()) != size)
      return format_.damaged("has a table of the wrong size");
    long_ = std::move(rest);
    undivided_ += whole;
    divide_into_pages();
    return {};
  }

  Status continue_string(rdb::Input& in) {
    if (!rdb::continue_string_field(in, kPieceBytes, *long_, tail_.empty() ? undivided_ : tail_))
      return format_.damaged("has a damaged compressed string");
    divide_into_pages();
    return {};
  }

  void divide_into_pages() {
    const size_t count = is_in_tables() ? undivided_.size() / kPageBytes * kPageBytes : undivided_.size();
    const std::string_view bytes = std::string_view(undivided_).substr(0, count);
    for (size_t at = 0; at < count; at += kPageBytes) {
      const std::string_view page = bytes.substr(at, kPageBytes);
      if (!is_all_zero(page)) pages_.push_back({divided_ + at, std::string(page)});
    }
    divided_ += count;
    undivided_.erase(0, count);
  }

  // The tails have only doubles and strings.
  Status read_tail_field(rdb::Input& in) {
    const auto tag = rdb::ModuleTag{in.peek_u8()};
    if (tail_.size() > kMaxTailBytes) return format_.damaged("is too large");
    if (tag == rdb::ModuleTag::kString) return begin_tail_string(in);
    if (tag == rdb::ModuleTag::kDouble) {
      const double value = rdb::read_double_field(in);
      if (in.whole()) rdb::append_double_field(tail_, value);
      return {};
    }
    rdb::expect_tag(in, rdb::ModuleTag::kEnd);
    if (!in.whole()) return {};
    is_done_ = true;
    return format_.normalize(*head_, tail_);
  }

  Status begin_tail_string(rdb::Input& in) {
    std::optional<rdb::LongString> rest;
    const std::string whole = rdb::begin_string_field(in, kPieceBytes, rest);
    if (!in.whole()) return {};
    const uint64_t size = rest ? rest->size() : whole.size();
    if (tail_.size() + size > kMaxTailBytes) return format_.damaged("is too large");
    long_ = std::move(rest);
    rdb::append_tag(tail_, rdb::ModuleTag::kString);
    rdb::append_length(tail_, size);
    tail_ += whole;
    return {};
  }

  const Format& format_;
  uint64_t version_ = 0;
  std::optional<Head> head_;
  std::vector<uint64_t> table_ends_;
  std::optional<rdb::LongString> long_;
  uint64_t divided_ = 0;  // the bytes of the tables that precede undivided_
  std::string undivided_;
  std::vector<Image::Page> pages_;
  std::string tail_;
  bool is_done_ = false;
};

}  // namespace

std::unique_ptr<rdb::ValueReader> make_reader(const Format& format) {
  return std::make_unique<SketchReader>(format);
}

}  // namespace guccho::sketches
