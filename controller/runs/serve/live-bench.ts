/** A real bench without an experiment, shown on the page. */

import { resolve } from "node:path";
import type { Bench } from "../../../hardware/bench.ts";
import type { RealKind } from "../../base/bench.ts";
import type { TextFile } from "../../base/built-in.ts";
import { untilInterrupted } from "../../base/interruption.ts";
import type { Shell } from "../../base/shell.ts";
import { personAt, personAtAny } from "../../bench/cutters/person.ts";
import type { CableEvent } from "../../bench/local/cabling.ts";
import { placeOfPage } from "../../bench/netns/namespace.ts";
import { offerBench } from "../../bench/panel/offer.ts";
import { RackCabling } from "../../bench/running/rack-cabling.ts";
import { openRackControl } from "../../bench/running/rack-control.ts";
import { withCleanup } from "../../bench/start-cleanly.ts";
import { realTime } from "../../bench/time.ts";
import { serveBenchPage } from "../../page/live/live-page.ts";
import { PagePerson } from "../../page/live/page-person.ts";
import { readFreeExperiment } from "../../page/site.ts";
import { startBench } from "../real-time.ts";

/** After this time, a request to pull a cable is withdrawn: the lesson has gone on without it. */
const patienceMs = 5 * 60_000;

type LiveBench = { readonly kind: RealKind; readonly benchFile: TextFile; readonly bench: Bench };

/** Starts the bench, or connects to a rack, and serves its page and its panel until Ctrl-C. */
export async function serveLiveBench(
  shell: Shell,
  settings: LiveBench,
  port: number,
  onServed: (port: number) => void,
): Promise<void> {
  const { kind, benchFile } = settings;
  const interruption = shell.noteInterruption();
  const atTerminal = personAt(
    process.stdin,
    { isTTY: shell.err.isTerminal, write: shell.err.write },
    () => interruption.isRequested,
  );
  const atPage = new PagePerson(patienceMs);
  const person = personAtAny([atTerminal, atPage]);
  const warn = (sentence: string): void => shell.err.write(`${sentence}\n`);
  await withCleanup(async (atEnd) => {
    const offer = await offerBench(shell.folder, kind);
    atEnd(offer.close);
    const bench = await startBench({ ...settings, experiment: readFreeExperiment() }, person, shell);
    atEnd(async () => (await bench.close()).leftovers.map(warn));
    // The page of a rack holds its cutters, so it also carries out the cuts and heals of other terminals.
    const onEvent = (event: CableEvent): void => page.note(event);
    const cabling = kind === "rack" ? new RackCabling({ rack: bench, time: realTime, onEvent, warn }) : null;
    const shown = cabling === null ? bench : { ...bench, carryOut: cabling.carryOut };
    const place = await placeOfPage(kind, port);
    const page = await serveBenchPage(shown, { place, folder: shell.folder, hasClients: true, person: atPage });
    atEnd(page.close);
    if (cabling !== null) atEnd((await openRackControl(resolve(shell.folder, benchFile.name), bench, cabling)).close);
    offer.serve(page.panel);
    onServed(page.port);
    await (cabling?.keepLeases(() => interruption.isRequested) ?? untilInterrupted(interruption));
  });
}
