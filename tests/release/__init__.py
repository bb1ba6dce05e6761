"""Tests of ./dev release. They run as the user, since the command writes into build/ and asks sudo itself."""
