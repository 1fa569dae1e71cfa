/** Removes keys, passwords and users' values from the texts of a problem report. */

import { homedir } from "node:os";
import { resolve, sep } from "node:path";
import { skimTextFile } from "../../../../device/board/text-file.ts";
import { orElse } from "../../../base/file-system.ts";

const removed = "[removed]";

/** A setting whose name suggests a secret, and its value. A bench has none but `passwordFile`, unless it is wrong. */
const secretSetting = /((?:passw|secret|token|community)\w*["']?[ \t]*[:=][ \t]*)("[^"\n]*"|'[^'\n]*'|[^\n,}]+)/gi;

/** The fields of logs and flight records that Adrift alone fills. */
const ownFields = new Set(
  (
    "level time board msg version boot port signal broker peer other ownMode happening kind state up interface " +
    "withinUs event type role term cause leader member index lastIndex from to phase invariant configuration voters learners " +
    "pinned outgoing damage tornTail votes"
  ).split(" "),
);
/** The fields with a sentence, which may quote a user's text. */
const sentenceFields = new Set(["reason", "error", "message"]);

/** A line of a board's log or a flight record, without the fields and quotations in which users' values can be. */
export function withoutValues(line: string): string {
  const start = line.indexOf("{");
  if (start < 0) return withoutQuotations(line);
  const head = withoutQuotations(line.slice(0, start));
  try {
    return head + JSON.stringify(JSON.parse(line.slice(start)), ownValue);
  } catch {
    return head + removed;
  }
}

function ownValue(this: unknown, field: string, value: unknown): unknown {
  if (field === "" || Array.isArray(this) || ownFields.has(field) || field.endsWith("Port")) return value;
  return sentenceFields.has(field) && typeof value === "string" ? withoutQuotations(value) : removed;
}

/** A quotation may contain quotes, so it reaches to the last one of its line. */
function withoutQuotations(text: string): string {
  return text.replaceAll(/(?<!\w)["'`](.*["'`]|.*)/g, removed);
}

/** A bench's file without its comments, where people note passwords. Its lines keep their numbers. */
export function withoutComments(yaml: string): string {
  return yaml.replaceAll(/(^|[ \t]+)#.*/gm, "");
}

/** The secrets in a bench's file, which need not be valid, and in the files that it names. */
export function secretsOf(yaml: string, folder: string): readonly string[] {
  return [...withoutComments(yaml).matchAll(secretSetting)].flatMap(([, , written = ""]) => {
    const value = written.trim().replace(/^(["'])(.*)\1$/, "$2");
    const text = orElse(() => skimTextFile(resolve(folder, value)), value);
    return text.split("\n").flatMap((line) => line.trim() || []);
  });
}

/** Any text, without these secrets, whatever looks like one, and the user's home folder. */
export function withoutSecrets(text: string, secrets: readonly string[]): string {
  return secrets
    .toSorted((one, other) => other.length - one.length)
    .reduce((rest, secret) => rest.replaceAll(secret, removed), text)
    .replaceAll(/-----BEGIN .*?(-----END [^-]*-----|$)/gs, removed)
    .replaceAll(/[^\s/:@"']+:[^\s/"]+@/g, `${removed}@`)
    .replaceAll(secretSetting, `$1${removed}`)
    .replaceAll(`${homedir()}${sep}`, `~${sep}`);
}
