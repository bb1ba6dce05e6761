// Puts documents into an index and reads their values. See docs/internals/search-index.md.
#include "node/search/index/index.h"

#include "node/search/index/contents/record_builder.h"
#include "node/search/index/contents/reindex.h"
#include "node/search/index/contents/term_walk.h"
#include "node/search/schema/wire.h"

namespace guccho::search {

Index::Index(std::shared_ptr<const Definition> definition, std::pmr::memory_resource* memory)
    : contents_(std::make_unique<indexing::Contents>(std::move(definition), *memory)) {}

Index::~Index() = default;

const Definition& Index::definition() const {
  return *contents_->definition;
}

Status Index::put(const Document& document) {
  Pace pace;
  Status status;
  run_to_end(put(document, pace, status));
  return status;
}

void Index::remove(std::string_view key) {
  Pace pace;
  run_to_end(remove(key, pace));
}

Stepwise Index::put(const Document& document, Pace& pace, Status& status) {
  const std::optional<DocumentId> known = find(document.key);
  indexing::Record* old = known ? contents_->records[*known] : nullptr;
  Result<indexing::Record*> record;
  co_yield std::ranges::elements_of(indexing::build_record(*contents_, document, old, pace, record));
  if (!record) {
    status = std::unexpected(record.error());
    co_yield std::ranges::elements_of(remove(document.key, pace));
    co_return;
  }

  // Each record has an owner at each pause.
  const auto destroy = [this](indexing::Record* replaced) { replaced->destroy(contents_->memory); };
  const std::unique_ptr<indexing::Record, decltype(destroy)> replaced(old, destroy);
  if (known) contents_->records.replace(*known, *record);
  const DocumentId id = known ? *known : contents_->records.add(*record);
  co_yield std::ranges::elements_of(indexing::reindex(*contents_, id, old, *record, pace));
  if (pace.pauses()) contents_->dictionary.unpin_all();
  for (size_t field = 0; field < document.fields.size(); ++field) {
    if (contents_->vectors[field]) contents_->vectors[field]->set(id, document.fields[field].texts);
  }
  contents_->watchers.note(known ? &indexing::Changes::replaced : &indexing::Changes::created, id);
}

Stepwise Index::remove(std::string_view key, Pace& pace) {
  const std::optional<DocumentId> id = find(key);
  if (!id) co_return;
  indexing::Record* record = contents_->records[*id];
  co_yield std::ranges::elements_of(indexing::reindex(*contents_, *id, record, nullptr, pace));
  for (const auto& field : contents_->vectors) {
    if (field) field->remove(*id);
  }
  contents_->records.remove(*id);
  record->destroy(contents_->memory);
}

size_t Index::bytes_of(std::string_view key) const {
  const std::optional<DocumentId> id = find(key);
  return id ? contents_->records[*id]->bytes() : 0;
}

std::optional<DocumentId> Index::find(std::string_view key) const {
  return contents_->records.find(key);
}

size_t Index::size() const {
  return contents_->records.size();
}

DocumentId Index::id_limit() const {
  return contents_->records.id_limit();
}

std::optional<std::pair<Slot, std::string_view>> Index::key_of(DocumentId id) const {
  const indexing::Record* record = contents_->records[id];
  if (record == nullptr) return std::nullopt;
  return std::pair(record->slot(), record->name());
}

std::optional<double> Index::number(DocumentId id, size_t field) const {
  const indexing::Record* record = contents_->records[id];
  if (record == nullptr || definition().fields[field].type != FieldType::kNumeric) return std::nullopt;
  const auto codes = record->codes(*contents_->layout.fields[field].codes);
  if (codes.empty()) return std::nullopt;
  return indexing::number_of_code(codes.front());
}

std::optional<std::string_view> Index::sort_text(DocumentId id, size_t field) const {
  const indexing::Record* record = contents_->records[id];
  const auto section = contents_->layout.fields[field].sort_text;
  if (record == nullptr || !section || record->section(*section).empty()) return std::nullopt;
  return record->section(*section).substr(1);
}

size_t Index::backlog() const {
  size_t sum = 0;
  for (const auto& field : contents_->vectors) sum += field ? field->backlog() : 0;
  return sum;
}

size_t Index::retired_bytes() const {
  size_t sum = 0;
  for (const auto& field : contents_->vectors) sum += field ? field->retired_bytes() : 0;
  return sum;
}

// The longest backlog goes first, so that constant writes to one field do not starve another.
void Index::work(size_t budget) {
  const auto backlog_of = [](const auto& field) { return field ? field->backlog() : 0; };
  if (backlog() > 0) (*std::ranges::max_element(contents_->vectors, {}, backlog_of))->work(budget);
}

bool Index::free_step(size_t budget) {
  indexing::Budget rest{budget};
  return !contents_->free_step(rest);
}

size_t Index::term_count() const {
  return contents_->dictionary.words();
}

size_t Index::record_count() const {
  size_t count = contents_->dictionary.postings();
  for (const auto& entries : contents_->codes) count += entries.size();
  return count;
}

bool Index::tag_values(size_t field, const Visibility& visibility, std::optional<std::string>& after, size_t budget,
                       std::vector<std::string>& out) const {
  const std::string prefix = indexing::term_name(field, "");
  indexing::TermWalk walk{prefix};
  if (after) {
    WireReader position(*after);
    walk = {std::string(position.text()), static_cast<DocumentId>(position.integer())};
  }
  indexing::Budget rest{budget};
  const auto until_visible = [&](const indexing::Term& tag, DocumentId id) {
    rest.spend(2 * indexing::kCacheMissCost);
    if (!contents_->records[id]->is_visible(visibility)) return true;
    out.emplace_back(tag.text());
    return false;
  };
  if (walk.step(contents_->dictionary, prefix, rest, [](indexing::TermId) { return true; }, until_visible)) return true;

  WireWriter position(after.emplace());
  position.text(walk.name);
  position.integer(walk.next_document);
  return false;
}

}  // namespace guccho::search
