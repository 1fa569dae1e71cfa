/** Access to `localStorage`, which a browser may refuse. */

/** A browser that blocks storage throws even when `localStorage` is only named. */
export function withStorage<Result>(use: (storage: Storage) => Result, otherwise: Result): Result {
  try {
    return use(localStorage);
  } catch {
    return otherwise;
  }
}
