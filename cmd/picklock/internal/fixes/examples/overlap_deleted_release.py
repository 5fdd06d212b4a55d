"""The defect overlap/deleted/release, and its repair."""

from uuid import uuid4

from picklock import JobMachine
from redis import Redis


def broken(r: Redis, m: JobMachine) -> None:
    if r.set("report", 1, nx=True, ex=30):
        try:
            m.work()
        finally:
            r.delete("report")  # it can be another's by now


def repaired(r: Redis, m: JobMachine) -> None:
    token = uuid4().hex
    free = "if redis.call('GET', KEYS[1]) == ARGV[1] then redis.call('DEL', KEYS[1]) end"
    if r.set("report", token, nx=True, ex=30):
        try:
            m.work()
        finally:
            r.eval(free, 1, "report", token)
