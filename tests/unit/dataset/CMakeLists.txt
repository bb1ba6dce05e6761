guccho_test(dataset_test
  SOURCES apply_progress_test.cc load_test.cc pieces_test.cc room_test.cc
  DEPS guccho_dataset guccho_builtin_types)
