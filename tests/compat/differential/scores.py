"""Redis 7.0 prints a score with 17 digits. Later versions print the fewest that read back the same, and so do we."""

import re

NUMBER = re.compile(rb"(?:(\$)\d+\r\n|(,))(-?\d+(?:\.\d+)?(?:e[-+]\d+)?)(?=\r\n)")


def has_scores(command):
    return command.lower().startswith((b"z", b"bz"))


def by_value(reply, from_length=0):
    """The reply, with one spelling for all numbers of one value."""
    def respell(match):
        if len(match[3]) < from_length:
            return match[0]
        text = repr(float(match[3])).encode()
        return b"$%d\r\n%b" % (len(text), text) if match[1] else b"," + text
    return NUMBER.sub(respell, reply)
