/** Reports an interrupted restore or recovery, and completes or abandons it after a new confirmation. */

import { commandWith } from "../../../base/advice.ts";
import { BenchFailure } from "../../../base/bench.ts";
import { listed } from "../../../base/words.ts";
import { asidePrefix, discardStaged } from "../backup/install.ts";
import { foldersOf, whileStopped } from "../backup/site.ts";
import { findUnfinished, settle, type Unfinished } from "../backup/unfinished.ts";
import { type Call, mayProceed, nextStep } from "./call.ts";

/** Prints and returns the interrupted commands. */
export async function reportUnfinished({ shell, site }: Call): Promise<readonly Unfinished[]> {
  const all = await findUnfinished(foldersOf(site));
  for (const { id, settlement, marked } of all) {
    const boards = listed(marked.map(({ board }) => board));
    const moment = settlement === "complete" ? "after" : "before";
    shell.out.write(`The restore or recovery ${id} was interrupted ${moment} it took effect. It blocks ${boards}.\n`);
  }
  return all;
}

/** Prints how to keep the present data, instead of following the plan that comes next. */
export function offerSettlement(call: Call, [first]: readonly Unfinished[]): void {
  if (first === undefined) return;
  const advice =
    first.settlement === "complete"
      ? `To complete it instead, and keep any writes since, use "${commandFor(call, "recover")}".`
      : `To keep the former data instead, with any writes since, use "${commandFor(call, "restore", "--abandon")}".`;
  call.shell.out.write(`This command starts over. ${advice}\n`);
}

/** Completes replacements that have taken effect. */
export async function complete(call: Call, unfinished: readonly Unfinished[]): Promise<void> {
  call.shell.out.write("This command only completes it. Any writes to the new cluster are kept.\n");
  await settleOnly(call, unfinished);
}

/** `--abandon`: returns to the former data. Boards that serve it keep running. */
export async function abandon(call: Call): Promise<void> {
  const { shell } = call;
  const unfinished = await reportUnfinished(call);
  const effective = unfinished.find(({ settlement }) => settlement === "complete");
  if (effective !== undefined) {
    throw new BenchFailure(
      `The new cluster may have served, so nothing was changed. Complete it with "${commandFor(call, "recover")}", ` +
        `or undo it by restoring the boards' folders ${asidePrefix}${effective.id}.`,
    );
  }
  if (unfinished.length === 0) shell.out.write("No interrupted restore or recovery blocks a board.\n");
  shell.out.write("The boards keep their data. Any new data that was not installed is removed.\n");
  await settleOnly(call, unfinished);
}

async function settleOnly(call: Call, unfinished: readonly Unfinished[]): Promise<void> {
  const { shell, site, options } = call;
  if (!(await mayProceed(call))) return;
  const affected = new Set(unfinished.flatMap((each) => each.affected));
  await whileStopped([...affected], () => settleConfirmed(call, unfinished));
  await discardStaged(site);
  // The interrupted command has stopped the other boards of a rack too.
  await Promise.all(site.founders.map((folder) => folder.start()));
  shell.out.write(nextStep(options));
}

/** Settles what the plan has named. @throws {BenchFailure} if another command has intervened since */
export async function settleConfirmed({ shell, site }: Call, confirmed: readonly Unfinished[]): Promise<void> {
  const present = await findUnfinished(foldersOf(site));
  const summaryOf = (all: readonly Unfinished[]): string => all.map(({ id, settlement }) => id + settlement).join();
  if (summaryOf(present) !== summaryOf(confirmed)) {
    throw new BenchFailure("Another restore or recovery has changed the data directories since the plan was printed.");
  }
  for (const each of present) {
    await settle(site, each);
    shell.out.write(
      each.settlement === "complete"
        ? `Completed an interrupted restore or recovery. The former data is in ${asidePrefix}${each.id}.\n`
        : "Abandoned an interrupted restore or recovery.\n",
    );
  }
}

function commandFor({ options: { bench, data, config, without } }: Call, ...words: readonly string[]): string {
  return commandWith(words, { bench, data, config, without });
}
