/** How commands name Python. */

/** The names of Python's command. Most systems have only some of them. */
export const pythonNames: readonly string[] = ["python3", "python", "py"];

/** A command as a board needs it: `python` and `py -3` are `python3` there. */
export function withPython3(words: readonly string[]): readonly string[] {
  const [name = "", ...args] = words;
  if (!pythonNames.includes(name.replace(/\.exe$/, ""))) return words;
  return ["python3", ...args.slice(/^-3[.\d]*$/.test(args[0] ?? "") ? 1 : 0)];
}
