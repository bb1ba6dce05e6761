"""Frameworks that were written for one server, unmodified, on a router port.

A program of ../frameworks gets the framework's name as its argument, and REDIS_PORT and REDIS_DB in its environment. It does
the framework's work in rounds, with the same connections and workers throughout, and prints "round ok" or "round failed: why"
after each. With TAGGED it sets the framework's prefix to a hash tag."""

import os
import re
import signal
import subprocess
import tempfile

from integration.lib.router import routed_cluster
from integration.lib.wait import until

from .framework_programs import PROGRAMS
from .report import FAILED, PASSED

AS_IT_IS, TAGGED = "as it is", "with a hash tag as its prefix"
# By program: framework -> how it works with several primaries. Those with a tag have scripts that use keys which they
# do not declare: README.md names them.
BY_PROGRAM = {
    "celery-and-django": dict.fromkeys(["celery", "django", "django-redis"], AS_IT_IS),
    "arq": {"arq": AS_IT_IS},
    "schedulers-and-caches": dict.fromkeys(["saq", "apscheduler", "cashews", "dogpile"], AS_IT_IS),
    "others": {"rq": AS_IT_IS, "flask-caching": AS_IT_IS, "flask-session": AS_IT_IS, "limits": AS_IT_IS, "huey": AS_IT_IS,
               "dramatiq": TAGGED, "channels_redis": TAGGED, "aiocache": AS_IT_IS, "pottery": AS_IT_IS,
               "redis-py-lock": AS_IT_IS, "python-redis-lock": AS_IT_IS, "redis-om": AS_IT_IS},
    "node": {"bullmq": TAGGED, "bull": TAGGED, "ioredis": AS_IT_IS, "node-redis": AS_IT_IS, "connect-redis": AS_IT_IS,
             "rate-limiter-flexible": AS_IT_IS, "redlock": AS_IT_IS, "socket.io": AS_IT_IS},
    "rsmq-and-keyv": {"rsmq": TAGGED, "keyv": AS_IT_IS},
    "ruby": {"sidekiq": AS_IT_IS, "rails": AS_IT_IS},
    "php": dict.fromkeys(["phpredis", "predis", "php-sessions", "laravel-limiter", "laravel-cache"], AS_IT_IS),
    "go": dict.fromkeys(["go-redis", "asynq", "redsync", "redis_rate"], AS_IT_IS),
    "java": dict.fromkeys(["spring-data-redis", "spring-session", "redisson", "jedis"], AS_IT_IS),
}
FRAMEWORKS = {name: (program, how) for program, names in BY_PROGRAM.items() for name, how in names.items()}
QUICK = ["celery", "sidekiq", "bullmq", "django"]
TOGETHER = 7  # on one cluster, each in a database of its own
ROUND_SECONDS = 90
OF_A_CLUSTER = re.compile("CROSSSLOT|CLUSTERDOWN|UNCERTAIN|MOVED |TRYAGAIN|READONLY|same slot")


def prepare(only=None):
    return {name: PROGRAMS[FRAMEWORKS[name][0]]() for name in only or FRAMEWORKS}


class Program:
    def __init__(self, command, environment):
        self._log = tempfile.NamedTemporaryFile("a")
        self._process = subprocess.Popen(command, env={**os.environ, **environment}, stdin=subprocess.DEVNULL,
                                         stdout=self._log, stderr=self._log, start_new_session=True)
        self.problem = None

    def output(self):
        with open(self._log.name, errors="replace") as log:
            return log.read()

    def rounds(self):
        return re.findall("round (ok|failed)", self.output())

    def expect(self, rounds, may_fail=0):
        """So many rounds in all, of which the last one is good."""
        if self.problem:
            return
        try:
            until(lambda: len(self.rounds()) >= rounds or self._process.poll() is not None, ROUND_SECONDS, f"round {rounds}")
        except AssertionError as late:
            self.problem = str(late)
        seen = self.rounds()
        if len(seen) < rounds or seen[-1] != "ok" or seen.count("failed") > may_fail:
            self.problem = f"{seen.count('ok')} rounds were good, {seen.count('failed')} failed"
        if word := OF_A_CLUSTER.search(self.output()):
            self.problem = f"it saw {word[0]}"

    def end(self):
        """Ends it with its workers, and returns its result."""
        try:
            os.killpg(self._process.pid, signal.SIGKILL)
        except ProcessLookupError:
            pass
        self._process.wait()
        with self._log:
            told = self.output().replace("round ok\n", "")
        return (FAILED, f"{told}\n{self.problem}") if self.problem else (PASSED, "")


def run_together(commands, primaries, replicas):
    """A primary is killed while they work. The round that this interrupts may fail, as it would when a server restarts."""
    cluster, programs = routed_cluster(primaries, replicas, io_threads=2, router_uncertain="close"), {}
    try:
        victim, near, other = cluster.start().form().servers[:3]
        for number, (name, command) in enumerate(commands.items(), 1):
            near, other = other, near
            environment = {"REDIS_PORT": str(near.router_port), "OTHER_REDIS_PORT": str(other.router_port),
                           "REDIS_DB": str(number)}
            if primaries > 1:
                environment["SEVERAL_PRIMARIES"] = "yes"
                environment |= {"TAGGED": "yes"} if FRAMEWORKS[name][1] == TAGGED else {}
            programs[name] = Program([*command, name], environment)
        for program in programs.values():
            program.expect(2)
        victim.kill()
        cluster.wait_failover(0, victim)
        for program, before in [(program, len(program.rounds())) for program in programs.values()]:
            program.expect(before + 3, may_fail=1)
    finally:
        results = {f"{name} on {primaries}+{primaries * replicas}": program.end() for name, program in programs.items()}
        cluster.remove()
    return results


def run(_kind, _exclusions, only=None):
    commands, results = prepare(only), {}
    names, groups = list(commands), -(-len(commands) // TOGETHER)
    for primaries, replicas in ((1, 2), (3, 1)):
        for group in range(groups):
            results |= run_together({name: commands[name] for name in names[group::groups]}, primaries, replicas)
    return results
