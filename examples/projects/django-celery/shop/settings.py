import os

REDIS_URL = os.environ.get("REDIS_URL", "redis://localhost:6379")

INSTALLED_APPS = ["django.contrib.auth", "django.contrib.contenttypes", "billing"]
DATABASES = {"default": {"ENGINE": "django.db.backends.sqlite3", "NAME": "shop.sqlite3"}}
DEFAULT_AUTO_FIELD = "django.db.models.BigAutoField"
TIME_ZONE = "UTC"
CACHES = {
    "default": {"BACKEND": "django_redis.cache.RedisCache", "LOCATION": REDIS_URL, "OPTIONS": {"SOCKET_TIMEOUT": 2}},
}
CELERY_BROKER_URL = REDIS_URL
CELERY_BEAT_SCHEDULE = {"billing": {"task": "billing.tasks.bill", "schedule": 3600}}
