"""The defect stuck/leaked/no-ttl, and its repair."""

from uuid import uuid4

from picklock import JobMachine
from redis import Redis


def broken(r: Redis, m: JobMachine) -> None:
    token = uuid4().hex
    if r.setnx("report", token):
        r.expire("report", 30)  # a crash can come first
        try:
            m.work()
        finally:
            r.lock("report").do_release(token)


def repaired(r: Redis, m: JobMachine) -> None:
    token = uuid4().hex
    if r.set("report", token, nx=True, ex=30):
        try:
            m.work()
        finally:
            r.lock("report").do_release(token)
