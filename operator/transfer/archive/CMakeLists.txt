guccho_library(guccho_transfer_archive
  SOURCES archiver.cc chain_writer.cc checkpointer.cc leadership.cc log_scanner.cc log_stream.cc pruner.cc recorder.cc
          rivals.cc succession.cc timeline.cc
  DEPS guccho_transfer)
