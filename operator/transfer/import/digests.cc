// Each type makes the digest of its values.
#include "operator/transfer/import/digests.h"

#include "node/types/definition.h"

namespace guccho::transfer {

Status Digests::function(std::string_view code) {
  libraries_.insert(types::chained(0, code));
  return {};
}

Status Digests::take_indexes(std::string_view catalog) {
  Result<search::CatalogPtr> decoded = search::Catalog::decode(catalog);
  if (!decoded) return std::unexpected(decoded.error());
  catalog_ = std::move(*decoded);
  return {};
}

Status Digests::take(Slot /*slot*/, rdb::Record&& record) {
  rdb::Image* image = record.image();
  const types::Definition& type = types::definition_of(image != nullptr ? image->type() : store::Type::kString);
  if (record.first) digest_ = type.digest(now_);
  image != nullptr ? digest_->add(*image) : digest_->give({std::get<std::string>(record.value)});
  const std::optional<uint64_t> content = record.last ? digest_->result() : std::nullopt;
  if (!content || (record.expiry && *record.expiry <= now_)) return {};
  return take_(
      database(), record.key,
      {types::chained(*content, type.name()), record.expiry.value_or(UnixMillis()).time_since_epoch().count()});
}

}  // namespace guccho::transfer
