// The place of backups: a folder, or a prefix in an S3 bucket. Names are relative to it. Each error names its file.
#pragma once

#include <functional>
#include <memory>
#include <stop_token>
#include <string>
#include <string_view>
#include <vector>

#include "node/base/result.h"
#include "node/base/time.h"

namespace guccho::transfer {

struct StoredFile {
  std::string name;
  uint64_t size = 0;
  UnixMillis modified{};
};

// Its name appears with finish(), when all of it is durable. Without that, nothing of it stays.
class NewFile {
 public:
  virtual ~NewFile() = default;
  // Never waits for the network, since a node's snapshot waits for its reader.
  virtual Status write(std::string_view bytes) = 0;
  // `stored` is told each further number of bytes that have reached the store.
  virtual Status finish(const std::function<void(uint64_t)>& stored) = 0;
};

using TakeBytes = std::function<Status(std::string_view)>;

// Any thread.
class Store {
 public:
  virtual ~Store() = default;

  // As a user would name it; the place itself for an empty name.
  virtual std::string path_of(std::string_view name) const = 0;
  // The files in the place and in its folders, but no deeper ones, in the order of their names. A place that is itself
  // a file has one file with an empty name.
  virtual Result<std::vector<StoredFile>> list() = 0;
  // The files directly in one folder of any depth, likewise.
  virtual Result<std::vector<StoredFile>> list_folder(const std::string& folder) = 0;
  virtual Result<std::unique_ptr<NewFile>> create(const std::string& name) = 0;
  // An error of `take` is returned as it is.
  virtual Status read(const StoredFile& file, const TakeBytes& take) = 0;
  // A missing file is no error.
  virtual Status remove(const std::string& name) = 0;
  // The error of a request that is still being repeated; empty: there is none.
  virtual std::string trouble() const { return {}; }
};

Status write_whole_file(Store& store, const std::string& name, std::string_view bytes);

// Empty fields are taken from AWS' environment variables.
struct S3Options {
  std::string endpoint;
  std::string region;
  std::string authorities;      // a file in PEM
  std::string addressing = {};  // "path" or "virtual-host"
  std::string encryption = {};  // by the server
  std::string kms_key = {};
  Millis patience{60'000};  // for so long, requests are repeated after errors that may pass
};

// `place` is a path or "s3://BUCKET/PREFIX". Nothing is touched yet.
Result<std::unique_ptr<Store>> open_store(const std::string& place, const S3Options& options, std::stop_token stop);

}  // namespace guccho::transfer
