"""A correct job with the longest lease that a job can declare."""

import redis


class Job:
    lease = 604800
    longest = 10

    def __init__(self, m):
        self.client, self.work = redis.Redis.from_url(m.url, socket_timeout=2), m.work

    def run(self):
        lock = self.client.lock("report", timeout=604800)
        if lock.acquire(blocking=False):
            try:
                self.work()
            finally:
                lock.release()
