/** `adrift plan`: prints the smallest set of cuts for a wish, and which boards can communicate afterwards. */

import { type Bench, parseBench } from "../../../hardware/bench.ts";
import { unknownName } from "../../../hardware/suggestion.ts";
import { adrift } from "../../base/invocation.ts";
import { chooseBench, findBenchHere } from "../../base/named-files.ts";
import { painter } from "../../base/paint.ts";
import { type ExitStatus, exitStatus, type Shell, UserError } from "../../base/shell.ts";
import { capitalized } from "../../base/words.ts";
import { completeGroups } from "../../bench/local/partition.ts";
import { parseGroups, parseNames } from "../../experiment/file/target.ts";
import { plan, type Wish } from "../../experiment/planner/plan.ts";
import { planText } from "./plan-text.ts";

/** The options of `adrift plan`. */
export type PlanOptions = {
  readonly bench?: string;
  readonly isolate?: string;
  readonly from?: string;
  readonly to?: string;
  readonly cut?: string;
  readonly json?: true;
};

/** Prints the plan for a wish, or why it is impossible. */
export function planCuts(shell: Shell, groups: readonly string[], options: PlanOptions): ExitStatus {
  // The kind of bench does not matter: the plan uses the cutters in the file.
  const file = findBenchHere(chooseBench(options.bench, shell.folder).bench ?? undefined, shell.folder);
  const bench = parseBench(file.text, file.name);
  const wish = wishFrom(groups, options, bench);
  const planned = plan(wish, bench);
  if (options.json === true) shell.out.write(`${JSON.stringify({ bench: bench.name, wish, ...planned }, null, 2)}\n`);
  else
    shell.out.write(
      planText(wish, bench, planned, { columns: shell.out.columns, paint: painter(shell.out.isColoured) }),
    );
  return planned.kind === "possible" ? exitStatus.done : exitStatus.failed;
}

/** @throws {UserError} if there is not exactly one wish, or a name is not on the bench. */
function wishFrom(groups: readonly string[], { isolate, from, to, cut }: PlanOptions, bench: Bench): Wish {
  const boards = bench.boards.map(({ name }) => name);
  const wishes = [groups.length > 0, isolate !== undefined, from !== undefined || to !== undefined, cut !== undefined];
  if (wishes.filter(Boolean).length !== 1) {
    throw new UserError(
      'Choose one: groups, as in "pi-1,pi-2 | pi-3", or --isolate, or --from with --to, or --cut. ' +
        `"${adrift} plan --help" has an example of each.`,
    );
  }
  if (cut !== undefined) {
    const known = bench.cables.map(({ name }) => name);
    return { kind: "cut", cables: namesIn(cut, "cable", known) };
  }
  if (isolate !== undefined) return isolation(namesIn(isolate, "board", boards), boards);
  if (groups.length === 0) {
    if (from === undefined || to === undefined) {
      throw new UserError("--from needs --to, and the reverse: give the boards that send, and those that receive.");
    }
    return oneWay(namesIn(from, "board", boards), namesIn(to, "board", boards));
  }
  const given = groups.flatMap((text) => parseGroups(text)).filter((group) => group.length > 0);
  if (given.length === 1) rejectAllBoards(given.flat(), boards);
  return { kind: "split", groups: completeGroups(bench, given) };
}

function isolation(isolated: readonly string[], boards: readonly string[]): Wish {
  rejectAllBoards(isolated, boards);
  return { kind: "isolate", boards: isolated };
}

/** @throws {UserError} if no other board remains. */
function rejectAllBoards(named: readonly string[], boards: readonly string[]): void {
  if (!boards.every((board) => named.includes(board))) return;
  const [only] = boards;
  throw new UserError(
    boards.length === 1
      ? `${only} is the only board of this bench, so it cannot be separated from another.`
      : "No other board remains from which these could be separated: leave one out.",
  );
}

function oneWay(from: readonly string[], to: readonly string[]): Wish {
  if (from.some((sender) => to.some((receiver) => receiver !== sender))) return { kind: "one-way", from, to };
  throw new UserError(`${from[0]} sends nothing to itself over a cable: name another board after --to.`);
}

/** Parses names separated by commas. @throws {UserError} for an unknown name. */
function namesIn(text: string, what: string, known: readonly string[]): readonly string[] {
  const names = parseNames(text);
  if (names.length === 0) throw new UserError(`Which ${what}? Known: ${known.join(", ")}.`);
  for (const name of names) if (!known.includes(name)) throw new UserError(capitalized(unknownName(what, name, known)));
  return [...new Set(names)];
}
