// Sending a snapshot to replicas.
#include "node/replication/full_sync.h"

#include <algorithm>
#include <utility>

#include "node/base/log.h"
#include "node/base/random.h"
#include "node/base/version.h"
#include "node/replication/history_suffix.h"
#include "node/replication/host.h"
#include "node/replication/replica_feed.h"

namespace guccho::replication {
namespace {

// The log tells of a spool each time that it grew by so much.
constexpr uint64_t kSpoolNews = uint64_t{256} << 20;

}  // namespace

std::string transfer_of_functions(Host& node) {
  struct File final : rdb::ByteSink {
    void write(std::string_view more) override { bytes += more; }
    std::string bytes;
  } file;
  rdb::StreamWriter writer(file);
  writer.begin({{"redis-ver", std::string(kRedisVersion)}}, node.function_records(), 0, 0, false);
  writer.finish();
  return "$" + std::to_string(file.bytes.size()) + "\r\n" + file.bytes;
}

// The stream's bytes to every replica.
class FullSync::Fanout final : public rdb::ByteSink {
 public:
  explicit Fanout(FullSync& sync) : sync_(sync) {}
  void write(std::string_view bytes) override {
    for (ReplicaFeed* f : sync_.feeds_) {
      if (!f->needs_length()) f->send(bytes);
    }
    if (!sync_.spool_) return;
    if (Status s = sync_.spool_->append(bytes); !s) sync_.fail_spool(s.error().text);
  }

 private:
  FullSync& sync_;
};

FullSync::FullSync(Host& node, Wakeup& news, rdb::Flavor flavor) : node_(node), flavor_(flavor) {
  const auto at_cut = [this](const dataset::Summary& summary) {
    const int64_t head = node_.replication_log().head();
    for (const Feature feature : commands::kAllFeatures) {
      if (!summary.uses(feature)) node_.log_dialect().note_unused(feature, head);
    }
    offset_.store(head, std::memory_order_release);
  };
  snapshot_ = std::make_shared<dataset::Snapshot>(rdb::WriteOptions{.flavor = flavor}, at_cut, news);
  node_.snapshots().add(snapshot_);
}

FullSync::~FullSync() {
  snapshot_->cancel();
}

void FullSync::begin(std::vector<ReplicaFeed*> feeds, const std::string& replication_id) {
  begun_ = true;
  feeds_ = std::move(feeds);
  mark_ = random_node_id().str();
  const std::string offset_text = std::to_string(offset());
  for (ReplicaFeed* f : feeds_) {
    f->state = ReplicaFeed::State::kTransfer;
    f->position = offset();
    const std::string history = history_suffix(f->hello, snapshot_->summary().history);
    if (!f->request.old_sync) f->send("+FULLRESYNC " + replication_id + " " + offset_text + history + "\r\n");
    if (!f->needs_length()) f->send("$EOF:" + mark_ + "\r\n");
  }
  if (std::ranges::any_of(feeds_, &ReplicaFeed::needs_length)) {
    Result<std::shared_ptr<files::Spool>> spool = files::Spool::make(node_.data_dir());
    if (spool) {
      spool_ = *spool;
      log::notice("The data set is spooled to disk for replicas that must know its length first");
    } else {
      fail_spool(spool.error().text);
    }
  }
  fanout_ = std::make_unique<Fanout>(*this);
  writer_ = std::make_unique<rdb::StreamWriter>(*fanout_, true, flavor_);
  snapshot_->summary().write(*writer_, dataset::replication_fields(replication_id, offset()));
}

FullSync::Progress FullSync::pump() {
  if (feeds_.empty()) return Progress::kFailed;
  const auto fullest = std::max_element(feeds_.begin(), feeds_.end(),
                                        [](const auto* a, const auto* b) { return a->queued() < b->queued(); });
  // The stream pauses for the slowest replica.
  if ((*fullest)->queued() > dataset::Snapshot::pause_bytes() / 4) return Progress::kMore;
  const Result<bool> finished = snapshot_->pump(*writer_);
  if (!finished) {
    log::warning("The snapshot was given up, since replicas are too slow: {}", finished.error().text);
    return Progress::kFailed;
  }
  if (spool_ && spool_->size() - spool_told_ >= kSpoolNews) {
    spool_told_ = spool_->size();
    log::notice("{} MB of the data set are spooled", spool_told_ >> 20);
  }
  if (!*finished) return Progress::kMore;
  for (ReplicaFeed* f : feeds_) {
    if (!f->needs_length()) f->send(mark_);
  }
  if (spool_) log::notice("The data set is spooled: {} bytes", spool_->size());
  return Progress::kDone;
}

// The replicas that waited for the spool are let go, and ask again later.
void FullSync::fail_spool(const std::string& why) {
  spool_.reset();
  log::warning("The data set cannot be spooled in '{}' for replicas that must know its length first: {}",
               node_.data_dir().path(), why);
  for (ReplicaFeed* f : feeds_) {
    if (f->needs_length()) f->fail("the data set cannot be spooled for it");
  }
}

void FullSync::forget(ReplicaFeed* feed) {
  std::erase(feeds_, feed);
}

}  // namespace guccho::replication
