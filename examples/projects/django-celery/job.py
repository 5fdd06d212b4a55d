import os

import django
import picklock


class Job:
    lease, longest = 60, 20

    def __init__(self, m: picklock.JobMachine) -> None:
        os.environ.update(REDIS_URL=m.url, DJANGO_SETTINGS_MODULE="shop.settings")
        django.setup()
        from billing import models, tasks

        models.charge_due = m.work
        self.task = tasks.bill

    def run(self) -> None:
        self.task.apply(throw=True)
