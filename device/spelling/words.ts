/** Words as people type and paste them: in any letter case, and with the characters of word processors and web pages. */

/** Replaces typographic spaces, dashes and quotation marks and full-width forms by ASCII, and drops invisible characters. */
export function plainText(typed: string): string {
  return typed
    .replaceAll(/\p{Cf}/gu, "")
    .replaceAll(/\p{Zs}/gu, " ")
    .replaceAll(/[\p{Pd}−]/gu, "-")
    .replaceAll(/[“”„«»]/g, '"')
    .replaceAll(/[‘’‚]/g, "'")
    .replaceAll(/[！-～]/g, (wide) => wide.normalize("NFKC"));
}

/** Plain text in lower case, with single spaces, and without spaces and quotation marks around it. */
export function plainWord(typed: string): string {
  const text = plainText(typed).toLowerCase().replaceAll(/\s+/g, " ");
  return text.replaceAll(/^ ?["']? ?| ?["']? ?$/g, "");
}

/**
 * The one word of `known` that `typed` spells, apart from letter case and separators: `Power Cut` is `power-cut`, and
 * `heartbeat_ms` is `heartbeatMs`. Never corrects a letter.
 */
export function findWord<Word extends string>(typed: string, known: readonly Word[]): Word | undefined {
  const exact = known.find((word) => word === typed);
  if (exact !== undefined) return exact;
  const letters = lettersOf(typed);
  const found = new Set(known.filter((word) => lettersOf(word) === letters));
  return found.size === 1 ? [...found][0] : undefined;
}

/** Keeps a separator between digits: `pi-1-1` is not `pi-11`. */
function lettersOf(word: string): string {
  return plainWord(word).replaceAll(/(?<=[a-z])[-_ ]|(?<=\d)[-_ ](?=[a-z])/g, "");
}

/** The name that a file gives its content: `my-experiment` for `My Experiment.yaml`. `kind` is used if that begins with no letter. */
export function nameOfFile(path: string, kind: string, lengthMax: number): string {
  const stem = (path.split(/[/\\]/).at(-1) ?? "").replace(/\.(ya?ml|json)(\.txt)?$|\.txt$/i, "");
  if (/^[a-z][a-z0-9-]*$/.test(stem)) return stem.slice(0, lengthMax);
  const unaccented = plainWord(stem).normalize("NFKD").replaceAll(/\p{M}/gu, "");
  const name = unaccented.match(/[a-z0-9]+/g)?.join("-");
  if (name === undefined) return kind;
  return (/^\d/.test(name) ? `${kind}-${name}` : name).slice(0, lengthMax);
}

/** A sentence, after a space, that names the first character outside ASCII, since it may look like another; or "". */
export function characterAdvice(typed: string): string {
  const [character] = /[^\0-\x7f]/u.exec(typed) ?? [];
  if (character === undefined) return "";
  const code = `U+${character.codePointAt(0)?.toString(16).toUpperCase().padStart(4, "0")}`;
  const kinds: Readonly<Record<string, string>> = {
    "": "an invisible character",
    " ": "a special space",
    "-": "a typographic dash",
    '"': "a typographic quotation mark",
    "'": "a typographic quotation mark",
  };
  return ` It contains ${kinds[plainText(character)] ?? `the character "${character}"`} (${code}), which is not ASCII.`;
}

/** A sentence, after a space, for a line such as `duration:10s`, which YAML reads as one word; or "". */
export function colonAdvice(line: string): string {
  const [, key, value] = /^[ -]*([a-z][\w-]*):([^\s:]\S{0,30})/i.exec(line) ?? [];
  return key === undefined ? "" : ` Put a space after the colon: "${key}: ${value}".`;
}
