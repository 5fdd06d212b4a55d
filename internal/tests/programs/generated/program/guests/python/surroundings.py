"""Nothing in this file decides who works, and its errors are ignored."""

import contextlib
import time

import redis


class Surroundings:
    def __init__(self, db: redis.Redis, words: set[str], machine: str, ttl: int) -> None:
        self.db, self.words, self.machine, self.ttl = db, words, machine, ttl

    def send(self, word: str, *command: object) -> object:
        with contextlib.suppress(redis.RedisError):
            if word in self.words:
                return self.db.execute_command(*command)
        return False

    def before_lock(self) -> None:
        self.send("metrics", "INCR", "stats:calls")
        if self.send("cache", "GET", "cache:rates") is None:
            self.send("cache", "SET", "cache:rates", "1.08", "PX", self.ttl)

    def refused(self) -> None:
        self.send("metrics", "INCR", "stats:skipped")
        self.send("alert", "SET", "alerted:busy", self.machine, "PX", self.ttl, "NX")

    def after_acquire(self, key: str) -> None:
        self.send("info", "SET", key + ":holder", self.machine, "PX", self.ttl)

    def before_release(self, key: str) -> None:
        self.send("info", "DEL", key + ":holder")

    def after_release(self) -> None:
        self.send("metrics", "INCR", "stats:done")
        self.send("lastrun", "SET", "lastrun:billing", int(time.time()), "EX", 86400)
