"""The checked model of the acceptor."""
