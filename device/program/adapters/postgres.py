"""PostgreSQL, for the workload txn-list-append. The first node runs the server, and all nodes are its clients.
The argument is the isolation level: serializable, repeatable-read or read-committed."""

import contextlib
import glob
import os
import subprocess
import sys

from adapter import CONFLICT, NOT_DONE, Adapter, Refusal

try:
    import psycopg2
    import psycopg2.errors

    servers = glob.glob("/usr/lib/postgresql/*/bin/postgres")
    programs = os.path.dirname(max(servers, key=lambda path: float(path.split("/")[4])))
except (ImportError, ValueError):
    sys.exit("PostgreSQL or its client is missing. Install them with: apt install postgresql python3-psycopg2")

level = (sys.argv[1:] or ["serializable"])[0].replace("-", " ")
node = Adapter()
first = node.ids[0]
if node.id == first:
    data = f"{node.folder}/data"
    if node.is_new:
        subprocess.run([f"{programs}/initdb", "--auth=trust", "--username=test", "--no-sync", data], stdout=sys.stderr, check=True)
        with open(f"{data}/pg_hba.conf", "a") as file:
            file.write("host all all samenet trust\n")
    with contextlib.suppress(FileNotFoundError):
        os.remove(f"{data}/postmaster.pid")  # after a crash, another process may have that number
    settings = ["listen_addresses=*", "unix_socket_directories=", "shared_buffers=16MB", "deadlock_timeout=50ms"]
    # A client that is cut off must not keep its locks.
    settings += ["idle_in_transaction_session_timeout=2s"]
    node.start(f"{programs}/postgres", "-D", data, *(f"--{setting}" for setting in settings))


def connect():
    try:
        connection = psycopg2.connect(host=node.addresses[first], user="test", dbname="postgres", connect_timeout=2)
    except psycopg2.OperationalError as error:
        raise Refusal(NOT_DONE, error)  # nothing was sent
    connection.set_session(isolation_level=level)
    return contextlib.closing(connection)


def execute(cursor, function, key, value):
    if function == "append":
        change = "INSERT INTO lists VALUES (%s, %s) ON CONFLICT (key) DO UPDATE SET items = lists.items || EXCLUDED.items"
        cursor.execute(change, [key, [value]])
        return [function, key, value]
    cursor.execute("SELECT items FROM lists WHERE key = %s", [key])
    return [function, key, (cursor.fetchone() or [None])[0]]


@node.on("txn")
def txn(body):
    with connect() as connection:
        try:
            steps = [execute(connection.cursor(), *step) for step in body["txn"]]
        except psycopg2.Error as error:
            raise Refusal(CONFLICT, error)  # whatever the error, no COMMIT was sent
        try:
            connection.commit()  # if the connection breaks now, the outcome is unknown
        except psycopg2.errors.SerializationFailure as error:
            raise Refusal(CONFLICT, error)
    return {"txn": steps}


def is_ready():
    with connect() as connection:
        if node.id == first:
            connection.cursor().execute("CREATE TABLE IF NOT EXISTS lists (key integer PRIMARY KEY, items integer[])")
            connection.commit()
        connection.cursor().execute("SELECT FROM lists")
        return True


node.run(is_ready, leads=lambda: node.id == first)
