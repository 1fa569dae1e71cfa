/** Caches files that are slow to read. */

/** Returns a function whose callers share the first successful result of `read`. After a failure, the next caller retries. */
export function readOnce<Result>(read: () => Promise<Result>): () => Promise<Result> {
  let result: Promise<Result> | undefined;
  return () => {
    result = result?.catch(() => read()) ?? read();
    return result;
  };
}
