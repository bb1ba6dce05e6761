"""Workloads whose state belongs to the cluster, and not to its keys."""

from integration.lib.resp import Connection, ReplyError
from system.promises.workload import Command, Workload, expect

# With their defaults. Larger values do no harm.
DIRECTIVES = {"slowlog-max-len": 128, "acllog-max-len": 128, "slowlog-log-slower-than": 10000, "tcp-keepalive": 300,
              "lfu-log-factor": 10, "lfu-decay-time": 1, "tracking-table-max-keys": 1000000, "auto-aof-rewrite-percentage": 100}


class Directives(Workload):
    """Each directive changes half as often as the one before. So later steps do not soon hide one that a node has missed."""

    belongs_to_cluster = True

    def change(self, number: int) -> tuple[str, int]:
        trailing_ones = (number ^ (number + 1)).bit_length() - 1
        name = list(DIRECTIVES)[trailing_ones % len(DIRECTIVES)]
        return name, DIRECTIVES[name] + 1 + number

    def step(self, number: int) -> list[Command]:
        return [("CONFIG", "SET", *self.change(number))]

    def verify(self, connection: Connection) -> None:
        reply = connection.call("CONFIG", "GET", *DIRECTIVES)
        seen = {name.decode(): int(value) for name, value in zip(reply[::2], reply[1::2], strict=True)}
        wanted = DIRECTIVES | dict(map(self.change, range(self.done)))
        expect([(name, seen[name]) for name in DIRECTIVES], list(wanted.items()))

    def heavy_reads(self) -> list[Command]:
        """The pattern leaves out the directives that the steps change, and their aliases."""
        return [("CONFIG", "GET", "[bd-km-r]*", *(f"{number:0200}" for number in range(5000)))]


class Users(Workload):
    """Four steps make two users, give the first a new password, and delete the second of the round before."""

    belongs_to_cluster = True

    def change(self, number: int) -> tuple[str, str | None]:
        """The user, and its password afterwards."""
        match number % 4:
            case 2:
                return self.key(number - 2), f"changed-{number}"
            case 3:
                return self.key(max(number - 6, 1)), None
        return self.key(number), f"first-{number}"

    def step(self, number: int) -> list[Command]:
        user, password = self.change(number)
        if password is None:
            return [("ACL", "DELUSER", user)]
        return [("ACL", "SETUSER", user, "resetpass" if password.startswith("changed") else "on", f">{password}")]

    def verify(self, connection: Connection) -> None:
        changes = [self.change(number) for number in range(self.done)]
        present = {user: password for user, password in dict(changes).items() if password}
        listed = {user.decode() for user in connection.call("ACL", "USERS") if user.startswith(self.key("").encode())}
        differing = (listed - {self.key("bulk")}) ^ present.keys()
        assert not differing, f"these users are missing, or should not exist: {sorted(differing)[:10]}"
        # Each password that was ever valid is tried. The last login makes the connection the default user's again.
        logins = [(user, password) for user, password in changes if password]
        *replies, last = connection.pipeline([("AUTH", *login) for login in (*logins, ("default", "any"))])
        expect(last, "OK")
        for (user, password), reply in zip(logins, replies, strict=True):
            seen = str(reply).split()[0] if isinstance(reply, ReplyError) else reply
            expect((user, password, seen), (user, password, "OK" if present.get(user) == password else "WRONGPASS"))

    def bulk(self) -> list[Command]:
        return [("ACL", "SETUSER", self.key("bulk"), "reset", *(f"~{number:0200}" for number in range(2000)))]

    def heavy_reads(self) -> list[Command]:
        return [("ACL", "GETUSER", self.key("bulk")), *self.bulk()]
