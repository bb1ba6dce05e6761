// Changing the libraries.
#include "node/scripting/catalog.h"

#include <algorithm>
#include <ranges>

#include "node/scripting/function_engine.h"

namespace guccho::scripting {

// Libraries are tried in an interpreter of the catalog's own: what they register is what they are.
class Catalog::Trial {
 public:
  Result<Library> run(std::string_view code, bool limited) {
    Result<FunctionEngine::Loaded> loaded = engine_.load(code, limited);
    memory_.store(engine_.memory(), std::memory_order_relaxed);
    if (!loaded) return fail(loaded.error().text);
    for (const int reference : loaded->references) engine_.release(reference);
    return std::move(loaded->library);
  }
  // Any thread; as of the last library.
  size_t memory() const { return memory_.load(std::memory_order_relaxed); }

 private:
  FunctionEngine engine_;
  std::atomic<size_t> memory_{0};
};

namespace {

// The functions of this name in any case.
auto functions_named(const Libraries& in, std::string_view name) {
  const auto [first, behind] = in.functions.equal_range(name);
  return std::ranges::subrange(first, behind);
}

const Libraries::Place* find_exactly(const Libraries& in, std::string_view name) {
  for (const auto& [spelling, place] : functions_named(in, name)) {
    if (spelling == name) return &place;
  }
  return nullptr;
}

void put_in(Libraries& into, const LibraryPtr& library) {
  for (size_t i = 0; i < library->functions.size(); ++i) {
    into.functions.emplace(library->functions[i].name, Libraries::Place{library, i});
  }
  into.by_name[library->name] = library;
}

}  // namespace

bool LessIgnoringCase::operator()(std::string_view a, std::string_view b) const {
  const auto lower = [](char c) { return c >= 'A' && c <= 'Z' ? c - 'A' + 'a' : c; };
  return std::ranges::lexicographical_compare(a, b, {}, lower, lower);
}

Catalog::Catalog() = default;
Catalog::~Catalog() = default;

LibrariesPtr Catalog::current() const {
  const std::lock_guard lock(mutex_);
  if (!snapshot_) snapshot_ = std::make_shared<const Libraries>(libraries_);
  return snapshot_;
}

std::optional<Libraries::Place> Catalog::find(std::string_view function) const {
  const std::lock_guard lock(mutex_);
  const auto named = functions_named(libraries_, function);
  if (std::ranges::distance(named) == 1) return named.front().second;
  const Libraries::Place* twin = find_exactly(libraries_, function);
  return twin != nullptr ? std::optional(*twin) : std::nullopt;
}

bool Catalog::contains(const LibraryPtr& library) const {
  const std::lock_guard lock(mutex_);
  const auto found = libraries_.by_name.find(library->name);
  return found != libraries_.by_name.end() && found->second == library;
}

Result<LibraryPtr> Catalog::try_out(std::string_view code, bool limited) {
  if (!trial_) {
    const std::lock_guard lock(mutex_);  // others ask for its memory
    trial_ = std::make_unique<Trial>();
  }
  Result<Library> library = trial_->run(code, limited);
  if (!library) return fail(library.error().text);
  return std::make_shared<const Library>(std::move(*library));
}

// Checks the new functions against those of the libraries that stay. A twin that exists already may be replaced.
Status Catalog::check_names(const Libraries& fresh, bool allow_twins) const {
  for (const auto& [name, place] : fresh.functions) {
    const bool may_be_twin = allow_twins || find_exactly(libraries_, name) != nullptr;
    for (const auto& [other_name, other] : functions_named(libraries_, name)) {
      const bool stays = !fresh.by_name.contains(other.library->name);
      if (stays && (other_name == name || !may_be_twin)) return fail("Function " + name + " already exists");
    }
  }
  return {};
}

void Catalog::install(const Libraries& fresh) {
  for (const auto& [name, library] : fresh.by_name) {
    take_out(name);
    put_in(libraries_, library);
  }
  snapshot_.reset();
}

void Catalog::take_out(const std::string& name) {
  const auto taken = libraries_.by_name.extract(name);
  if (taken.empty()) return;
  for (const FunctionInfo& f : taken.mapped()->functions) {
    auto [at, behind] = libraries_.functions.equal_range(f.name);
    while (at != behind) at = at->second.library == taken.mapped() ? libraries_.functions.erase(at) : std::next(at);
  }
  snapshot_.reset();
  removals_.fetch_add(1, std::memory_order_acq_rel);
}

void Catalog::take_out_all() {
  libraries_ = {};
  snapshot_.reset();
  removals_.fetch_add(1, std::memory_order_acq_rel);
}

Result<std::string> Catalog::load(std::string_view code, OnCollision policy, bool limited) {
  Result<LibraryHead> head = parse_library_head(code);
  if (!head) return fail(head.error().text);
  if (const std::lock_guard lock(mutex_); policy == OnCollision::kRefuse && libraries_.by_name.contains(head->name)) {
    return fail("Library '" + head->name + "' already exists");
  }
  const Result<LibraryPtr> library = try_out(code, limited);
  if (!library) return fail(library.error().text);
  Libraries fresh;
  put_in(fresh, *library);
  const std::lock_guard lock(mutex_);
  const bool exists_elsewhere = !limited || copies_.contains((*library)->code);
  if (Status s = check_names(fresh, exists_elsewhere); !s) return fail(s.error().text);
  install(fresh);
  return head->name;
}

Status Catalog::restore(std::span<const std::string> codes, OnCollision policy, bool flush, bool limited) {
  Libraries fresh;
  for (const std::string& code : codes) {
    const Result<LibraryPtr> library = try_out(code, limited);
    if (!library) return fail(library.error().text);
    if (fresh.by_name.contains((*library)->name)) return fail("Library " + (*library)->name + " already exists");
    for (const FunctionInfo& f : (*library)->functions) {
      if (find_exactly(fresh, f.name) != nullptr) return fail("Function " + f.name + " already exists");
    }
    put_in(fresh, *library);
  }
  const std::lock_guard lock(mutex_);
  if (flush) take_out_all();  // nothing fails after this
  for (const auto& [name, library] : fresh.by_name) {
    if (policy == OnCollision::kRefuse && libraries_.by_name.contains(name)) {
      return fail("Library " + name + " already exists");
    }
  }
  if (Status s = check_names(fresh, !limited); !s) return s;
  install(fresh);
  return {};
}

bool Catalog::remove(std::string_view name) {
  const std::lock_guard lock(mutex_);
  const auto found = libraries_.by_name.find(name);
  if (found == libraries_.by_name.end()) return false;
  const LibraryPtr library = found->second;
  take_out(library->name);
  copies_.erase(library->code);
  return true;
}

void Catalog::flush() {
  const std::lock_guard lock(mutex_);
  take_out_all();
  trial_.reset();
  copies_.clear();
}

void Catalog::note_copies(std::span<const std::string> codes) {
  const std::lock_guard lock(mutex_);
  copies_.insert(codes.begin(), codes.end());
}

bool Catalog::adopt_copies(std::span<const std::string> codes) {
  const std::lock_guard lock(mutex_);
  std::vector<const std::string*> existing;
  for (const std::string& code : codes) {
    const Result<LibraryHead> head = parse_library_head(code);
    const auto found = head ? libraries_.by_name.find(head->name) : libraries_.by_name.end();
    if (found == libraries_.by_name.end()) continue;
    if (found->second->code != code || !copies_.contains(code)) return false;
    existing.push_back(&code);
  }
  for (const std::string* code : existing) copies_.erase(*code);
  return !existing.empty();
}

size_t Catalog::memory() const {
  const std::lock_guard lock(mutex_);
  return trial_ ? trial_->memory() : 0;
}

}  // namespace guccho::scripting
