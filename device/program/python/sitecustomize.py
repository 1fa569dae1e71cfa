"""Keeps the lines of a program's threads whole. Python loads this at its start, because the folder is in PYTHONPATH.

Nodes run unbuffered, so that they need not flush. But `print` and `json.dump` write a line in pieces, and each unbuffered
write lets another thread run.
"""

import _thread
import os
import sys


def keep_lines_whole(stream):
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


def load_hidden_sitecustomize():
    """Loads the module of this name that the user or the system may have."""
    sys.path.remove(os.path.dirname(__file__))
    this = sys.modules.pop(__name__)
    try:
        __import__(__name__)
    except ImportError:
        sys.modules[__name__] = this


keep_lines_whole(sys.stdout)
load_hidden_sitecustomize()
