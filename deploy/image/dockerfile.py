"""Reads the last stage of the project's Dockerfile, so that the image is described in one place."""

import json
import re
import shlex
from dataclasses import dataclass, field
from pathlib import PurePosixPath


@dataclass
class Image:
    packages: list[str] = field(default_factory=list)
    commands: list[str] = field(default_factory=list)  # run in the image once its packages are there
    files: dict[str, str] = field(default_factory=dict)  # path in the image -> path in the sources
    config: dict[str, object] = field(default_factory=dict)  # as the image's specification names the fields


SOURCES = "/src/"  # where the build stage has the checkout
# Debian's own image brings it along.
PATH = "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"


def instructions(text: str) -> list[tuple[str, str]]:
    """(word, rest) of each, with continued lines put together."""
    text = re.sub(r"^\s*#.*\n", "", text, flags=re.MULTILINE)
    lines = re.sub(r"\\\n", " ", text).splitlines()
    return [(word, rest.strip()) for word, _, rest in (line.strip().partition(" ") for line in lines) if word]


def last_stage(text: str, suite: str) -> Image:
    """Refuses what it does not know: the image would silently differ from the one that a container program builds."""
    all_of_them = instructions(text)
    start = max(number for number, (word, _) in enumerate(all_of_them) if word == "FROM")
    image = Image(config={"Env": [PATH]})
    for word, rest in all_of_them[start + 1:]:
        match word:
            case "ARG" if rest.startswith("PACKAGES"):
                name, _, packages = rest.partition("=")
                if name in ("PACKAGES", f"PACKAGES_{suite}"):
                    image.packages += shlex.split(packages)[0].split()
            case "RUN" if "apt-get install" in rest:
                if "${PACKAGES}" not in rest:
                    raise ValueError("Dockerfile: the last stage installs packages that are not in PACKAGES")
            case "RUN":
                image.commands.append(rest)
            case "COPY":
                _copy(image, rest)
            case "USER":
                image.config["User"] = rest
            case "WORKDIR":
                image.config["WorkingDir"] = rest
            case "EXPOSE":
                image.config["ExposedPorts"] = {f"{port}/tcp": {} for port in rest.split()}
            case "ENTRYPOINT":
                image.config["Entrypoint"] = json.loads(rest)
            case "CMD":
                image.config["Cmd"] = json.loads(rest)
            case _:
                raise ValueError(f"Dockerfile: ./dev image does not know this of the last stage: {word} {rest}")
    return image


def _copy(image: Image, rest: str) -> None:
    origin, *paths = rest.split()
    *sources, target = paths
    if origin != "--from=build" or not target.endswith("/") or not all(path.startswith(SOURCES) for path in sources):
        raise ValueError(f"Dockerfile: ./dev image copies from {SOURCES} of the build stage to folders: COPY {rest}")
    for source in sources:
        image.files[target + PurePosixPath(source).name] = source.removeprefix(SOURCES)
