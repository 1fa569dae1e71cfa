/** Finds the edit between two texts, and combines the edits of two tabs that have not seen each other's. */

/** Replaces the range from `from` to `to` of a text. */
export type Edit = { readonly from: number; readonly to: number; readonly insert: string };

/** The one edit that turns `old` into `next`. */
export function editBetween(old: string, next: string): Edit {
  const shorter = Math.min(old.length, next.length);
  let [head, tail] = [0, 0];
  while (head < shorter && old[head] === next[head]) head += 1;
  while (head + tail < shorter && old.at(-1 - tail) === next.at(-1 - tail)) tail += 1;
  return { from: head, to: old.length - tail, insert: next.slice(head, next.length - tail) };
}

/** `base` with the changes of both texts. Where they overlap, it has what each has inserted. */
export function mergeEdits(base: string, one: string, other: string): string {
  if (one === other) return one;
  const [a, b] = [editBetween(base, one), editBetween(base, other)];
  const [first, second] = a.from <= b.from ? [a, b] : [b, a];
  const between = base.slice(first.to, second.from);
  return base.slice(0, first.from) + first.insert + between + second.insert + base.slice(Math.max(first.to, second.to));
}
