import time

import redis


class Job:
    lease, longest, every = 7200, 10, 3600

    def __init__(self, m):
        self.client, self.work = redis.Redis.from_url(m.url, socket_timeout=2), m.work

    def run(self):
        if self.client.set(f"report:{int(time.time() // 3600)}", "taken", nx=True, ex=7200):
            self.work()
