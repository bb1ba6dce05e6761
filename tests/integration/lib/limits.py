"""Takes a resource from a running server for as long as a with-block lasts."""

import contextlib
import resource


@contextlib.contextmanager
def _lowered(server, kind, limit):
    process = server.process
    before = resource.prlimit(process.pid, kind)
    resource.prlimit(process.pid, kind, (limit, before[1]))
    try:
        yield
    finally:
        if process.poll() is None:
            resource.prlimit(process.pid, kind, before)


def failing_disk(server):
    """Every write to a file fails, also root's, and also that of a log line."""
    return _lowered(server, resource.RLIMIT_FSIZE, 0)


def no_descriptors(server):
    """What is open stays open."""
    return _lowered(server, resource.RLIMIT_NOFILE, 3)
