/** Parses and formats targets: `leader`, `a follower`, a name, a list of names, or the groups of a split. */

import { plainWord } from "../../../device/spelling/words.ts";
import type { Bench } from "../../../hardware/model.ts";
import type { Experiment, Fault, ScheduledFault, Target } from "../model.ts";
import { faultTargets, isRoleName } from "../services/services.ts";

const wordKinds = {
  leader: "leader",
  "a follower": "follower",
  minority: "minority",
  majority: "majority",
  all: "all",
  "the next board": "next",
} as const satisfies Record<string, Target["kind"]>;

/** The words for boards that are determined only when the fault begins. */
export const targetWords: readonly string[] = [...Object.keys(wordKinds), ...Object.keys(faultTargets)];

/** Parses a target. `problems` checks its names. */
export function parseTarget(written: string | readonly string[]): Target {
  if (typeof written !== "string") return { kind: "named", names: written };
  const typed = plainWord(written);
  const word = targetWords.find((each) => withoutArticle(each) === withoutArticle(typed));
  const kind = word === undefined ? undefined : kindOfWord(word);
  if (kind === undefined) return { kind: "named", names: typed.split(/ ?, ?/) };
  return word === written.trim() ? { kind } : { kind, unlessNamed: typed };
}

function withoutArticle(word: string): string {
  return word.replace(/^(a|any|one|the) /, "");
}

/** The experiment on this bench: a target such as `follower` means the board or cable of that name, if there is one. */
export function preferNames(experiment: Experiment, { boards, cables }: Bench): Experiment {
  const faults = experiment.faults.map((scheduled): ScheduledFault => {
    const { fault } = scheduled;
    if (!("target" in fault)) return scheduled;
    const things = fault.kind === "cut" || fault.kind === "flap" ? [...boards, ...cables] : boards;
    const named = things.find(({ name }) => name === fault.target.unlessNamed);
    if (named === undefined) return scheduled;
    return { ...scheduled, fault: { ...fault, target: { kind: "named", names: [named.name] } } };
  });
  return { ...experiment, faults };
}

/** The same fault on other boards or cables. */
export function withNames(fault: Fault, rename: (name: string) => string): Fault {
  if (fault.kind === "split") return { ...fault, groups: fault.groups.map((group) => group.map(rename)) };
  if (!("target" in fault) || fault.target.kind !== "named") return fault;
  return { ...fault, target: { kind: "named", names: fault.target.names.map(rename) } };
}

function kindOfWord(word: string): Exclude<Target["kind"], "named"> | undefined {
  return isRoleName(word) ? word : Object.entries(wordKinds).find(([each]) => each === word)?.[1];
}

/** Formats a target for a file. */
export function formatTarget(target: Target): string {
  if (target.kind === "named") return target.names.join(", ");
  return targetWords.find((word) => kindOfWord(word) === target.kind) ?? target.kind;
}

/**
 * Parses the groups of a split: `"a, b | c, d"`, or a list. YAML parses `[a, b | c, d]` as a list of `a`, `b | c` and
 * `d`, so texts in a list are joined before splitting them at the bars. Nested lists are groups already.
 */
export function parseGroups(written: string | readonly (string | readonly string[])[]): readonly (readonly string[])[] {
  if (typeof written === "string") return partGroups(written);
  const texts = written.filter((item) => typeof item === "string");
  const lists = written.filter((item) => typeof item !== "string");
  return texts.length === 0 ? lists : [...partGroups(texts.join(", ")), ...lists];
}

function partGroups(text: string): readonly (readonly string[])[] {
  return plainWord(text).split("|").map(parseNames);
}

/** Parses names with commas between them. */
export function parseNames(text: string): readonly string[] {
  return text
    .split(",")
    .map(plainWord)
    .filter((name) => name !== "");
}
