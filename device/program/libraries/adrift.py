"""A node in Python, for `adrift test` and for Maelstrom. Copy this file beside yours. See own-node.md for an example."""

import json
import os
import queue
import random
import sys
import threading
import time


class Refusal(Exception):
    """Raised by a handler to answer with an error. With 0, 13, or a code that Maelstrom does not list, the outcome is unknown."""

    def __init__(self, code, text):
        super().__init__(text)
        self.code = code


class Node:
    """Acts only when a message arrives or one of its timers ends, so a run can be repeated exactly."""

    def __init__(self):
        self.id = None  # this node's name
        self.ids = []  # the names of all nodes
        self.now_ms = 0
        self.saved = None  # what `save` stored last, also after a crash
        self.random = random.Random()  # use this, and no other source of randomness
        self._handlers, self._timers, self._started, self._outbox = {}, {}, [], []
        self._ignored = {"init", "wake", None}  # the types that need no warning
        self._turns = self._unsaved = False

    def on(self, type):
        """Handles messages of this type: `handler(body, src)`. The returned dict is sent as the answer."""
        return lambda handler: self._handlers.setdefault(type, handler)

    def start(self, handler):
        """Calls `handler()` once, when the node knows its name."""
        self._started.append(handler)
        return handler

    def send(self, to, body):
        self._outbox.append(json.dumps({"src": self.id, "dest": to, "body": body}))

    def reply(self, to, request, answer):
        """Answers the body `request` after its handler has returned. Without a type, the answer is `<type>_ok`."""
        self.send(to, {"type": request["type"] + "_ok", **answer, "in_reply_to": request["msg_id"]})

    def after(self, ms, then):
        """Calls `then()` after this time. Returns a timer for `cancel`."""
        if not callable(then):
            raise TypeError(f"after(ms, then) needs a function as `then`, without parentheses, but got {then!r}")
        if len(self._timers) >= 100_000:
            raise RuntimeError("This is a storm of timers. Does each timer start several new ones?")
        timer = (self.now_ms + max(1, ms), object())
        self._timers[timer] = then
        return timer

    def cancel(self, timer):
        """Has no effect on None, or on a timer that has fired."""
        self._timers.pop(timer, None)

    def save(self, state):
        """Stores a state that survives a crash. The messages of this turn leave once it is stored."""
        self.saved, self._unsaved = state, True

    def run(self):
        """Reads messages until standard input ends."""
        for line in self._lines():
            message = json.loads(line) if line else None
            body = message["body"] if message else {}
            if body.get("type") == "init":
                self._turns = body.get("turns", False)
                self.id, self.ids, self.saved = body["node_id"], body["node_ids"], body.get("saved")
                self.random.seed(body.get("seed"))
                self.send(message["src"], {"type": "init_ok", "in_reply_to": body["msg_id"], "turns": self._turns})
            self.now_ms = message["at"] if self._turns and message else time.monotonic() * 1000
            while self._started:
                self._started.pop(0)()
            for timer in sorted(self._timers, key=lambda timer: timer[0]):
                if timer[0] <= self.now_ms and timer in self._timers:
                    self._timers.pop(timer)()
            if body.get("type") in self._handlers:
                self._handle(message["src"], body)
            elif body.get("type") not in self._ignored and "in_reply_to" not in body:
                self._ignored.add(body["type"])
                print(f'{self.id} has no handler for "{body["type"]}". It has {", ".join(self._handlers) or "none"}.', file=sys.stderr)
            if self._turns:
                saved = {"save": self.saved} if self._unsaved else {}
                self.send("bench", {"type": "turn", "wake": self._wake_ms(), **saved})
            elif self._unsaved and "ADRIFT_SEED" in os.environ:  # Maelstrom has no bench
                self.send("bench", {"type": "save", "state": self.saved})
                self._outbox.insert(0, self._outbox.pop())
            self._unsaved = False
            while self._outbox:
                print(self._outbox.pop(0), flush=True)

    def _handle(self, src, body):
        try:
            answer = self._handlers[body["type"]](body, src)
        except Refusal as refusal:
            answer = {"type": "error", "code": refusal.code, "text": str(refusal)}
        if answer is not None and "msg_id" in body:
            self.reply(src, body, answer)

    def _wake_ms(self):
        return min((timer[0] for timer in self._timers), default=None)

    def _lines(self):
        """Yields the lines of standard input, and None when a timer ends in real time."""
        rest, pieces = b"", None
        while True:
            wake_ms = None if self._turns else self._wake_ms()
            wait = None if wake_ms is None else max(0, wake_ms / 1000 - time.monotonic())
            if wait is not None and pieces is None:
                pieces = _read_in_thread()
            try:
                received = os.read(0, 65536) if pieces is None else pieces.get(timeout=wait)
            except queue.Empty:
                yield None
                continue
            if not received:
                return
            *lines, rest = (rest + received).split(b"\n")
            yield from lines


def _read_in_thread():
    """Returns a queue with the pieces of standard input. On Windows, `select` cannot wait for a pipe."""
    pieces = queue.Queue(1)

    def read():
        while True:
            pieces.put(os.read(0, 65536))

    threading.Thread(target=read, daemon=True).start()
    return pieces
