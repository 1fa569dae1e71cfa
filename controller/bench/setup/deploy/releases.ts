/** Which data a board's program opens, and which Node it needs: see `docs/reference/formats.md`. */

/** The highest label of a data directory that a board's program opens, by its text. Version 0.1.0 lacks that line. */
export function labelMaxOf(program: string): number {
  return Number(/^\/\/ adrift-label-max (\d+)$/m.exec(program)?.[1] ?? 1);
}

/** Why a program cannot open a data directory with this label; `null` if it can. */
export function whyNotOpen(program: string, label: number): string | null {
  const labelMax = labelMaxOf(program);
  if (label <= labelMax) return null;
  return `Its data directory has format ${label}, and the other program opens only formats up to ${labelMax}.`;
}

/** Whether a board's program needs Node 26, by its text. `hardware/image/deploy.sh` reads the same line. */
export function needsNewNode(program: string): boolean {
  return /^\/\/ adrift-node /m.test(program);
}
