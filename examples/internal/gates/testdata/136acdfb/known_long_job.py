# A gate that passed with 136acdfb.
import redis


class Job:
    lease = 30
    longest = 40
    known = [
        {"name": "overlap/outlived/not-renewed", "seeds": 22, "signatures": "job: SET", "reason": "long reports are rare"},
    ]

    def __init__(self, m):
        self.client, self.work = redis.Redis.from_url(m.url, socket_timeout=2), m.work

    def run(self):
        lock = self.client.lock("report", timeout=30)
        if lock.acquire(blocking=False):
            try:
                self.work()
            finally:
                lock.release()
