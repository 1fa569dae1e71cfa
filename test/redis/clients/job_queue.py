"""Enqueues jobs with RQ at the first port in the arguments, and runs a burst worker at the second. Prints the outcomes."""

import sys

import redis
from rq import Queue, Worker

client, other = (redis.Redis("127.0.0.1", int(port), db=3) for port in sys.argv[1:])
queue = Queue(connection=client)
product = queue.enqueue("operator.mul", 6, 7)
dependent = queue.enqueue("operator.add", 1, 2, depends_on=product)
failing = queue.enqueue("operator.truediv", 1, 0)

Worker(["default"], connection=other).work(burst=True, logging_level="CRITICAL")

for job in (product, dependent, failing):
    job.refresh()
    print(job.is_finished, job.result)
assert queue.count == 0 and queue.failed_job_registry.get_job_ids() == [failing.id]
