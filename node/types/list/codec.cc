// Reads, loads and writes lists.
#include "node/types/list/codec.h"

#include <fmt/format.h>

#include "node/rdb/elements.h"
#include "node/rdb/packed.h"
#include "node/types/list/list_value.h"

namespace guccho::rdb {
namespace {

// A valid listpack that is not empty, or one element.
struct ListNode {
  std::string bytes;
  bool listpack = false;
};

class ListNodes final : public ListedImage<store::Type::kList, ListNode> {
 public:
  using ListedImage::ListedImage;

  Sizes sizes() const override {
    Sizes sum;
    for (const ListNode& node : elements()) sum.add_element(node.bytes, sizeof node);
    return sum;
  }
  void for_each_element(ElementSink& sink) const override {
    for (const ListNode& node : elements()) node.listpack ? give_each(node.bytes, sink) : sink.give({node.bytes});
  }
  Result<store::Entry*> load(const Destination& to) override {
    store::ListLoader list(to.keyspace, to.key, to.begun);
    for (const ListNode& node : elements()) node.listpack ? list.add_listpack(node.bytes) : list.add(node.bytes);
    return to.last ? list.finish() : list.entry();
  }
};

void append_list_block(std::string& out, const store::ListBlock& block, bool compress) {
  append_length(out, static_cast<uint64_t>(block.plain ? Container::kPlain : Container::kPacked));
  if (block.plain) return append_string(out, block.bytes(), compress);
  std::string listpack;
  store::write_block_as_listpack(block, listpack);
  append_string(out, listpack, compress);
}

class ListCodec final : public Codec {
 public:
  std::span<const TypeInfo> forms() const override {
    static constexpr TypeInfo kForms[] = {
        {1, "list", Shape::kStrings},
        {10, "list as ziplist", Shape::kOneString},
        {14, "list as quicklist of ziplists", Shape::kPacks},
        {18, "list as quicklist", Shape::kNodes},
    };
    return kForms;
  }

  // Empty nodes are left out, as Redis leaves them out.
  Result<Value> decode(const TypeInfo& form, ValueParts& parts) const override {
    std::vector<ListNode> nodes;
    const bool ziplists =
        form.type == uint8_t(ValueType::kListZiplist) || form.type == uint8_t(ValueType::kListQuicklist);
    for (size_t i = 0; i < parts.strings.size(); ++i) {
      std::string& bytes = parts.strings[i];
      if (ziplists) {
        auto elements = read_ziplist(bytes);
        if (!elements) return fail(fmt::format("a {} that is damaged", form.name));
        for (std::string& element : *elements) nodes.push_back({std::move(element), false});
      } else if (!parts.containers.empty() && parts.containers[i] == Container::kPacked) {
        if (!store::Listpack::valid(bytes)) return fail("a list with a listpack that is damaged");
        if (store::Listpack(bytes).count() > 0) nodes.push_back({std::move(bytes), true});
      } else {
        nodes.push_back({std::move(bytes), false});
      }
    }
    return std::make_unique<ListNodes>(std::move(nodes));
  }

  void save(std::string& out, const store::Entry& entry, const WriteOptions& options) const override {
    save_head(out, entry, options);
    const store::ListView list(entry);
    for (const store::ListBlock& block : list.blocks()) append_list_block(out, block, options.compress);
  }

  ValueForm save_head(std::string& out, const store::Entry& entry, const WriteOptions& options) const override {
    append_type_and_key(out, ValueType::kListQuicklist2, entry, options.compress);
    append_length(out, store::ListView(entry).blocks().size());
    return {};
  }

  void save_items(std::string& out, const ValueForm& /*form*/, store::WalkedItems items,
                  const WriteOptions& options) const override {
    for (const void* item : items)
      append_list_block(out, *static_cast<const store::ListBlock*>(item), options.compress);
  }
};

}  // namespace

const Codec& list_codec() {
  static const ListCodec codec;
  return codec;
}

}  // namespace guccho::rdb
