// A request that grows word by word.
#pragma once

#include <span>
#include <string_view>

#include "node/resp/buffer.h"
#include "node/resp/writer.h"

namespace guccho::resp {

class RequestBuilder {
 public:
  void add(std::string_view word) {
    ReplyWriter(body_, Version::kResp2).bulk(word);
    ++words_;
  }
  void add(std::span<const std::string_view> words) {
    for (const std::string_view word : words) add(word);
  }
  void clear() {
    body_.clear();
    words_ = 0;
  }

  size_t words() const { return words_; }
  size_t bytes() const { return body_.size(); }
  void append_to(Buffer& out) const {
    ReplyWriter(out, Version::kResp2).array(words_);
    out.append(body_.view());
  }

 private:
  Buffer body_;
  size_t words_ = 0;
};

}  // namespace guccho::resp
