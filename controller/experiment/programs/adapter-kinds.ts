/** The names of the faults that an adapter offers. */

const prefix = "adapter:";

/** Such a fault in `--nemesis` and in results. The prefix keeps it apart from Adrift's kinds. */
export type AdapterKind = `${typeof prefix}${string}`;

/** These names need no quoting in a command, a list with commas or a table. */
export const faultName = {
  pattern: /^[A-Za-z][\w-]{0,39}$/,
  rule: 'a name of up to 40 letters, digits, "-" and "_" that starts with a letter',
} as const;

/** The kind of the fault with this name. */
export function adapterKind(name: string): AdapterKind {
  return `${prefix}${name}`;
}

/** The name within an adapter's kind; `null` for any other text. */
export function adapterFaultName(kind: string): string | null {
  const name = kind.slice(prefix.length);
  return kind.startsWith(prefix) && faultName.pattern.test(name) ? name : null;
}
