/**
 * What stands for a secret in a stored run: `[secret:ID]`. The id is a variable's name, followed by the steps that lead from
 * its value to the hidden text. So `[secret:DATABASE_URL:part1:url:0-9]` is the start of that URL's password, percent-encoded.
 */

/** Where a program sends these characters itself, they become the placeholder with an empty id. */
export const opening = "[secret:";

/** Matches each placeholder, with its id in the only group. */
export const placeholders = /\[secret:([\w./:-]*)\]/g;

/** A password that is in no variable gets this name with a number, under which a replay can be given it. */
export const unnamed = "ADRIFT_SECRET_";

/** The placeholder with this id. */
export function placeholderOf(id: string): string {
  return `${opening}${id}]`;
}

/** Changes all of a text except its placeholders. */
export function betweenPlaceholders(text: string, change: (part: string) => string): string {
  if (!text.includes(opening)) return change(text);
  const parts = text.split(placeholders).map((part, at) => (at % 2 === 0 ? change(part) : placeholderOf(part)));
  return parts.join("");
}

/** The names of the variables that the placeholders in a text stand for. */
export function variablesIn(text: string): readonly string[] {
  const names = new Set(Array.from(text.matchAll(placeholders), ([, id = ""]) => id.replace(/:.*/, "")));
  return [...names].filter((name) => name !== "" && !name.startsWith(unnamed));
}

/** Whether a line could have been stored as `kept`, whatever the secrets were. */
export function fitsPlaceholders(kept: string, line: string): boolean {
  const [first = "", ...rest] = kept.split(placeholders).filter((_, at) => at % 2 === 0);
  const last = rest.pop();
  if (last === undefined || !line.startsWith(first)) return false;
  let end = first.length;
  for (const part of rest) {
    const at = line.indexOf(part, end);
    if (at === -1) return false;
    end = at + part.length;
  }
  return line.slice(end).endsWith(last);
}
