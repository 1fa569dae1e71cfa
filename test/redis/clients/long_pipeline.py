"""redis-py sends a whole pipeline before it reads. This one exceeds the sockets' buffers in both directions."""

import sys

import redis

pipeline = redis.Redis("127.0.0.1", int(sys.argv[1]), socket_timeout=120).pipeline(transaction=False)
for _ in range(1400):
    pipeline.echo("x" * 10000)
print(sum(map(len, pipeline.execute())))
