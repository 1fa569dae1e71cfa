/** Draws the source text of calls on one end of a connection. The methods are those of `library/end.fixture.mjs`. */

import * as fc from "fast-check";

/** A paused end leaves all bytes in the kernel until it resumes. */
export const endOptions = fc.record({ allowHalfOpen: fc.boolean(), isPaused: fc.boolean() }, { noNullPrototype: true });

/** A write that fits into any buffer. */
export const write = fc.constantFrom(0, 1, 3, 200).map((length) => `write(${length})`);

/** A write, a way to end the connection, or a change in reading. */
export const action = fc.oneof(
  { weight: 4, arbitrary: write },
  { weight: 3, arbitrary: fc.constantFrom("end()", "end()", "destroy()", "destroySoon()", "reset()") },
  { weight: 2, arbitrary: fc.constantFrom("pause()", "resume()", "resume()") },
);
