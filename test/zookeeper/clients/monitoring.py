"""Prints what zktop reads from each server."""

import os

import zktop

servers = [zktop.ZKServer(address, 0) for address in os.environ["ZOOKEEPER"].split(",")]
print(*sorted(server.mode for server in servers))
print(*{session.host for server in servers for session in server.sessions})
