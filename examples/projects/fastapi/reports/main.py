from typing import Literal

from fastapi import FastAPI
from pydantic import BaseModel
from pydantic_settings import BaseSettings
from redis.asyncio import Redis

from . import storage


class Settings(BaseSettings):
    redis_url: str = "rediss://localhost:6379"


class Outcome(BaseModel):
    rebuilt: bool


app = FastAPI()
client = Redis.from_url(Settings().redis_url, socket_timeout=2)


@app.post("/reports/{name}")
async def rebuild(name: Literal["sales", "stock"]) -> Outcome:
    lock = client.lock(f"report:{name}", timeout=60)
    if not await lock.acquire(blocking=False):
        return Outcome(rebuilt=False)
    try:
        await storage.rebuild(name)
    finally:
        await client.delete(lock.name)  # the bug: by now the lock may be another request's
    return Outcome(rebuilt=True)
