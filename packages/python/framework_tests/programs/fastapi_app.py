import asyncio
import contextlib
from collections.abc import AsyncIterator

import work
from fastapi import FastAPI

from grovekeeper import aio


@contextlib.asynccontextmanager
async def lifespan(app: FastAPI) -> AsyncIterator[None]:
    async with aio.connect(session_timeout=40) as client, client.lock("/workers/lifespan"):
        app.state.grove = client
        yield


app = FastAPI(lifespan=lifespan)


@app.get("/async")
async def increment_async() -> None:
    client: aio.Client = app.state.grove
    async with client.lock("/lock"):
        value = int((await client.get("/counter")).data)
        await asyncio.sleep(0.01)
        await client.set("/counter", str(value + 1))


@app.get("/sync")
def increment_sync() -> None:
    work.increment()
