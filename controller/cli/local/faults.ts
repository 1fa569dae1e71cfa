/** `adrift cut`, `adrift heal`, `adrift partition`: manual faults on the local bench or the rack of this folder. */

import { formatDurationUs } from "../../../sim/kernel/duration.ts";
import { benchCommand } from "../../base/advice.ts";
import { adrift } from "../../base/invocation.ts";
import { type ExitStatus, exitStatus, type Shell } from "../../base/shell.ts";
import { listed } from "../../base/words.ts";
import { defaultLedgerFolder } from "../../bench/cutters/leases/ledger.ts";
import type { LeftoverCut } from "../../bench/cutters/leases/leftovers.ts";
import { personAt } from "../../bench/cutters/person.ts";
import type { AcceptedReply, BenchState, ControlRequest, ControlResult } from "../../bench/local/control-protocol.ts";
import { askRunning, findRunning } from "../../bench/local/up-file.ts";
import { chooseRack, type Rack, rackHere } from "../../bench/running/find-rack.ts";
import { parseGroups } from "../../experiment/file/target.ts";

/** The options of `adrift heal`. */
export type HealOptions = { readonly bench?: string; readonly json?: true };

/** The options of `adrift partition`. `for` is in milliseconds. */
export type PartitionOptions = HealOptions & { readonly for: number };

/** The options of `adrift cut`. */
export type CutOptions = PartitionOptions & { readonly from?: string };

/** What `--json` prints. Without a bench there are no groups. */
type FaultDocument = Partial<ControlResult> & {
  readonly cuts: BenchState["cuts"];
  readonly leftovers?: readonly LeftoverCut[];
};

/** Cuts cables for a limited time. */
export async function cut(shell: Shell, names: readonly string[], options: CutOptions): Promise<ExitStatus> {
  const from = options.from ?? null;
  const rack = await findRack(shell, options);
  await carryOut(shell, rack, { do: "cut", names: [...names], from, leaseMs: options.for }, ({ result, state }) => {
    if (options.json === true) return printJson(shell, { ...result, cuts: state.cuts });
    for (const cable of result.cables) {
      // A cable that was already cut in both directions stays so.
      const isOneWay = state.cuts.some((each) => each.cable === cable && each.direction !== "both");
      const what = isOneWay ? ` for data from ${from}` : "";
      shell.out.write(`${cable} is cut${what}, for ${formatDurationUs(options.for * 1_000)}.\n`);
    }
  });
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
  const rack = await findRack(shell, options);
  await carryOut(shell, rack, request, ({ result, state }) => {
    if (options.json === true) return printJson(shell, { ...result, cuts: state.cuts });
    const { cables, groups: now, alone } = result;
    shell.out.write(`Cut for ${formatDurationUs(options.for * 1_000)}: ${cables.join(", ")}.\n`);
    shell.out.write(`Groups now: ${now.map((group) => group.join(", ")).join(" | ")}\n`);
    if (alone.length === 0) return;
    const [they, are, reach] = alone.length === 1 ? ["it", "is", "reaches"] : ["they", "are", "reach"];
    const advice =
      rack === null
        ? `stop this bench, and try "${adrift} up --bench two-switches"`
        : `"${benchCommand("plan", groups.map((group) => group.join()).join("|"))}" shows what the rack lacks`;
    shell.out.write(
      `${listed(alone)} ${are} isolated: without these cables ${they} ${reach} no broker on this bench.\n` +
        `To communicate internally, each group needs a broker: ${advice}.\n`,
    );
  });
  return exitStatus.done;
}

