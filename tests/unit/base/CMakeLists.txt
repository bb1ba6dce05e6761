guccho_test(base_test
  SOURCES byte_kernels_test.cc crc_test.cc decimal_test.cc encoding_test.cc glob_test.cc memory_reservation_test.cc
          owned_words_test.cc pages_test.cc real_test.cc types_test.cc words_test.cc
  DEPS guccho_base)
