// Each document is built in a scratch keyspace, from which the node's own extractor reads it.
#include "operator/transfer/keys/index_counter.h"

#include "node/commands/command.h"
#include "node/rdb/dump.h"
#include "node/rdb/load.h"
#include "node/types/json/image.h"
#include "node/types/json/splitter.h"

namespace guccho::transfer {
namespace {

Result<rdb::Record> parse_document(std::string_view text) {
  json::Splitter splitter(text.size());
  Status parsed = splitter.feed(text);
  if (parsed) parsed = splitter.finish();
  if (!parsed) return std::unexpected(parsed.error());
  rdb::Record record;
  record.value = std::make_unique<json::Image>(splitter.take());
  return record;
}

}  // namespace

IndexCounter::Index::Index(std::shared_ptr<const search::Definition> shared_definition)
    : definition(std::move(shared_definition)),
      name_hash(store::hash_bytes(definition->name)),
      extractor(*definition),
      meter(definition) {}

IndexCounter::IndexCounter(const SlotSet& slots, const IndexPlan& plan, std::vector<IndexFootprint*> footprints)
    : KeySink(slots), footprints_(std::move(footprints)) {
  skip_modules(true);  // the census has judged them
  for (const auto& definition : plan.definitions)
    by_prefix_.add(definition->prefixes, &indexes_.emplace_back(definition));
}

bool IndexCounter::is_covered(std::string_view key) const {
  return by_prefix_.any_owner(key, [](const Index* /*index*/) { return true; });
}

void IndexCounter::count_and_erase(Slot slot, std::string_view key) {
  const store::KeyRef stored(Slot(0), key);
  store::Entry* entry = scratch_.find(stored);
  if (entry == nullptr) return;
  by_prefix_.for_each_owner(key, [&](Index* index) {
    // At this time no field has expired.
    if (!index->extractor.takes(*entry) || !index->extractor.read(scratch_, stored, *entry, UnixMillis())) return;
    if (!index->extractor.convert_vectors()) return;
    const size_t bytes = index->meter.measure(index->extractor.document(), slot, [&](const search::SharedPart& part) {
      for (IndexFootprint* footprint : footprints_) footprint->add_shared_part(index->name_hash, slot, part);
    });
    if (bytes == 0) return;
    for (IndexFootprint* footprint : footprints_)
      footprint->add_document(index->name_hash, slot, bytes, index->meter.first_document_bytes());
  });
  scratch_.erase(stored);
  while (scratch_.free_step(SIZE_MAX)) {
  }
}

Status IndexCounter::take(Slot slot, rdb::Record&& record) {
  const rdb::Image* image = record.image();
  const bool is_hash = image != nullptr && image->type() == store::Type::kHash;
  const bool is_json = image != nullptr && image->type() == store::Type::kJson;
  if (!(is_hash || is_json) || database() != Database() || !is_covered(record.key)) return {};
  // Each field of a big hash is in one part, so the parts need not be in memory together.
  if (is_hash && image->empty()) return {};
  if (is_hash) record.first = record.last = true;
  const std::string key = record.key;
  const bool is_whole = record.last;
  if (Status loaded = rdb::load(scratch_, Slot(0), std::move(record)); !loaded) return loaded;
  if (is_whole) count_and_erase(slot, key);
  return {};
}

// The replay judges a command that is wrong.
Status IndexCounter::add_command(Arguments command) {
  const commands::CommandSpec* spec = commands::resolve(command);
  if (spec == nullptr || command.size() < 2) return {};
  if (spec->role == commands::Role::kSelect) are_commands_in_first_database_ = number_in(command[1]) == 0;
  const std::string_view key = command[1];
  const bool adds_data = spec->has(commands::kDenyOom) && command.size() >= 4 && are_commands_in_first_database_;
  if (!adds_data || !is_covered(key) || !wants(key)) return {};
  if (spec->group == "hash") {
    // Options come before the pairs, and make fields that no index reads.
    store::HashValue hash(scratch_, {Slot(0), key}, nullptr);
    for (size_t value = command.size() - 1; value > 2; value -= 2) hash.set(command[value - 1], command[value]);
  } else if (const bool is_json = spec->group == "json"; is_json || spec->group == "generic") {
    if (is_json && command[2] != "$" && command[2] != ".") return {};
    Result<rdb::Record> record = is_json ? parse_document(command[3]) : rdb::restore(command[3]);
    if (!record) return {};
    record->key = key;
    if (!rdb::load(scratch_, Slot(0), std::move(*record))) return {};
  }
  count_and_erase(key_slot(key), key);
  return {};
}

}  // namespace guccho::transfer
