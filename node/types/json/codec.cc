// After the key come the module's ID, one tagged string, and the end tag. The string is JSON text in version 3, which
// we write, and CBOR in version 4.
#include "node/types/json/codec.h"

#include "node/rdb/modules.h"
#include "node/types/json/cbor.h"
#include "node/types/json/document.h"
#include "node/types/json/image.h"
#include "node/types/json/printer.h"
#include "node/types/json/splitter.h"

namespace guccho::rdb {
namespace {

constexpr uint64_t kJsonAsText = module_id("ReJSON-RL", 3);
constexpr uint64_t kJsonAsCbor = module_id("ReJSON-RL", 4);

class JsonReader final : public ValueReader {
 public:
  Status read(Input& in) override {
    if (id_ == 0) return read_head(in);
    return long_ && !long_->done() ? read_piece(in) : read_end(in);
  }
  bool done() const override { return done_; }
  size_t bytes() const override { return splitter_->bytes(); }
  Value take() override { return std::make_unique<json::Image>(splitter_->take()); }

 private:
  static constexpr size_t kPieceBytes = size_t{32} << 10;

  static void expect_tag(Input& in, ModuleTag tag) {
    if (in.length() != static_cast<uint64_t>(tag)) in.refuse("a damaged JSON document");
  }

  Status read_head(Input& in) {
    const uint64_t id = in.length();
    expect_tag(in, ModuleTag::kString);
    Input ahead = in;
    ahead.stop_at_long_strings(kPieceBytes);
    const std::string short_string = ahead.last_string();
    long_ = ahead.long_string();
    if (long_) {
      in.take(ahead.position() - in.position());
    } else {
      in = ahead;
    }
    if (!in.whole()) return {};
    id_ = id;
    splitter_.emplace(long_ ? long_->size() : short_string.size());
    return add(short_string);
  }

  Status read_piece(Input& in) {
    const size_t wanted = std::min<uint64_t>(long_->input_left(), kPieceBytes);
    const std::string_view input = Input(in).take(wanted);
    if (input.empty()) {
      in.take(wanted);  // This asks the reader for more input.
      return {};
    }
    std::string piece;
    const Result<size_t> taken = long_->decode(input, kPieceBytes, piece);
    if (!taken || *taken == 0) return fail("the compressed text of a JSON document is damaged");
    in.take(*taken);
    return add(piece);
  }

  Status add(std::string_view piece) {
    if (id_ == kJsonAsText) return splitter_->feed(piece);
    cbor_ += piece;
    return cbor_.size() <= 2 * json::kMostTextBytes ? Status() : fail(std::string(json::kTooLong));
  }

  Status read_end(Input& in) {
    expect_tag(in, ModuleTag::kEnd);
    done_ = in.whole();
    if (!done_) return {};
    if (id_ == kJsonAsCbor) {
      resp::Buffer text;
      if (Status printed = json::print_cbor(text, std::exchange(cbor_, {})); !printed) return printed;
      if (Status fed = splitter_.emplace(text.size()).feed(text.view()); !fed) return fed;
    }
    return splitter_->finish();
  }

  uint64_t id_ = 0;
  std::optional<LongString> long_;
  std::optional<json::Splitter> splitter_;
  std::string cbor_;
  bool done_ = false;
};

std::unique_ptr<ValueReader> make_json_reader(ValueType /*type*/) {
  return std::make_unique<JsonReader>();
}

class JsonCodec final : public Codec {
 public:
  std::span<const TypeInfo> forms() const override {
    static constexpr std::array kForms = {module_form(kJsonAsText, "JSON document", make_json_reader),
                                          module_form(kJsonAsCbor, "JSON document as CBOR", make_json_reader)};
    return kForms;
  }

  Result<Value> decode(const TypeInfo& /*form*/, ValueParts& /*parts*/) const override {
    return fail("JSON documents have their own reader");
  }

  void save(std::string& out, const store::Entry& entry, const WriteOptions& options) const override {
    resp::Buffer text;
    json::print_compact(text, json::root_of(entry));
    append_up_to_text(out, entry, options);
    append_string(out, text.view(), options.compress);
    out.push_back(static_cast<char>(ModuleTag::kEnd));
  }

  ValueForm save_head(std::string& out, const store::Entry& entry, const WriteOptions& options) const override {
    append_up_to_text(out, entry, options);
    append_length(out, json::tree_of(entry)->text_bytes());
    return {.tail = std::string(1, static_cast<char>(ModuleTag::kEnd))};
  }

  void save_items(std::string& out, const ValueForm& /*form*/, store::WalkedItems items,
                  const WriteOptions& /*options*/) const override {
    for (const void* item : items) out += *static_cast<const std::string_view*>(item);
  }

 private:
  static void append_up_to_text(std::string& out, const store::Entry& entry, const WriteOptions& options) {
    append_type_and_key(out, ValueType::kModule, entry, options.compress);
    append_length(out, kJsonAsText);
    append_length(out, static_cast<uint64_t>(ModuleTag::kString));
  }
};

}  // namespace

const Codec& json_codec() {
  static const JsonCodec codec;
  return codec;
}

}  // namespace guccho::rdb
