"""For tests of the continuous archive: its program, its listing, and its times."""

import datetime
import signal
import subprocess
import time
from pathlib import Path
from typing import Any

from integration.lib.server import Server
from integration.lib.transfer import Program, uri
from integration.lib.wait import until


def time_text(seconds: float) -> str:
    return datetime.datetime.fromtimestamp(seconds, datetime.UTC).isoformat()


def seconds_of(text: str) -> float:
    return datetime.datetime.fromisoformat(text).timestamp()


def age_keys(file: Path) -> str:
    """Writes a private key, and returns its public key."""
    subprocess.run(["age-keygen", "-o", file], check=True, capture_output=True)
    return subprocess.check_output(["age-keygen", "-y", file], text=True).strip()


class Archive:
    def __init__(self, place: Path | str, *flags: object, **environment: str) -> None:
        self.place, self.flags, self.environment = place, flags, environment
        self.runs: list[Program] = []

    def start(self, server: Server) -> Archive:
        self.runs.append(Program("backup", "--follow", "--from", uri(server), "--to", self.place, *self.flags,
                                 **self.environment))
        return self

    def stop(self) -> Any:
        self.runs[-1].process.send_signal(signal.SIGTERM)
        return self.runs[-1].result()

    def kill(self) -> None:
        for run in self.runs:
            run.kill()

    def notes(self) -> list[str]:
        return [line.get("note") or line["error"] for run in self.runs for line in run.lines if line.keys() & {"note", "error"}]

    def listing(self) -> Any:
        return Program("backup", "list", "--in", self.place, **self.environment).result()

    def chains(self) -> list[Any]:
        return [each for each in self.listing()["backups"] if "windows" in each]

    def windows(self) -> list[tuple[float, float]]:
        return [(seconds_of(each["from"]), seconds_of(each["to"])) for chain in self.chains() for each in chain["windows"]]

    def wait_stored(self, seconds: float = 60) -> None:
        """Until the store has every write that was acknowledged before this call."""
        since, run = time.time(), self.runs[-1]

        def has_caught_up() -> bool:
            assert run.process.poll() is None, (run.process.returncode, self.notes())
            return any(seconds_of(line["checkpoint"]) > since for line in run.lines[-3:] if "checkpoint" in line)
        try:
            until(has_caught_up, seconds, "the archive has a checkpoint of now")
        except Exception as error:
            error.add_note("\n".join(self.notes()[-20:]))
            raise

    def checkpoint(self) -> str:
        """A time of the archive with the present data. Nobody may write meanwhile."""
        self.wait_stored()
        return str(self.chains()[-1]["windows"][-1]["to"])

    def restore(self, target: Server, at: str, *flags: object) -> Program:
        return Program("restore", "--from", self.place, "--to", uri(target), "--at", at, *flags, **self.environment)
