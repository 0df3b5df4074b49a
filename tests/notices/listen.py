"""Listens with aiontfy, and prints what it has understood.   usage: listen.py URL TOPIC AUTHORITY"""
import asyncio
import ssl
import sys

from aiohttp import ClientSession, TCPConnector
from aiontfy import Ntfy
from aiontfy.exceptions import NtfyForbiddenError


async def main(url: str, topic: str, authority: str) -> None:
    async with ClientSession(connector=TCPConnector(ssl=ssl.create_default_context(cafile=authority))) as session:
        try:
            await Ntfy(url, session).subscribe([topic], lambda notification: print(notification.to_json(), flush=True))
        except NtfyForbiddenError:
            print('{"event": "forbidden"}')


asyncio.run(main(*sys.argv[1:]))
