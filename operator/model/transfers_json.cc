// Each field is read and written side by side.
#include "operator/model/transfers_json.h"

#include <algorithm>
#include <array>

#include "operator/model/print.h"

namespace guccho::ops {
namespace {

constexpr std::array<std::string_view, 4> kArchivePhases = {"Starting", "Current", "Behind", "Unknown"};
constexpr std::array<std::string_view, 4> kRestorePhases = {"Running", "Restored", "StartedEmpty", "Skipped"};
constexpr std::array<std::string_view, 6> kFollowPhases = {"Refused",   "Claiming",   "Copying",
                                                           "Following", "TakingOver", "TakenOver"};

template <class Phase>
Phase phase_in(const nlohmann::json& object, const auto& names) {
  const auto* const found = std::ranges::find(names, object.value("phase", ""));
  return static_cast<Phase>(found == names.end() ? 0 : found - names.begin());
}

void put_texts(nlohmann::ordered_json& object, std::initializer_list<std::pair<const char*, std::string>> texts) {
  if (object.is_null()) object = nlohmann::ordered_json::object();
  for (const auto& [field, text] : texts) {
    if (!text.empty()) object[field] = text;
  }
}

std::optional<UnixMillis> backup_time(const nlohmann::json& object, const char* field) {
  const Result<UnixMillis> time = parse_time(object.value(field, ""));
  return time ? std::optional(*time) : std::nullopt;
}

ArchiveSpec archive_spec_of(const nlohmann::json& in) {
  return {in.at("keepFor"), in.at("baseEvery"), in.value("keep", 0), in.value("holdMilliseconds", 0)};
}

nlohmann::ordered_json archive_spec_json(const ArchiveSpec& archive) {
  nlohmann::ordered_json out = {{"keepFor", archive.keep_for}, {"baseEvery", archive.base_every}};
  if (archive.keep != 0) out["keep"] = archive.keep;
  if (archive.hold_millis != 0) out["holdMilliseconds"] = archive.hold_millis;
  return out;
}

}  // namespace

TransfersSpec transfers_spec_of(const nlohmann::json& spec) {
  TransfersSpec out;
  if (const auto in = spec.find("backup"); in != spec.end()) {
    out.backup = {.store_name = in->at("storeName"), .schedules = {}};
    if (in->contains("archive")) out.backup->archive = archive_spec_of(in->at("archive"));
    for (const nlohmann::json& each : in->value("schedules", nlohmann::json::array())) {
      out.backup->schedules.push_back(
          {each.at("name"), each.at("cron"), each.at("keep"), each.value("suspend", false), each.value("keepFor", "")});
    }
  }
  if (spec.contains("bootstrap")) {
    const nlohmann::json& in = spec.at("bootstrap").at("restore");
    out.restore = {in.at("storeName"), in.value("namespace", ""),          in.value("cluster", ""),
                   in.at("backup"),    in.at("ifMissing") == "StartEmpty", in.value("skipModules", false),
                   in.value("at", "")};
  }
  if (const auto in = spec.find("follow"); in != spec.end()) {
    out.follow = {in->at("address"), in->value("secretName", ""), std::nullopt, in->value("skipModules", false),
                  in->value("acceptRewind", "")};
    if (const auto tls = in->find("tls"); tls != in->end()) {
      out.follow->tls = {tls->value("caSecretName", ""), tls->value("secretName", ""), tls->value("serverName", "")};
    }
  }
  if (const auto in = spec.find("jobs"); in != spec.end()) out.jobs = in->dump();
  return out;
}

void write_transfers(const TransfersSpec& transfers, nlohmann::ordered_json& spec) {
  if (!transfers.jobs.empty()) spec["jobs"] = nlohmann::ordered_json::parse(transfers.jobs);
  if (const auto& backup = transfers.backup) {
    spec["backup"]["storeName"] = backup->store_name;
    if (backup->archive) spec["backup"]["archive"] = archive_spec_json(*backup->archive);
    for (const BackupSchedule& each : backup->schedules) {
      spec["backup"]["schedules"].push_back(
          {{"name", each.name}, {"cron", each.cron}, {"keep", each.keep}, {"suspend", each.suspend}});
      put_texts(spec["backup"]["schedules"].back(), {{"keepFor", each.keep_for}});
    }
  }
  if (const auto& restore = transfers.restore) {
    put_texts(spec["bootstrap"]["restore"], {{"storeName", restore->store_name},
                                             {"namespace", restore->namespace_name},
                                             {"cluster", restore->cluster},
                                             {"backup", restore->backup},
                                             {"at", restore->at},
                                             {"ifMissing", restore->may_start_empty ? "StartEmpty" : "Fail"}});
    if (restore->skips_modules) spec["bootstrap"]["restore"]["skipModules"] = true;
  }
  if (const auto& follow = transfers.follow) {
    put_texts(
        spec["follow"],
        {{"address", follow->address}, {"secretName", follow->secret_name}, {"acceptRewind", follow->accepted_rewind}});
    if (follow->skips_modules) spec["follow"]["skipModules"] = true;
    if (const auto& tls = follow->tls) {
      put_texts(
          spec["follow"]["tls"],
          {{"caSecretName", tls->ca_secret_name}, {"secretName", tls->secret_name}, {"serverName", tls->server_name}});
    }
  }
}

TransfersStatus transfers_status_of(const nlohmann::json& status) {
  TransfersStatus out;
  if (const auto in = status.find("backup"); in != status.end()) {
    out.backup = {in->value("lastID", ""), backup_time(*in, "lastTime"), backup_time(*in, "due")};
  }
  if (const auto in = status.find("archive"); in != status.end()) {
    out.archive = {.phase = phase_in<ArchiveStatus::Phase>(*in, kArchivePhases),
                   .since = backup_time(*in, "since"),
                   .last_checkpoint = backup_time(*in, "lastCheckpoint"),
                   .store_error = in->value("storeError", ""),
                   .is_buffering = in->value("buffering", false)};
    for (const nlohmann::json& window : in->value("windows", nlohmann::json::array()))
      out.archive->windows.push_back({backup_time(window, "from").value_or(UnixMillis()), backup_time(window, "to")});
  }
  if (const auto in = status.find("restore"); in != status.end()) {
    out.restore = {phase_in<RestoreStatus::Phase>(*in, kRestorePhases),
                   in->value("backup", ""),
                   in->value("keys", uint64_t{0}),
                   in->value("progress", ""),
                   in->value("checkpoint", ""),
                   in->value("asked", "")};
  }
  if (const auto in = status.find("follow"); in != status.end()) {
    out.follow = {.phase = phase_in<FollowStatus::Phase>(*in, kFollowPhases)};
    if (in->contains("complete")) out.follow->complete = in->at("complete").get<bool>();
  }
  if (const auto in = status.find("standby"); in != status.end()) {
    out.standby = {in->value("state", ""), std::nullopt};
    if (in->contains("lagSeconds")) out.standby->lag_seconds = in->at("lagSeconds").get<int64_t>();
  }
  out.last_loss = backup_time(status, "lastLoss");
  out.proven_jobs = status.value("provenJobs", "");
  return out;
}

void write_transfers(const TransfersStatus& transfers, nlohmann::ordered_json& status) {
  const auto text = [](std::optional<UnixMillis> time) { return time ? time_text(*time) : ""; };
  if (const auto& backup = transfers.backup) {
    put_texts(status["backup"],
              {{"lastID", backup->last_id}, {"lastTime", text(backup->last_time)}, {"due", text(backup->due)}});
  }
  if (const auto& archive = transfers.archive) {
    status["archive"]["phase"] = kArchivePhases.at(static_cast<size_t>(archive->phase));
    put_texts(status["archive"], {{"since", text(archive->since)},
                                  {"lastCheckpoint", text(archive->last_checkpoint)},
                                  {"storeError", archive->store_error}});
    if (archive->is_buffering) status["archive"]["buffering"] = true;
    const ArchiveWindow* before = nullptr;
    for (const ArchiveWindow& window : archive->windows) {
      put_texts(status["archive"]["windows"].emplace_back(), {{"from", text(window.from)}, {"to", text(window.to)}});
      if (before != nullptr)
        put_texts(status["archive"]["gaps"].emplace_back(), {{"from", text(before->to)}, {"to", text(window.from)}});
      before = &window;
    }
  }
  if (const auto& restore = transfers.restore) {
    status["restore"]["phase"] = kRestorePhases.at(static_cast<size_t>(restore->phase));
    put_texts(status["restore"], {{"backup", restore->backup},
                                  {"progress", restore->progress},
                                  {"checkpoint", restore->checkpoint},
                                  {"asked", restore->asked}});
    if (restore->keys != 0) status["restore"]["keys"] = restore->keys;
  }
  if (const auto& follow = transfers.follow) {
    status["follow"]["phase"] = kFollowPhases.at(static_cast<size_t>(follow->phase));
    if (follow->complete) status["follow"]["complete"] = *follow->complete;
  }
  if (const auto& standby = transfers.standby) {
    put_texts(status["standby"], {{"state", standby->state}});
    if (standby->lag_seconds) status["standby"]["lagSeconds"] = *standby->lag_seconds;
  }
  put_texts(status, {{"lastLoss", text(transfers.last_loss)}, {"provenJobs", transfers.proven_jobs}});
}

}  // namespace guccho::ops
