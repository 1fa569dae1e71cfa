"""Connects a real server to `adrift test --network`. Copy this file beside your adapter. See real-servers.md for an example."""

import json
import os
import shutil
import subprocess
import sys
import threading
import time

UNKNOWN, NOT_DONE, CONFLICT = 0, 11, 30  # after UNKNOWN, the request may still take effect
NO_KEY, OTHER_VALUE = 20, 22  # answers of lin-kv: the checker treats them as reads
_STARTED = os.path.expanduser("~/.started")


class Refusal(Exception):
    """Raised by a handler to answer with one of the codes above. Any other exception means UNKNOWN."""

    def __init__(self, code, text=""):
        super().__init__(str(text))
        self.code = code


def require(program, package):
    """Returns the path of a program, or exits with the name of its Debian package."""
    return shutil.which(program) or sys.exit(f"{program} is missing. Install it with: apt install {package}")


class Adapter:
    """Handles each request on a thread of its own, so a handler may wait for the server."""

    def __init__(self):
        self._handlers, self._printing = {}, threading.Lock()
        self._faults = {}  # by name: the handlers of "begin_fault" and "end_fault", and a lock
        self._init = json.loads(sys.stdin.readline())
        body = self._init["body"]
        if "addresses" not in body:
            sys.exit("This adapter needs: adrift test --bench netns --network")
        self.id, self.ids = body["node_id"], body["node_ids"]
        self.addresses = body["addresses"]  # the IP address of each node, by its name
        self.address = self.addresses[self.id]
        self.folder = body["folder"]  # survives a crash
        self.is_new = not os.path.exists(_STARTED)  # whether this is the node's first start

    def start(self, *command, may_end=lambda: False):
        """Starts a server in the folder, and returns its process. Its output goes to the node's log.

        Its end ends the node, unless `may_end()` is true at that moment.
        """
        server = subprocess.Popen(command, cwd=self.folder, stdin=subprocess.DEVNULL, stdout=sys.stderr)

        def watch():
            print(f"{command[0]} has ended with the status {server.wait()}.", file=sys.stderr, flush=True)
            if not may_end():
                os._exit(1)

        threading.Thread(target=watch, daemon=True).start()
        return server

    def on(self, type):
        """Handles requests of this type: `handler(body)` returns the fields of the answer, if it has any."""
        return lambda handler: self._handlers.setdefault(type, handler)

    def fault(self, name, end=None):
        """Offers a fault. The decorated function begins it, or raises `Refusal(NOT_DONE, why)` if it has changed nothing.

        `end()` is called until it returns without an exception, also after a crash or a beginning that failed halfway.
        """

        def offer(begin):
            self._faults[name] = {"begin_fault": begin, "end_fault": end, "lock": threading.Lock()}
            return begin

        return offer

    def run(self, is_ready, leads=None):
        """Serves requests. `is_ready()`: whether the cluster works. `leads()`: whether this server believes that it leads."""
        # After a crash the others may be cut off, so only the first start waits.
        if self.is_new:
            _wait_until(is_ready)
        open(_STARTED, "w").close()
        self._reply(self._init, {"type": "init_ok", "faults": list(self._faults)})
        if leads:
            threading.Thread(target=self._report, args=[leads], daemon=True).start()
        for line in sys.stdin:
            threading.Thread(target=self._handle, args=[json.loads(line)], daemon=True).start()

    def _handle(self, request):
        body = request["body"]
        try:
            handler = self._handle_fault if request["src"] == "nemesis" else self._handlers.get(body["type"])
            if handler is None:
                raise Refusal(10, f"This adapter handles only {', '.join(self._handlers)}. Choose the workload with -w.")
            answer = {"type": body["type"] + "_ok", **(handler(body) or {})}
        except Refusal as refusal:
            answer = {"type": "error", "code": refusal.code, "text": str(refusal)}
        except Exception as error:
            answer = {"type": "error", "code": UNKNOWN, "text": repr(error)}
        self._reply(request, answer)

    def _handle_fault(self, body):
        fault = self._faults[body["name"]]
        if handler := fault[body["type"]]:
            with fault["lock"]:  # an end must not overtake a slow beginning
                handler()

    def _report(self, leads):
        while True:
            self._send("bench", {"type": "leader", "leads": _is_true(leads)})
            time.sleep(0.2)

    def _reply(self, request, answer):
        self._send(request["src"], {**answer, "in_reply_to": request["body"]["msg_id"]})

    def _send(self, to, body):
        with self._printing:
            print(json.dumps({"src": self.id, "dest": to, "body": body}), flush=True)


def _wait_until(is_ready):
    """Errors are usual while a server starts. The latest one is printed twice a second, in case it stays."""
    printed = time.monotonic()
    while True:
        try:
            if is_ready():
                return
        except Exception as error:
            if time.monotonic() - printed >= 0.5:
                print(f"is_ready() fails: {error!r}", file=sys.stderr, flush=True)
                printed = time.monotonic()
        time.sleep(0.1)


def _is_true(question):
    try:
        return bool(question())
    except Exception:
        return False
