from celery import shared_task
from django.core.cache import cache

from . import models


@shared_task
def bill() -> None:
    lock = cache.lock("billing")  # the bug: the lock of a worker that crashes never expires
    if lock.acquire(blocking=False):
        try:
            models.charge_due()
        finally:
            lock.release()
