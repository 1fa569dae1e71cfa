/** A real bench without an experiment, shown on the page. */

import type { Bench } from "../../../hardware/bench.ts";
import type { RealKind } from "../../base/bench.ts";
import { untilInterrupted } from "../../base/interruption.ts";
import type { TextFile } from "../../base/ready.ts";
import type { Shell } from "../../base/shell.ts";
import { personAt, personAtAny } from "../../bench/cutters/person.ts";
import { placeOfPage } from "../../bench/netns/namespace.ts";
import { offerBench } from "../../bench/panel/offer.ts";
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
  const { kind } = settings;
  const interruption = shell.noteInterruption();
  const atTerminal = personAt(
    process.stdin,
    { isTTY: shell.err.isTerminal, write: shell.err.write },
    () => interruption.isRequested,
  );
  const atPage = new PagePerson(patienceMs);
  const person = personAtAny([atTerminal, atPage]);
  const offer = await offerBench(shell.folder, kind);
  const bench = await startBench({ ...settings, experiment: readFreeExperiment() }, person, shell).catch(
    async (error: unknown) => {
      await offer.close();
      throw error;
    },
  );
  try {
    const place = await placeOfPage(kind, port);
    const page = await serveBenchPage(bench, { place, folder: shell.folder, hasClients: true, person: atPage });
    try {
      offer.serve(page.panel);
      onServed(page.port);
      await untilInterrupted(interruption);
    } finally {
      await page.close();
    }
  } finally {
    for (const leftover of (await bench.close().finally(offer.close)).leftovers) shell.err.write(`${leftover}\n`);
  }
}
