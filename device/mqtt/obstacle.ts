/** The failures to connect that a connection detects itself. Those that Node reports have a code. */

/** What has prevented a connection. */
export type Obstacle =
  /** The broker was reached, and closed the connection before it accepted the client. */
  | { readonly kind: "closed" }
  | { readonly kind: "unanswered" }
  /** The lookup of this name has not ended. */
  | { readonly kind: "unresolved"; readonly host: string };

/** Ends an attempt to connect. */
export class ObstacleError extends Error {
  readonly obstacle: Obstacle;

  constructor(message: string, obstacle: Obstacle) {
    super(message);
    this.obstacle = obstacle;
  }
}
