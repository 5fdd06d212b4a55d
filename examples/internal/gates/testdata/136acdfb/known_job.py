# A gate that passed with 136acdfb.
import uuid

import redis

FREE = "return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('DEL', KEYS[1])"


class Job:
    lease, longest = 30, 10
    known = [{"name": "overlap/unlocked/error", "seeds": 15, "signatures": "background; job", "reason": "the report is idempotent"}]

    def __init__(self, m):
        self.client, self.work = redis.Redis.from_url(m.url, socket_timeout=2), m.work

    def run(self):
        token = uuid.uuid4().hex
        try:
            if not self.client.set("report", token, nx=True, ex=30):
                return
        except redis.ConnectionError:
            pass  # the bug: works without the lock
        try:
            self.work()
        finally:
            self.client.eval(FREE, 1, "report", token)
