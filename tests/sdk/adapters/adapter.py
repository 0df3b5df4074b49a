"""The Python adapter. `../adapter.mjs` describes the protocol."""

import gc
import json
import os
import re
import sys
import threading
from pathlib import Path

import holdfast

# Their last argument, if it is an object, becomes keyword arguments.
TAKE_KEYWORDS = ("send", "update", "history", "search", "request", "putUser", "putChannel")
clients = {}
output = threading.Lock()


def report(**line):
    with output:
        print(json.dumps(line), flush=True)


def describe(error):
    return {"code": getattr(error, "code", None), "status": getattr(error, "status", None), "detail": repr(error)}


def open_client(name, options):
    def renew():
        report(name=name, list="tokens", value=options["tokens"][0])
        return options["tokens"].pop(0)

    def on_event(event):
        if not options.get("countOnly") or event.get("message", {}).get("seq", 1) % 1000 == 0:
            report(name=name, list="events", value=event)
        if event["event"] == options.get("closeAfter"):
            client.close()

    async def reply_several_times(message):
        client.reply(message, "working")
        client.reply(message, "working")
        client.reply(message, "in thread", thread=True)
        client.send_direct(message["sender_id"], "direct")

    storage = holdfast.FileStorage(options["storage"]) if "storage" in options else None
    kind = holdfast.AppClient if options.get("app") else holdfast.Client
    client = clients[name] = kind(
        options["addresses"], options.get("token", renew), ca=options.get("ca"), storage=storage
    )
    if not options.get("app"):
        client.on_error(lambda error: report(name=name, list="errors", value=describe(error)))
        client.on_event(on_event)
    if options.get("severalReplies"):
        client.on_message(reply_several_times)
    if options.get("echo"):
        client.on_message(lambda message: client.reply(message, "echo " + message["body"]))
        client.on_mention(lambda message: client.reply(message, "mentioned", key="mention"))


async def handle_press(name, press):
    report(name=name, list="presses", value=press)
    clients[name].reply(press["message"], "pressed")
    if press["button_id"] == "throw":
        raise ValueError("thrown")
    return press["message"]["data"].get("completion")


def perform(name, call, args):
    if call == "open":
        return open_client(name, *args)
    client = clients[name]
    if call == "handlePresses":
        client.on_press(lambda press: handle_press(name, press))
        return None
    if call == "sendMany":
        sends = [client.enqueue(args[0], body, **({"unknown": 1} if body == "invalid" else {})) for body in args[1]]
        report(name=name, list="queued", value=len(sends))
        return [send.exception().code if send.exception() else send.result()["seq"] for send in sends]
    if call == "upload":
        with open(args[1], "rb") as file:
            return client.upload(args[0], file)
    if call == "download":
        with open(args[1], "wb") as file:
            return client.download(args[0], args[0]["files"][0], file)
    if call == "verifyWebhook":
        return holdfast.verify_webhook(args[0], args[1], args[2].encode())
    if call == "memory":
        gc.collect()
        return int(Path("/proc/self/statm").read_text().split()[1]) * os.sysconf("SC_PAGE_SIZE")
    keywords = args.pop() if call in TAKE_KEYWORDS and isinstance(args[-1], dict) else {}
    return getattr(client, re.sub("([A-Z])", r"_\1", call).lower())(*args, **keywords)


def execute(order):
    try:
        report(id=order["id"], ok=perform(order["name"], order["call"], order["args"]))
    except Exception as error:
        report(id=order["id"], error=describe(error))


for text in sys.stdin.buffer:
    threading.Thread(target=execute, args=(json.loads(text),), daemon=True).start()
