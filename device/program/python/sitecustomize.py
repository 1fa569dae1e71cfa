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


def changed_by(event, args):
    """The real paths of the files that an audit event would change."""

    def name_of(given, folder=-1):
        path = os.fsdecode(given)
        if folder not in (-1, None):
            path = os.path.join(f"/dev/fd/{folder}", path)
        return os.path.join(os.path.realpath(os.path.dirname(path)), os.path.basename(path))

    def file_of(given):
        return os.path.realpath(f"/dev/fd/{given}" if isinstance(given, int) else os.fsdecode(given))

    if event == "open":
        writes = args[2] & (os.O_WRONLY | os.O_RDWR | os.O_CREAT | os.O_TRUNC)
        return [file_of(args[0])] if writes and not isinstance(args[0], int) else []
    if event in ("os.truncate", "os.chmod", "os.chown", "os.utime", "os.setxattr", "os.removexattr"):
        return [file_of(args[0])]
    if event in ("os.remove", "os.rmdir"):
        return [path for path in [name_of(args[0], args[1])] if os.path.lexists(path)]
    if event == "os.mkdir":
        return [path for path in [name_of(args[0], args[2])] if not os.path.lexists(path)]
    if event in ("os.rename", "os.link"):
        return [name_of(args[0], args[2]), name_of(args[1], args[3])]
    if event == "os.symlink":
        return [name_of(args[1], args[2])]
    if event == "sqlite3.connect":
        name, _, query = os.fsdecode(args[0]).partition("?")
        return [] if "mode=ro" in query else [file_of(name[len("file:") :] if name.startswith("file:") else name)]
    return []


def holds_no_data(path):
    """Whether a path is that of a device, of compiled modules, or of the cache of a tool such as pip."""
    names = path.split(os.sep)
    cache = os.path.realpath(os.environ.get("XDG_CACHE_HOME") or os.path.expanduser("~/.cache"))
    is_cached = "__pycache__" in names or (path + os.sep).startswith(cache + os.sep)
    return names[1] in ("dev", "proc") or is_cached or path.startswith("\\\\.\\")


def keep_journal(layout):
    """Records the uses of files outside the node's own folders, and ends the process before it changes one of the user's."""
    journal = os.open(layout["journal"], os.O_WRONLY | os.O_APPEND | os.O_CREAT)
    own = (layout["data"] + os.sep, layout["project"] + os.sep)

    def record(use, path, **more):
        line = {"node": layout["node"], "start": layout["start"], "use": use, "path": path, **more}
        if not (os.path.isfile(path) and os.path.getsize(path) > 0):
            line["wasEmpty"] = True
        os.write(journal, (json.dumps(line) + "\n").encode())

    def guard(event, args):
        try:
            paths = changed_by(event, args)
        except (OSError, TypeError, ValueError):
            # The call itself fails for such a path.
            return
        for path in paths:
            if not ((path + os.sep).startswith(layout["testFolder"] + os.sep) or holds_no_data(path)):
                record("refused", path, reason="A program in Python gets no copy of a file outside its project")
                os._exit(1)

    def on_event(event, args):
        guard(event, args)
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
