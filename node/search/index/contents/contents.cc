// Creates and frees the data of an index.
#include "node/search/index/contents/contents.h"

namespace guccho::search::indexing {

Contents::Contents(std::shared_ptr<const Definition> shared_definition, Memory& resource)
    : memory(resource),
      definition(std::move(shared_definition)),
      layout(*definition),
      stop_words(*definition),
      stemmer(definition->language),
      records(memory),
      dictionary(memory),
      codes(definition->fields.size(), &memory),
      vectors(&memory),
      totals(memory) {
  for (const Field& field : definition->fields) {
    vectors.push_back(field.type == FieldType::kVector ? std::make_unique<VectorIndex>(field.vector, &memory)
                                                       : nullptr);
  }
}

Contents::~Contents() {
  Budget unlimited{SIZE_MAX};
  free_step(unlimited);
}

bool Contents::free_step(Budget& budget) {
  for (; !vectors.empty(); vectors.pop_back()) {
    if (vectors.back() && !vectors.back()->free_step(budget.left)) return false;
  }
  for (; !codes.empty(); codes.pop_back()) {
    if (!codes.back().free_step(memory, budget)) return false;
  }
  const auto free_record = [&](Record* record) {
    budget.spend(record->bytes() / 256);
    record->destroy(memory);
    return true;
  };
  return totals.free_step(budget) && dictionary.free_step(budget) && records.free_step(budget, free_record);
}

}  // namespace guccho::search::indexing
