"""Forks and coroutines in the Python SDK. `../packages.test.mjs` runs this against a server."""

import asyncio
import os
import signal
import sys
import threading
import traceback
import unittest
from pathlib import Path
from types import SimpleNamespace

from holdfast import ApiError, AppClient, Client, FileStorage

ADDRESSES, TOKEN, CA = [os.environ["CHAT_URL"]], os.environ["CHAT_TOKEN"], Path("ca.pem").read_text()
CHANNEL = os.environ["CHAT_CHANNEL"]
DEADLINE_SECONDS = 60


def fork(action, *args):
    if pid := os.fork():
        return pid
    signal.alarm(DEADLINE_SECONDS)
    try:
        action(*args)
        os._exit(0)
    except BaseException:
        traceback.print_exc()
        os._exit(1)


class Processes(unittest.TestCase):
    def open(self, token=TOKEN, kind=Client, **options):
        client = kind(ADDRESSES, token, ca=CA, **options)
        self.addCleanup(client.close)
        return client

    def join(self, *pids):
        self.assertEqual([os.waitpid(pid, 0)[1] for pid in pids], [0] * len(pids))

    def expect_error(self, code, action, *args):
        self.assertRaisesRegex(ApiError, f"^{code}", action, *args)

    def test_workers_get_their_own_sessions(self):
        app = self.open(os.environ["CHAT_APP_KEY"], AppClient)
        ids = {user: app.put_user(user, user)["id"] for user in "abcd"}

        def sign_in(user):
            self.assertEqual({app.create_session(user)["user_id"] for _ in range(5)}, {ids[user]})

        self.join(*[fork(sign_in, user) for user in ids])

    def test_a_child_leaves_the_parents_connection_open(self):
        client = self.open()
        client.me()
        self.join(fork(client.close), fork(lambda: (client.me(), client.close())))
        # This request is not repeated on a broken connection.
        self.expect_error("channel_not_found", client.request, "POST", "/channels/1/messages/1/thread")
        client.close()
        self.join(fork(self.expect_error, "closed", client.me))

    def test_a_child_inherits_neither_locks_nor_the_outbox(self):
        parent, entered, resume = os.getpid(), threading.Event(), threading.Event()

        def get_token():
            if os.getpid() == parent:
                entered.set()
                resume.wait()
            return TOKEN

        client = self.open(get_token)
        queued = client.enqueue(CHANNEL, "parent")
        entered.wait()
        self.join(fork(client.send, CHANNEL, "child"), fork(self.expect_error, "forked", queued.result))
        resume.set()
        queued.result()
        self.assertEqual([one["body"] for one in client.history(CHANNEL)["items"][-2:]], ["child", "parent"])

    def test_the_storage_belongs_to_the_first_process_that_uses_it(self):
        client = self.open(storage=FileStorage("first"))
        self.join(fork(client.send, CHANNEL, "only worker"))
        client.me()
        self.join(fork(client.close))
        self.join(fork(self.expect_error, "storage_locked", client.me))
        custom = self.open(storage=SimpleNamespace(get_item={}.get))
        self.join(fork(self.expect_error, "storage_locked", custom.me))

    def test_an_orphan_does_not_keep_the_lock(self):
        (started, start), (ended, end) = os.pipe(), os.pipe()

        def leave_orphan():
            self.open(storage=FileStorage("orphan")).me()
            fork(lambda: (os.write(start, b"."), os.read(ended, 1)))

        self.join(fork(leave_orphan))
        os.read(started, 1)
        self.open(storage=FileStorage("orphan"))
        os.write(end, b".")

    def test_async_handlers_share_a_loop_and_may_fail_or_exit(self):
        client, loops, errors = self.open(), [], []
        client.on_error(errors.append)

        @client.on_event
        async def handle(event):
            if event["event"] == "message.created":
                await asyncio.sleep(0)
                loops.append(asyncio.get_running_loop())
                sys.exit(int(event["message"]["body"]))

        client.start()
        client.send(CHANNEL, "no number")
        client.enqueue(CHANNEL, "0")
        client.run()
        self.assertIs(*loops)
        self.assertEqual([type(error) for error in errors], [ValueError])
        self.expect_error("invalid_option", client.on_error, handle)
        self.expect_error("invalid_option", self.open, handle)
        self.expect_error("invalid_option", client.on_message, lambda message: (yield))

    def test_exit_passes_on_its_status_and_its_event_does_not_come_again(self):
        def handle(event):
            if event["event"] == "message.created":
                sys.exit(int(event["message"]["body"]))

        for status in (3, 4):
            client = self.open(storage=FileStorage("exit"))
            client.on_event(handle)
            client.start()
            self.open().send(CHANNEL, str(status))
            with self.assertRaises(SystemExit) as caught:
                client.run()
            self.assertEqual(caught.exception.code, status)

    def test_a_cancelled_handler_does_not_stop_the_client(self):
        client, errors = self.open(), []
        client.on_error(errors.append)

        @client.on_event
        def handle(event):
            if event["event"] == "message.created":
                raise SystemExit if errors else asyncio.CancelledError

        client.start()
        client.send(CHANNEL, "cancel")
        client.enqueue(CHANNEL, "exit")
        client.run()
        self.assertEqual([type(error.__cause__) for error in errors], [asyncio.CancelledError])


unittest.main()
