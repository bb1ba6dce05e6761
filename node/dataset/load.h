// Reading an RDB file: to check it, or into the workers' keyspaces.
#pragma once

#include <cstdint>
#include <functional>

#include "node/base/result.h"
#include "node/dataset/loader.h"
#include "node/rdb/writer.h"

namespace guccho::dataset {

// Hears how many more bytes were read. An error ends the reading.
using OnProgress = std::function<Status(size_t bytes)>;

// Reads a whole file and checks that it is complete: structure and checksum. Also fails when its data is sure to
// exceed the memory limit (room.h). Nothing is changed. O(size); `between` is called after each chunk.
Status check_rdb(int fd, uint32_t databases, const std::function<void()>& between);

// The auxiliary fields at the head of the file, as far as they can be read.
rdb::AuxFields read_aux_fields(int fd);

// Gives the target the RDB at the start of the file. Returns its length: in an AOF, commands may follow.
Result<uint64_t> read_rdb(int fd, LoadTarget& target, const OnProgress& progress);

// Erases and frees everything, then loads the file. Workers answer (LOADING) meanwhile. `between` is called again and
// again.
Status replace_data(Host& node, const discard::Permit& permit, Wakeup& wakeup, int fd,
                    const std::function<void()>& between);

// The same inside an exclusive section: nobody is answered meanwhile. For small files, see kLoadedAtOnce.
Status replace_data_at_once(Host& node, const discard::Permit& permit, int fd);
// The same for a file of any size that holds the node's present data. That data fits, so the memory limit is not asked.
Status reload_data_at_once(Host& node, int fd);

// Up to so many bytes are loaded at once, some ten milliseconds of work. redis-server, too, looks at its clients only
// after each 2 MB of a load, so tools and clients do not expect LOADING of a node that takes over little or nothing.
inline constexpr uint64_t kLoadedAtOnce = uint64_t{2} << 20;

}  // namespace guccho::dataset
