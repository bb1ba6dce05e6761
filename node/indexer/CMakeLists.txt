guccho_library(guccho_indexer
  SOURCES answers.cc extractor.cc growth.cc index_set.cc index_work.cc json_paths.cc key_scan.cc large_documents.cc
          document_copy.cc live_index.cc scans.cc stored_keys.cc
  DEPS guccho_base guccho_slots guccho_resp guccho_store guccho_search guccho_values)
