/** Decides whether a board's program may be replaced by an older one without losing data: see `docs/reference/formats.md`. */

/** The newest format that a program writes, and the highest label of a data folder that it opens. */
export type Formats = { readonly format: number; readonly labelMax: number };

/** The formats of a board's program, by its text; `null` for another program. */
export function formatsOf(program: string): Formats | null {
  const [, marked] = /^\/\/ adrift-label-max (\d+)$/m.exec(program) ?? [];
  if (marked !== undefined) return { format: Number(marked), labelMax: Number(marked) };
  if (!program.includes("adrift-boot")) return null;
  // All programs of version 0.1.0 lack that line. They differ in their services.
  const format = program.includes("cache-leader-") ? 3 : program.includes("zookeeper") ? 2 : 1;
  return { format, labelMax: 1 };
}

/**
 * Why a board must not change to a program; `null` if it may.
 *
 * @param label That of its data folder.
 */
export function whyNotGoBack(to: Formats, from: Formats | null, label: number): string | null {
  if (label > to.labelMax) {
    return `Its data directory has format ${label}, which the other program cannot open, since the cluster has got an identity, or has used a newer feature such as the cache.`;
  }
  if (from === null || to.format >= from.format) return null;
  if (to.format === 1)
    return "The other program has format 1: it would drop the tree, and cannot read newer snapshots.";
  if (from.labelMax >= from.format) return null;
  return "The other program would drop the data of the cache and the event log, and the present one does not show whether there is any. Update to this version first.";
}
