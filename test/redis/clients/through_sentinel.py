"""Sends each line of its input as a command to the master that the boards in the arguments name, and prints the reply."""

import json
import sys

import redis
from redis.sentinel import Sentinel

addresses = [("127.0.0.1", int(port)) for port in sys.argv[1:]]
master = Sentinel(addresses, socket_timeout=2).master_for("mymaster", db=1)

for line in sys.stdin:
    try:
        print(json.dumps({"reply": master.execute_command(*json.loads(line))}), flush=True)
    except redis.RedisError as error:
        print(json.dumps({"error": str(error)}), flush=True)
