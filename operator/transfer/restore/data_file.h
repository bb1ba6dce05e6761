// Reading a file of Redis: an RDB, the commands of an AOF, or the one followed by the other. It may be gzipped.
#pragma once

#include "operator/transfer/attempt.h"
#include "operator/transfer/keys/key_sink.h"
#include "operator/transfer/store/store.h"

namespace guccho::transfer {

// Unpacks gzip, whatever the file's name. Progress is in stored bytes.
Status read_unpacked(Store& store, const StoredFile& file, const Run& run, const TakeBytes& take);

// Returns whether the file begins with an RDB.
Result<bool> read_data_file(Store& store, const StoredFile& file, const Run& run, KeySink& keys,
                            const TakeBytes& commands);

}  // namespace guccho::transfer
