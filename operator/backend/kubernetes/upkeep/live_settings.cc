// The Secret with the record, and the Secrets that show its published password.
#include <algorithm>

#include "node/base/clock.h"
#include "node/base/words.h"
#include "operator/backend/kubernetes/access_objects.h"
#include "operator/backend/kubernetes/json_path.h"
#include "operator/backend/kubernetes/metadata.h"
#include "operator/backend/kubernetes/naming.h"
#include "operator/backend/kubernetes/persistence_record.h"
#include "operator/backend/kubernetes/pods.h"
#include "operator/backend/kubernetes/rendering.h"
#include "operator/backend/kubernetes/settings_sources.h"
#include "operator/backend/kubernetes/upkeep/access.h"
#include "operator/backend/kubernetes/upkeep/home.h"
#include "operator/settings/advance.h"

namespace guccho::ops::kubernetes {
namespace {

void keep_secret(Upkeep& upkeep, const std::string& name, json wanted) {
  if (const auto present = upkeep.find(kube::kSecrets, upkeep.objects.secrets, name)) {
    upkeep.keep(kube::kSecrets, *present, std::move(wanted));
  }
}

json record_secret(const Upkeep& upkeep, const SettingsRecord& record) {
  json out = settings_secret(upkeep.cluster, record);
  out["stringData"][kHomeKey] = upkeep.memory.settings.home;
  if (const auto& chosen = upkeep.cluster.status.persistence)
    out["stringData"][kPersistenceKey] = persistence_text(*chosen);
  return out;
}

// The operator makes no pod before it has read the record, so none starts with the original's identity.
Status store_new_identity(Upkeep& upkeep, const SettingsRecord& copied) {
  const Result<SettingsRecord> own = with_new_identity(copied, upkeep.cluster.key, wall_now());
  if (!own) return fail(own.error().text);
  if (!store_record(upkeep, *own)) {
    return fail("the restored cluster's new identity is not stored yet" +
                (upkeep.troubles().empty() ? "" : ": " + upkeep.troubles().back().message));
  }
  if (const kube::Object resource = upkeep.parts.store.object(upkeep.cluster.key)) {
    const Event event{Event::Severity::kNormal, "NewIdentity",
                      "the Secrets were restored from elsewhere, so the nodes get a new CA and password", wall_now()};
    (void)upkeep.parts.client.create_event(*resource, event, upkeep.call);
  }
  return {};
}

// Kubernetes deletes an object when all its owners are gone. So the password lasts as long as retained volumes do.
void share_with_claims(Upkeep& upkeep, const std::string& name) {
  const kube::Object secret = find_named(upkeep.objects.secrets, name);
  if (!secret || !upkeep.objects.claims_known || ownership_of(*secret, upkeep.cluster) != Ownership::kOurs) return;
  const json present = secret->at("metadata").value("ownerReferences", json::array());
  json owners = json::array();
  std::remove_copy_if(present.begin(), present.end(), std::back_inserter(owners), is_claim_reference);
  for (const auto& [claim_name, claim] : upkeep.objects.claims) {
    const bool is_kept = !is_being_deleted(*claim) && string_at(*claim, {"status", "phase"}) == "Bound";
    if (!is_kept || kube::label_of(*claim, kShardLabel) != "0" || upkeep.cluster.spec.deletion_protection) continue;
    owners.push_back(
        {{"apiVersion", "v1"}, {"kind", kube::kClaims.kind}, {"name", claim_name}, {"uid", object_uid(*claim)}});
  }
  if (owners == present) return;
  upkeep.patch(kube::kSecrets, *secret,
               {{"metadata", {{"resourceVersion", kube::version_of(*secret)}, {"ownerReferences", owners}}}});
}

}  // namespace

Status read_record(Upkeep& upkeep, FencingTerm term) {
  SettingsMemory& memory = upkeep.memory.settings;
  const std::string name = settings_secret_name(upkeep.cluster.key.name);
  if (memory.read_in == term) return {};
  // Not from the copy, which may lack the last write of the operator before us.
  const auto secret = upkeep.find(kube::kSecrets, {}, name);
  if (!secret) return fail("Secret " + name + " cannot be read");
  const std::optional<std::string> home = present_home(upkeep);
  if (!home) return fail("namespace " + upkeep.cluster.key.namespace_name + " cannot be read");
  memory = {.home = *home, .changes = memory.changes + 1};
  const Ownership ownership = *secret ? ownership_of(**secret, upkeep.cluster) : Ownership::kForeign;
  const bool is_usable = ownership == Ownership::kOurs || ownership == Ownership::kOrphan;
  if (auto record = is_usable ? record_in(**secret) : fail("")) {
    if (!is_from_elsewhere(upkeep, **secret, *home)) {
      memory.record = std::move(*record);
    } else if (Status stored = store_new_identity(upkeep, *record); !stored) {
      return stored;
    }
  }
  memory.read_in = term;
  return {};
}

bool store_record(Upkeep& upkeep, const SettingsRecord& record) {
  const auto present = upkeep.find(kube::kSecrets, {}, settings_secret_name(upkeep.cluster.key.name));
  const bool stored = present && upkeep.keep(kube::kSecrets, *present, record_secret(upkeep, record));
  if (stored) upkeep.memory.settings.record = record;
  ++upkeep.memory.settings.changes;  // a write without an answer is put back by the next pass
  return stored;
}

void keep_live_settings(Upkeep& upkeep) {
  const RedisCluster& cluster = upkeep.cluster;
  const SettingsRecord& record = *upkeep.memory.settings.record;
  keep_secret(upkeep, settings_secret_name(cluster.key.name), record_secret(upkeep, record));
  upkeep.memory.password = record.logins.at(kDefaultLogin).published;
  json auth = auth_secret(cluster, *upkeep.memory.password);
  if (!record.hash_seed.empty()) auth["stringData"][kHashSeedFile] = "hash-seed " + quote_word(record.hash_seed) + "\n";
  keep_secret(upkeep, nodes_auth_secret(cluster), std::move(auth));
  if (has_published_secret(cluster, upkeep.objects, record)) {
    const auto present = upkeep.find(kube::kSecrets, upkeep.objects.secrets, applications_secret(cluster));
    if (present && upkeep.keep(kube::kSecrets, *present, published_secret(cluster, record, present->get())))
      report_other_namespace(upkeep, *present);
    share_with_claims(upkeep, applications_secret(cluster));
  }
}

}  // namespace guccho::ops::kubernetes
