guccho_test(transfer_import_test SOURCES checkpoint_test.cc claim_test.cc rewind_test.cc DEPS guccho_transfer)
