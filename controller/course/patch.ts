/** Small changes to a long model answer. A patch is a diff without line numbers. */

/**
 * Applies a patch. Lines with `#` are comments, and empty lines separate changes. In a change, a line begins with `-`
 * (removed), `+` (added) or a space (kept).
 *
 * @throws {RangeError} unless the removed and kept lines of each change occur exactly once in `source`
 */
export function applyPatch(source: string, patch: string): string {
  const changes = patch
    .replaceAll("\r\n", "\n")
    .replace(/^#.*\n/gm, "")
    .trimEnd()
    .split(/\n{2,}/);
  return changes.reduce(applyChange, source.replaceAll("\r\n", "\n"));
}

function applyChange(source: string, change: string): string {
  const linesWith = (sign: string) =>
    change
      .split("\n")
      .filter((line) => line.startsWith(sign) || line.startsWith(" "))
      .map((line) => `\n${line.slice(1)}`)
      .join("");
  const parts = source.split(`${linesWith("-")}\n`);
  if (parts.length !== 2) {
    throw new RangeError(`This change fits in ${parts.length - 1} places, not in one:\n${change}`);
  }
  return parts.join(`${linesWith("+")}\n`);
}
