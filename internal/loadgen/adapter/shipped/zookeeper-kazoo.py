#!/usr/bin/python3
"""A benchctl adapter for kazoo. To use a virtual environment, name its Python in the first line."""
import asyncio
import os
import sys
import threading
from concurrent.futures import ThreadPoolExecutor

from kazoo.client import KazooClient
from kazoo.exceptions import NodeExistsError, NoNodeError
from kazoo.version import __version__

SETTINGS = ""  # Describe your changes to new_client here.
clients = {}
loop = asyncio.new_event_loop()
blocking = ThreadPoolExecutor(200)


def new_client():
    timeout = int(os.environ["BENCHCTL_SESSION_TIMEOUT_MS"]) / 1000
    return KazooClient(os.environ["BENCHCTL_ENDPOINTS"], timeout=timeout)


async def result(call):
    """Awaits one of kazoo's asynchronous calls, so that a stuck request needs no thread."""
    done = asyncio.Event()
    call.rawlink(lambda _: loop.call_soon_threadsafe(done.set))
    await done.wait()
    return call.get()


async def put(client, key, value):
    try:
        await result(client.set_async(key, value))
    except NoNodeError:
        try:
            await result(client.create_async(key, value))
        except NodeExistsError:  # Another client was faster.
            await result(client.set_async(key, value))


async def answer(request, verb, name=None, key=None, value=None):
    try:
        if verb == "open":
            clients[name] = new_client()
            await loop.run_in_executor(blocking, clients[name].start)
        elif verb == "put":
            await put(clients[name], key, value.encode())
        elif verb == "get":
            if os.environ["BENCHCTL_READS"] == "linearizable":
                await result(clients[name].sync_async(key))
            await result(clients[name].get_async(key))
        elif verb == "join":
            await result(clients[name].create_async(key, ephemeral=True))
        elif verb == "close":
            await loop.run_in_executor(blocking, clients[name].stop)
        print(request, "ok", flush=True)  # A ping needs only this.
    except Exception as error:
        print(request, "error", repr(error), flush=True)


print("benchctl-adapter 1 kazoo", __version__, SETTINGS, flush=True)
threading.Thread(target=loop.run_forever, daemon=True).start()
for line in sys.stdin:
    asyncio.run_coroutine_threadsafe(answer(*line.split()), loop)
os._exit(0)  # A normal exit would wait for stuck clients.
