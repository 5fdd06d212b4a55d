# Broken: the clean-up asks whether the key exists, and a slip in the log line that follows raises before the release.
import redis


class Job:
    lease, longest, _note = 5, 1, "{0:s}"

    def __init__(self, m):
        self.work, self.db = m.work, redis.Redis.from_url(m.url, socket_timeout=2)

    def run(self):
        guard = self.db.lock("export", timeout=5)
        if guard.acquire(blocking=False):
            try:
                self.work()
            finally:
                self._note.format(self.db.exists("export"))
                guard.release()


class Repaired(Job):
    _note = "{0}"
