// Reads users' Secrets, and watches for their changes.
#include "operator/backend/kubernetes/user_secrets.h"

#include <condition_variable>
#include <set>

#include "node/base/clock.h"
#include "node/base/random.h"
#include "operator/backend/kubernetes/api/watch_stream.h"

namespace guccho::ops::kubernetes {
namespace {

// A connection that died silently hides a change for at most this long.
constexpr std::chrono::seconds kSecretWatch{300};
constexpr Millis kSecretCallTimeout{10'000};
constexpr Millis kShortestSecretWatch{1'000};
constexpr Millis kUnusedSecretKept = std::chrono::hours(1);

}  // namespace

UserSecrets::~UserSecrets() {
  for (auto& [name, thread] : watches_) thread.request_stop();
}

UserSecrets::Entry& UserSecrets::entry_of(const ObjectKey& key) {
  const std::string scope = namespaces_.empty() ? std::string() : key.namespace_name;
  if (!watches_.contains(scope)) {
    watches_[scope] = std::jthread([this, scope](const std::stop_token& stop) { follow(scope, stop); });
  }
  Entry& entry = entries_[key];
  if (entry.stamp == 0) entry.stamp = ++last_stamp_;
  entry.asked = monotonic_now();
  return entry;
}

uint64_t UserSecrets::stamp(const ObjectKey& key) {
  const std::lock_guard lock(mutex_);
  return entry_of(key).stamp;
}

kube::ApiResult<kube::Object> UserSecrets::get(const ObjectKey& key, const CallContext& call) {
  std::unique_lock lock(mutex_);
  const Entry before = entry_of(key);
  if (before.secret) return *before.secret;
  lock.unlock();
  auto read = client_.get(kube::kSecrets, key, call);
  if (!read && read.error().kind != kube::Failure::kNotFound) return std::unexpected(read.error());
  kube::Object secret = read ? kube::object_of(std::move(*read)) : nullptr;
  lock.lock();
  // The answer may be older than a change that was told meanwhile.
  if (Entry& after = entry_of(key); after.stamp == before.stamp) after.secret = secret;
  return secret;
}

void UserSecrets::outdate(const std::function<bool(const ObjectKey&)>& which) {
  std::set<std::string> namespaces;
  std::unique_lock lock(mutex_);
  for (auto& [key, entry] : entries_) {
    if (!which(key)) continue;
    entry.stamp = ++last_stamp_;
    entry.secret.reset();
    namespaces.insert(key.namespace_name);
  }
  lock.unlock();
  for (const std::string& name : namespaces) changed_(name);
}

void UserSecrets::follow(const std::string& namespace_name, const std::stop_token& stop) {
  kube::Backoff backoff;
  std::string version;
  std::condition_variable_any never;
  while (!stop.stop_requested()) {
    const bool watching = !version.empty();
    const auto done = watching ? watch(namespace_name, version, stop) : find_version(namespace_name, version, stop);
    // A change while no watch ran is told by nobody.
    if (!watching) {
      outdate([&](const ObjectKey& key) { return namespace_name.empty() || key.namespace_name == namespace_name; });
    }
    std::unique_lock lock(mutex_);
    const Instant now = monotonic_now();
    std::erase_if(entries_, [&](const auto& entry) { return now - entry.second.asked > kUnusedSecretKept; });
    if (done) {
      if (watching) backoff.reset();
      continue;
    }
    version.clear();
    never.wait_for(lock, stop, backoff.next(random_seed()), [] { return false; });
  }
}

// The first page of a list names the version from which a watch tells only later changes.
kube::ApiResult<void> UserSecrets::find_version(const std::string& namespace_name, std::string& version,
                                                const std::stop_token& stop) {
  const auto page = client_.call({.path = kube::kSecrets.path(namespace_name), .query = {{"limit", "1"}}},
                                 {kSecretCallTimeout, stop});
  if (!page) return std::unexpected(page.error());
  version = kube::version_of(page->body);
  if (version.empty()) return kube::fail(kube::Failure::kUnavailable, "the list of Secrets has no version");
  return {};
}

kube::ApiResult<void> UserSecrets::watch(const std::string& namespace_name, std::string& version,
                                         const std::stop_token& stop) {
  const kube::Request request{.path = kube::kSecrets.path(namespace_name),
                              .query = {{"watch", "true"},
                                        {"allowWatchBookmarks", "true"},
                                        {"resourceVersion", version},
                                        {"timeoutSeconds", std::to_string(kSecretWatch.count())}}};
  const Instant begun = monotonic_now();
  std::optional<kube::ApiError> error;
  const auto take = [&](std::string_view line) {
    auto event = kube::parse_watch_event(kube::kSecrets, line);
    if (!event) {
      error = std::move(event.error());
      return false;
    }
    version = std::move(event->version);
    const ObjectKey changed = kube::key_of(event->object);
    outdate([&](const ObjectKey& key) { return key == changed; });
    return true;
  };
  auto ended = client_.stream(request, take, {Millis(kSecretWatch) + kSecretCallTimeout, stop});
  if (error) return std::unexpected(std::move(*error));
  if (ended && monotonic_now() - begun < kShortestSecretWatch) {
    return kube::fail(kube::Failure::kUnavailable, "the API server ended a watch at once");
  }
  return ended;
}

}  // namespace guccho::ops::kubernetes