/** Heals the named cables, or all, including cuts on real devices left by runs that died. */
export async function heal(shell: Shell, names: readonly string[], options: HealOptions): Promise<ExitStatus> {
  // These come first, since such a cut may be the reason why a rack does not answer.
  const leftovers = names.length === 0 ? await healEarlierRuns(shell) : null;
  const left = leftovers ?? [];
  const isLocal = (await findRunning(shell.folder)) !== null;
  // A heal does no harm, so it goes to the rack even if a local bench has crashed in this folder.
  const rack = await (options.bench === undefined && !isLocal
    ? rackHere(shell.folder)
    : chooseRack(shell, options.bench, isLocal));
  if (rack !== null) return await healRack(shell, rack, names, left, options);
  if (isLocal || names.length > 0) await healLocal(shell, names, options);
  else if (options.json === true) printJson(shell, { cables: [], cuts: [], leftovers: left });
  else if (leftovers === null)
    shell.out.write("Nothing is cut: no bench runs in this folder, and there are no cuts on real devices.\n");
  return left.length > 0 ? exitStatus.failed : exitStatus.done;
}

/** Returns what is still cut; `null` if no run had left a cut. */
async function healEarlierRuns({ err }: Shell): Promise<readonly LeftoverCut[] | null> {
  // Imported here, so that the other commands of this file start without the drivers of devices.
  const { healLeftovers, leftoverCuts } = await import("../../bench/cutters/leases/leftovers.ts");
  const folder = defaultLedgerFolder();
  if ((await leftoverCuts(folder)).length === 0) return null;
  const person = personAt(process.stdin, { isTTY: err.isTerminal, write: err.write });
  const left = await healLeftovers(folder, (sentence) => err.write(`${sentence}\n`), person);
  printStillCut(err, left);
  return left;
}

async function healLocal(shell: Shell, names: readonly string[], options: HealOptions): Promise<void> {
  const { result, state } = await askRunning(shell.folder, { do: "heal", names: [...names] });
  if (options.json === true) return printJson(shell, { ...result, cuts: state.cuts });
  for (const cable of result.cables) shell.out.write(`${cable} is whole.\n`);
  if (result.cables.length === 0)
    shell.out.write(names.length === 0 ? "Nothing was cut.\n" : "It was whole already.\n");
}

/** @param earlier what earlier runs have left cut */
async function healRack(
  shell: Shell,
  rack: Rack,
  names: readonly string[],
  earlier: readonly LeftoverCut[],
  options: HealOptions,
): Promise<ExitStatus> {
  const leftovers = [...earlier];
  await carryOut(shell, rack, { do: "heal", names: [...names] }, ({ result, state: { cuts } }) => {
    // A person can go on without a cable that carries nothing.
    const silent = result.cables.filter((name) => cuts.some(({ cable }) => cable === name));
    const cables = result.cables.filter((name) => !silent.includes(name));
    const left = silent.map((name) => ({
      what: `the cable ${name}`,
      advice: "Check its plugs, and the board's power.",
    }));
    leftovers.push(...left);
    printStillCut(shell.err, left);
    if (options.json === true) return printJson(shell, { ...result, cables, cuts, leftovers });
    for (const cable of cables) shell.out.write(`${cable} is whole.\n`);
    if (result.cables.length === 0)
      shell.out.write(`The rack ${rack.bench.name} shows no cut${names.length === 0 ? "" : ` at ${listed(names)}`}.\n`);
  });
  return leftovers.length > 0 ? exitStatus.failed : exitStatus.done;
}

/** The rack that a command is for; `null` for the local bench. */
async function findRack(shell: Shell, { bench }: HealOptions): Promise<Rack | null> {
  return await chooseRack(shell, bench, (await findRunning(shell.folder)) !== null);
}

/** Calls `onReply` when the request has taken effect. On a rack, it may return only when the cuts have ended. */
async function carryOut(
  shell: Shell,
  rack: Rack | null,
  request: ControlRequest,
  onReply: (reply: AcceptedReply) => void,
): Promise<void> {
  if (rack === null) return onReply(await askRunning(shell.folder, request));
  const { requestOnRack } = await import("../../runs/serve/rack-faults.ts");
  await requestOnRack(shell, rack, request, onReply);
}

function printStillCut(err: Shell["err"], left: readonly LeftoverCut[]): void {
  for (const { what, advice } of left) err.write(`Still cut: ${what}. ${advice}\n`);
}

function printJson({ out }: Shell, document: FaultDocument): void {
  out.write(`${JSON.stringify(document, null, 2)}\n`);
}
