"""Prints the request of each call."""


class Lock:
    queries = read_write = downgrades = lease_per_call = key_per_call = True

    def __init__(self, m):
        self.m = m

    def say(self, method):
        print(method, self.m.request.key, round(self.m.request.lease * 1000), self.m.request.permits)
        return True

    def lock(self, call):
        return self.say("lock")

    def unlock(self):
        self.say("unlock")

    def rlock(self, call):
        return self.say("rlock")

    def runlock(self):
        self.say("runlock")

    def is_held(self):
        return self.say("held")

    def is_locked(self):
        return not self.say("locked")
