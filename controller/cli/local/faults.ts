/** `adrift cut`, `adrift heal`, `adrift partition`: manual faults on the bench that `adrift up` runs in this folder. */

import { formatDurationUs } from "../../../sim/kernel/duration.ts";
import { adrift } from "../../base/invocation.ts";
import { type ExitStatus, exitStatus, type Shell } from "../../base/shell.ts";
import { listed } from "../../base/words.ts";
import { defaultLedgerFolder } from "../../bench/cutters/leases/ledger.ts";
import { personAt } from "../../bench/cutters/person.ts";
import type { BenchState, ControlResult } from "../../bench/local/control-protocol.ts";
import { askRunning, findRunning } from "../../bench/local/up-file.ts";
import { parseGroups } from "../../experiment/file/target.ts";

type JsonOption = { readonly json?: true };

/** The options of `adrift cut`. `for` is in milliseconds. */
export type CutOptions = JsonOption & { readonly for: number; readonly from?: string };

/** The options of `adrift partition`. */
export type PartitionOptions = JsonOption & { readonly for: number };

/** Cuts cables for a limited time. */
export async function cut(shell: Shell, names: readonly string[], options: CutOptions): Promise<ExitStatus> {
  const from = options.from ?? null;
  const { result, state } = await askRunning(shell.folder, {
    do: "cut",
    names: [...names],
    from,
    leaseMs: options.for,
  });
  if (options.json === true) return printJson(shell, result, state);
  for (const cable of result.cables) {
    // A cable that was already cut in both directions stays so.
    const isOneWay = state.cuts.some((each) => each.cable === cable && each.direction !== "both");
    const what = isOneWay ? ` for data from ${from}` : "";
    shell.out.write(`${cable} is cut${what}, for ${formatDurationUs(options.for * 1_000)}.\n`);
  }
  return exitStatus.done;
}

/** Heals the named cables, or all, including cuts on real devices left by runs that died. */
export async function heal(shell: Shell, names: readonly string[], options: JsonOption): Promise<ExitStatus> {
  if (names.length > 0) return await healHere(shell, names, options);
  // Imported here, so that the other commands of this file start without the drivers of devices.
  const { healLeftovers, leftoverCuts } = await import("../../bench/cutters/leases/leftovers.ts");
  const folder = defaultLedgerFolder();
  const healed: string[] = [];
  // Devices are opened only if the ledger has cuts.
  const hasLeftovers = (await leftoverCuts(folder)).length > 0;
  const person = personAt(process.stdin, { isTTY: shell.err.isTerminal, write: shell.err.write });
  const left = hasLeftovers ? await healLeftovers(folder, (sentence) => healed.push(sentence), person) : [];
  for (const sentence of healed) shell.err.write(`${sentence}\n`);
  for (const { what, advice } of left) shell.err.write(`Still cut: ${what}. ${advice}\n`);
  if ((await findRunning(shell.folder)) !== null) await healHere(shell, names, options);
  else if (options.json === true)
    shell.out.write(`${JSON.stringify({ cables: [], cuts: [], leftovers: left }, null, 2)}\n`);
  else if (!hasLeftovers)
    shell.out.write("Nothing is cut: no bench runs in this folder, and there are no cuts on real devices.\n");
  return left.length > 0 ? exitStatus.failed : exitStatus.done;
}

async function healHere(shell: Shell, names: readonly string[], options: JsonOption): Promise<ExitStatus> {
  const { result, state } = await askRunning(shell.folder, { do: "heal", names: [...names] });
  if (options.json === true) return printJson(shell, result, state);
  for (const cable of result.cables) shell.out.write(`${cable} is whole.\n`);
  if (result.cables.length === 0)
    shell.out.write(names.length === 0 ? "Nothing was cut.\n" : "It was whole already.\n");
  return exitStatus.done;
}

/** Splits the boards into groups for a limited time. */
export async function partition(
  shell: Shell,
  given: readonly string[],
  options: PartitionOptions,
): Promise<ExitStatus> {
  const groups = given.flatMap((text) => parseGroups(text)).filter((group) => group.length > 0);
  const request = { do: "partition" as const, groups: groups.map((group) => [...group]), leaseMs: options.for };
  const { result, state } = await askRunning(shell.folder, request);
  if (options.json === true) return printJson(shell, result, state);
  shell.out.write(`Cut for ${formatDurationUs(options.for * 1_000)}: ${result.cables.join(", ")}.\n`);
  shell.out.write(`Groups now: ${result.groups.map((group) => group.join(", ")).join(" | ")}\n`);
  if (result.alone.length > 0) {
    const [they, are] = result.alone.length === 1 ? ["it", "is"] : ["they", "are"];
    shell.out.write(
      `${listed(result.alone)} ${are} isolated: without these cables ${they} reach${they === "it" ? "es" : ""} no broker on this bench.\n` +
        `To communicate internally, each group needs a broker: stop this bench, and try "${adrift} up --bench two-switches".\n`,
    );
  }
  return exitStatus.done;
}

function printJson({ out }: Shell, result: ControlResult, { cuts }: BenchState): ExitStatus {
  out.write(`${JSON.stringify({ ...result, cuts }, null, 2)}\n`);
  return exitStatus.done;
}
