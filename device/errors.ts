/** Properties of caught errors. */

/** The message of an error, or the text of any other value that was thrown. */
export function messageOf(error: unknown): string {
  // Node reports a failed connection to a name with several addresses in this way.
  if (error instanceof AggregateError && error.message === "") return error.errors.map(messageOf).join(", ");
  return error instanceof Error ? error.message : String(error);
}

/** The stack of an error, which begins with its message, or the text of any other value that was thrown. */
export function stackOf(error: unknown): string {
  return error instanceof Error ? (error.stack ?? error.message) : String(error);
}

/** The `code` of an error of the operating system (`ENOSPC`, `EROFS`, ...), or `""`. */
export function errorCode(error: unknown): string {
  return error instanceof Error && "code" in error && typeof error.code === "string" ? error.code : "";
}
