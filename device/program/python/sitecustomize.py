"""Prepares a node in Python. Python loads this at its start, because the folder is in PYTHONPATH."""

import _thread
import json
import os
import sys


def keep_lines_whole(stream):
    """Nodes run unbuffered, but `print` and `json.dump` write a line in pieces, and each write lets another thread run."""
    write, flush = stream.write, stream.flush
    own = _thread._local()
    lock = _thread.RLock()

    def write_piece(text):
        vars(own).setdefault("pieces", []).append(text)
        if "\n" in text or _thread._count() == 0:
            write_pieces()
        return len(text)

    def write_pieces():
        with lock:
            write("".join(vars(own).pop("pieces", [])))
            flush()

    stream.write, stream.flush = write_piece, write_pieces


def uses_of(event, args):
    """The paths that an audit event names, each with its uses. `protocol/files.ts` explains those."""
    if event == "open":
        path, _mode, flags = args
        if flags & os.O_TRUNC:
            return [(path, ["replace"])]
        reads = [] if flags & os.O_WRONLY else ["read"]
        writes = ["append"] if flags & os.O_APPEND else ["write"] if flags & (os.O_WRONLY | os.O_RDWR) else []
        return [(path, (["look"] if flags & os.O_EXCL else []) + reads + writes)]
    if event == "os.rename":
        return [(args[0], ["read", "remove"]), (args[1], ["replace"])]
    if event in ("os.remove", "os.rmdir"):
        return [(args[0], ["remove"])]
    if event in ("os.listdir", "os.scandir"):
        return [(args[0], ["list"])]
    return [(args[0], ["read", "write"])] if event == "sqlite3.connect" else []


def keep_journal(layout):
    """Records the uses of files outside the node's own folders, so that the bench finds data that nodes share."""
    journal = os.open(layout["journal"], os.O_WRONLY | os.O_APPEND | os.O_CREAT)
    own = (layout["data"] + os.sep, layout["project"] + os.sep)

    def record(use, path):
        line = {"node": layout["node"], "start": layout["start"], "use": use, "path": path}
        if not (os.path.isfile(path) and os.path.getsize(path) > 0):
            line["wasEmpty"] = True
        os.write(journal, (json.dumps(line) + "\n").encode())

    def on_event(event, args):
        for given, uses in uses_of(event, args):
            try:
                written = os.fsdecode(given)
                path = "" if written.endswith((".py", ".pyc")) else os.path.realpath(written)
                for use in uses if path and not (path + os.sep).startswith(own) else []:
                    record(use, path)
            except (OSError, TypeError, ValueError):
                # It is a descriptor or an invalid path. An error of this hook would be one of the program.
                pass

    record("begin", "")
    sys.addaudithook(on_event)


def load_hidden_sitecustomize():
    """Loads the module of this name that the user or the system may have."""
    sys.path.remove(os.path.dirname(__file__))
    this = sys.modules.pop(__name__)
    try:
        __import__(__name__)
    except ImportError:
        sys.modules[__name__] = this


keep_lines_whole(sys.stdout)
if "ADRIFT_FILES" in os.environ and hasattr(sys, "addaudithook"):
    keep_journal(json.loads(os.environ["ADRIFT_FILES"]))
load_hidden_sitecustomize()
