/** Code with its changes marked. As in a patch, each line begins with `+` (added), `-` (removed) or a space (kept). */

/** Lines of code, each with its sign. */
export type Listing = readonly string[];

const contextLines = 2;

/** All lines of both programs. Keeps their longest common block, and then compares what is above and below it. */
export function listChanges(before: readonly string[], after: readonly string[]): Listing {
  const { from, to, length } = longestCommonBlock(before, after);
  if (length === 0) return [...before.map((line) => `-${line}`), ...after.map((line) => `+${line}`)];
  return [
    ...listChanges(before.slice(0, from), after.slice(0, to)),
    ...after.slice(to, to + length).map((line) => ` ${line}`),
    ...listChanges(before.slice(from + length), after.slice(to + length)),
  ];
}

/** Whether a line of a listing is added or removed. */
export function isChanged(line: string): boolean {
  return !line.startsWith(" ");
}

/** The changes, each with a few lines around it. A listing without changes stays whole. */
export function excerptsOf(listing: Listing): readonly Listing[] {
  if (!listing.some(isChanged)) return [listing];
  const excerpts: string[][] = [[]];
  for (const [at, line] of listing.entries()) {
    const nearby = listing.slice(Math.max(0, at - contextLines), at + contextLines + 1);
    if (nearby.some(isChanged)) excerpts.at(-1)?.push(line);
    else excerpts.push([]);
  }
  return excerpts.filter((excerpt) => excerpt.length > 0);
}

function longestCommonBlock(before: readonly string[], after: readonly string[]) {
  let longest = { from: 0, to: 0, length: 0 };
  for (const [from, line] of before.entries()) {
    for (let to = after.indexOf(line); to !== -1; to = after.indexOf(line, to + 1)) {
      let length = 1;
      while (from + length < before.length && before[from + length] === after[to + length]) length += 1;
      // A block that begins with a bracket or an empty line would cut an added function in two.
      const isLast = from + length === before.length && to + length === after.length;
      const mayBegin = /\w/.test(line) || (isLast && longest.length === 0 && !/\w/.test(before.slice(from).join()));
      if (mayBegin && length > longest.length) longest = { from, to, length };
    }
  }
  return longest;
}
