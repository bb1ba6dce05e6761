// After the key come the module's ID, one tagged string, and the end tag. The string is JSON text in version 3, which
// we write, and CBOR in version 4.
#include "node/types/json/codec.h"

#include "node/rdb/module_fields.h"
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

  Status read_head(Input& in) {
    const uint64_t id = in.length();
    const std::string short_string = begin_string_field(in, kPieceBytes, long_);
    if (!in.whole()) return {};
    id_ = id;
    splitter_.emplace(long_ ? long_->size() : short_string.size());
    return add(short_string);
  }

  Status read_piece(Input& in) {
    std::string piece;
    if (!continue_string_field(in, kPieceBytes, *long_, piece))
      return fail("the compressed text of a JSON document is damaged");
    return in.whole() ? add(piece) : Status();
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
    static constexpr std::array kForms = {
        module_form(kJsonAsText, store::Type::kJson, "JSON document", make_json_reader),
        module_form(kJsonAsCbor, store::Type::kJson, "JSON document as CBOR", make_json_reader)};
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
    append_tag(out, ModuleTag::kEnd);
  }

  ValueForm save_head(std::string& out, const store::Entry& entry, const WriteOptions& options) const override {
    append_up_to_text(out, entry, options);
    append_length(out, json::tree_of(entry)->text_bytes());
    return form_of_module();
  }

  void save_items(std::string& out, const ValueForm& /*form*/, store::WalkedItems items,
                  const WriteOptions& /*options*/) const override {
    for (const void* item : items) out += *static_cast<const std::string_view*>(item);
  }

 private:
  static void append_up_to_text(std::string& out, const store::Entry& entry, const WriteOptions& options) {
    append_type_and_key(out, ValueType::kModule, entry, options.compress);
    append_length(out, kJsonAsText);
    append_tag(out, ModuleTag::kString);
  }
};

}  // namespace

const Codec& json_codec() {
  static const JsonCodec codec;
  return codec;
}

}  // namespace guccho::rdb
