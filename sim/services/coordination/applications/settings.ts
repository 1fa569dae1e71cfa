/** What the clients of a run do together, instead of single operations on keys. */

/** The settings of an application. */
export type ApplicationSettings = {
  /**
   * - `lock`: the clients take turns with a lock, and each works on one key while it has the lock.
   * - `election`: the same, but a leader continues for as long as it can.
   * - `queue`: each client adds items to a queue and takes those of others.
   */
  readonly kind: "lock" | "election" | "queue";
  /** How long a client keeps the lock. Leaders ignore it. */
  readonly holdUs: number;
  /** How long the cluster waits for a silent client before it gives its lock to the next one. */
  readonly sessionUs: number;
  /** Whether each write carries a fencing token, so that the boards reject it once the lock is lost. */
  readonly tokens: boolean;
};

/** The name of the lock, the election or the queue, and of the key on which a holder works. */
export const applicationName = "till";

/** The node whose children are the contenders or the items. */
export function folderOf({ kind }: ApplicationSettings, resource: string): string {
  return `/${kind}s/${resource}`;
}
