guccho_library(guccho_files
  SOURCES data_dir.cc disk.cc file_access.cc new_file.cc page_cache.cc spool.cc state_file.cc text_file.cc
  DEPS guccho_base)
