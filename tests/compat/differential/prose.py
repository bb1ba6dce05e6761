"""Each server explains its commands in its own words. A comparison sees where such a text stands, but not what it says."""

import re

TEXT = rb"\$[1-9]\d*\r\n[^\r\n]+\r\n"  # an empty text does not match, so it stays a difference
FIELD = re.compile(rb"(\$\d+\r\n(?:summary|complexity|replaced_by|notes)\r\n)" + TEXT)
HISTORY = re.compile(rb"(\*2\r\n\$\d+\r\n\d+\.\d+\.\d+\r\n)" + TEXT)
HEADING = re.compile(rb"\A\*\d+\r\n(\+\S+ <subcommand>) [^\r\n]+\r\n")
EXPLANATION = re.compile(rb"(?:\+    +\S[^\r\n]*\r\n)+")


def without_prose(words, reply):
    """The reply to these words, with one placeholder for each text of COMMAND and for each explanation of a HELP."""
    if words[0].upper() == b"COMMAND":
        for pattern in (FIELD, HISTORY):
            reply = pattern.sub(rb"\1$6\r\n(text)\r\n", reply)
    if words[-1].upper() == b"HELP" and HEADING.match(reply):
        lines = EXPLANATION.sub(b"+    (text)\r\n", HEADING.sub(rb"\1\r\n", reply))
        reply = b"*%d\r\n%b" % (lines.count(b"\r\n"), lines)
    return reply
