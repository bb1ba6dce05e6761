# Only the scanner runs code for each command of the log.
guccho_library(guccho_log_scanner SOURCES log_scanner.cc DEPS guccho_transfer)
guccho_library(guccho_transfer_archive COLD
  SOURCES archiver.cc chain_writer.cc checkpointer.cc leadership.cc log_stream.cc pruner.cc recorder.cc rivals.cc succession.cc
          timeline.cc
  DEPS guccho_transfer_backups guccho_log_scanner)
