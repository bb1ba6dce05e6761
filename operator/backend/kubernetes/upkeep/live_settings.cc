// The Secret with the record, and the Secrets that show its published password.
#include "node/base/words.h"
#include "operator/backend/kubernetes/access_objects.h"
#include "operator/backend/kubernetes/metadata.h"
#include "operator/backend/kubernetes/naming.h"
#include "operator/backend/kubernetes/pods.h"
#include "operator/backend/kubernetes/rendering.h"
#include "operator/backend/kubernetes/settings_sources.h"
#include "operator/backend/kubernetes/upkeep/access.h"
#include "operator/model/releases.h"

namespace guccho::ops::kubernetes {
namespace {

void keep_secret(Upkeep& upkeep, const std::string& name, json wanted) {
  if (const auto present = upkeep.find(kube::kSecrets, upkeep.objects.secrets, name)) {
    upkeep.keep(kube::kSecrets, *present, std::move(wanted));
  }
}

}  // namespace

Status read_record(Upkeep& upkeep, FencingTerm term) {
  SettingsMemory& memory = upkeep.memory.settings;
  const std::string name = settings_secret_name(upkeep.cluster.key.name);
  if (memory.read_in == term) return {};
  if (!memory.read_in && !has_live_settings(upkeep.cluster) && !upkeep.objects.secrets.contains(name)) return {};
  // Not from the copy, which may lack the last write of the operator before us.
  const auto secret = upkeep.find(kube::kSecrets, {}, name);
  if (!secret) return fail("Secret " + name + " cannot be read");
  memory = {.read_in = term, .changes = memory.changes + 1};
  if (!*secret) return {};
  const Ownership ownership = ownership_of(**secret, upkeep.cluster);
  if (ownership != Ownership::kOurs && ownership != Ownership::kOrphan) return {};
  if (auto record = record_in(**secret)) memory.record = std::move(*record);
  return {};
}

bool store_record(Upkeep& upkeep, const SettingsRecord& record) {
  const auto present = upkeep.find(kube::kSecrets, {}, settings_secret_name(upkeep.cluster.key.name));
  const bool stored = present && upkeep.keep(kube::kSecrets, *present, settings_secret(upkeep.cluster, record));
  if (stored) upkeep.memory.settings.record = record;
  ++upkeep.memory.settings.changes;  // a write without an answer is put back by the next pass
  return stored;
}

void keep_live_settings(Upkeep& upkeep) {
  const RedisCluster& cluster = upkeep.cluster;
  const SettingsRecord& record = *upkeep.memory.settings.record;
  keep_secret(upkeep, settings_secret_name(cluster.key.name), settings_secret(cluster, record));
  upkeep.memory.password = record.logins.at(kDefaultLogin).published;
  json auth = auth_secret(cluster, *upkeep.memory.password);
  if (!record.hash_seed.empty()) auth["stringData"][kHashSeedFile] = "hash-seed " + quote_word(record.hash_seed) + "\n";
  keep_secret(upkeep, nodes_auth_secret(cluster), std::move(auth));
  if (has_published_secret(cluster, upkeep.objects, record)) {
    keep_secret(upkeep, applications_secret(cluster), published_secret(cluster, record));
  }
}

}  // namespace guccho::ops::kubernetes
