// A reply precedes the messages that its command has caused.
#include "node/runtime/worker/notify/mail_reader.h"

namespace guccho::runtime {

void MailReader::read_all() {
  for (const WorkerMessage& message : worker_.mailbox().receive(uses_.pubsub.collected())) {
    if (message.replies) deliver_replies(*message.replies);
    for (const Invalidation& invalidation : message.invalidations) uses_.tracker.deliver_invalidation(invalidation);
    for (const auto& broadcast : message.broadcasts) uses_.tracker.deliver_broadcast(*broadcast);
  }
  uses_.pubsub.deliver_collected();
}

void MailReader::deliver_replies(const ReplyBatch& batch) {
  std::string_view bytes = batch.bytes.view();
  for (const ReplyBatch::Header& header : batch.headers) {
    const std::string_view reply = bytes.substr(0, header.bytes);
    bytes.remove_prefix(header.bytes);
    if (header.kind == ReplyBatch::Kind::kRequest) {
      uses_.router->take_back(header.client_id, header.sequence, reply);
    } else if (Connection* c = uses_.connections.find(header.client_id)) {
      c->close_after_reply |= header.kind == ReplyBatch::Kind::kLastReply;
      c->take_reply(header.sequence, reply);
    }
  }
}

}  // namespace guccho::runtime
