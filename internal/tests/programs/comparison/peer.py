"""One handler of shop.py under frontrun: BUG=read_before_lock frontrun python peer.py PORT

It empties the Redis on that port.
"""

import os
import sys
import time

import frontrun
import redis
import shop


def setup() -> shop.Shop:
    db = redis.Redis("127.0.0.1", int(sys.argv[1]))
    db.flushall()
    return shop.Shop(db, lambda: time.sleep(2), bool(os.environ.get("FIXED")))


result = frontrun.explore(
    setup=setup,
    workers=[lambda s, who=who: getattr(s, os.environ["BUG"])(who) for who in "ab"],
    clock="explored",
    invariant=lambda s: s.holds() and s.db.ttl("lock") != -1,
    max_executions=300,
    reproduce_on_failure=0,
)
print("holds:", result.property_holds)
