// An archiver names its chain only after it has stored the base.
#include "operator/transfer/archive/rivals.h"

#include <algorithm>

namespace guccho::transfer {

std::vector<ArchiverReport> Rivals::among(std::vector<ArchiverReport> archivers) {
  constexpr size_t kMostRemembered = 1000;
  if (is_here_.size() > kMostRemembered) is_here_.clear();
  std::erase_if(archivers, [&](const ArchiverReport& each) {
    return each.id == own_.id || each.chain.empty() || !is_here(each.chain);
  });
  return archivers;
}

bool Rivals::is_here(const std::string& chain) {
  if (const auto known = is_here_.find(chain); known != is_here_.end()) return known->second;
  const Result<Catalog> catalog = read_catalog(store_);
  if (!catalog) return false;
  const Backup* base = find_backup(*catalog, chain);
  return is_here_[chain] = base != nullptr && base->is_base() && base->manifest->series == own_.series &&
                           (cluster_.empty() || base->cluster == cluster_);
}

}  // namespace guccho::transfer
