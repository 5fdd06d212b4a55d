# A gate that passed with 4511a4a1.
import os


class Job:
    lease, longest = 30, 5  # seconds
    concurrent = True  # one process serves several requests
    calls = [("pay", "order-1")]
    known = [
        {"name": "data/stale/unlocked-read", "seeds": 0, "reason": "the provider drops a second charge"},
    ]

    def __init__(self, m):
        os.environ["REDIS_URL"] = m.url
        m.replace("orders", status=m.store.get, set_status=m.store.put)
        m.replace("payments", charge=self.charge)
        import shop

        self.m, self.shop = m, shop

    def pay(self, order):
        self.shop.pay(order)

    def charge(self, order, idempotency_key=None):
        self.m.work()
        key = idempotency_key or os.urandom(2).hex()
        self.m.store.update("charges", lambda charges: {**charges, key: order}, {})

    def invariant(self):
        assert len(self.m.store.get("charges", {})) <= 1, "the order was charged twice"
