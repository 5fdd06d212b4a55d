import threading, time
from kazoo.client import KazooClient, KazooState
from kazoo.exceptions import KazooException


class Leader:
    zookeeper, lease, within, restarts = True, 6, 40, 2
    heeds_loss = False

    def __init__(self, m):
        self.m, self.over, self.leads = m, threading.Event(), False

    def changed(self, state):
        if state != KazooState.CONNECTED and (self.heeds_loss or not self.leads):
            self.over.set()

    def run(self):
        zk = KazooClient(hosts=self.m.url, timeout=6)
        zk.start()
        try:
            zk.add_listener(self.changed)
            while not self.over.is_set():
                try:
                    zk.create("/chief", ephemeral=True)
                    break
                except KazooException:
                    self.over.wait(0.2)
            else:
                return
            self.leads = True
            while not self.over.is_set():
                self.m.duty()
                self.over.wait(0.5)
        finally:
            zk.stop()
            zk.close()
        for _ in range(3):  # the small bug: a flush after the release
            time.sleep(0.5)
            self.m.duty()

    def stop(self):
        self.over.set()
