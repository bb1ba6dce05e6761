"""kstatus, the library behind the waits of Helm 4 and Flux. `./dev e2e build` builds the program."""

import json
import subprocess
from pathlib import Path

from .kubectl import Object

PROGRAM = Path(__file__).parents[3] / "build" / "kstatus"


def verdict(resource: Object) -> str:
    """Current, InProgress or Failed, then a colon and the message."""
    return subprocess.run([PROGRAM], input=json.dumps(resource), capture_output=True, text=True, check=True).stdout
