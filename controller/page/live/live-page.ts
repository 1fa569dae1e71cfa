/** Serves the page of a live bench. */

import type { ListeningPlace } from "../../../device/broker/loopback-server.ts";
import type { ShownBench } from "../../base/bench.ts";
import type { CableEvent } from "../../bench/local/cabling.ts";
import { createPanelBench, type PanelBench } from "../../bench/panel/panel-bench.ts";
import { realTime } from "../../bench/time.ts";
import type { OpenedBench } from "../film/opened.ts";
import { servePage } from "../server.ts";
import { readFreeExperiment, readSite } from "../site.ts";
import { LiveFeed, type LiveSource } from "./live-feed.ts";
import { panelRunOf } from "./live-panel.ts";
import { LiveRun } from "./live-run.ts";
import type { PagePerson } from "./page-person.ts";
import { refusalsOf } from "./refusals.ts";

/** A served page. */
export type LivePage = {
  readonly port: number;
  /** Shows `sentence` on the open pages as the reason for the end, and stops the server. */
  close(sentence: string): Promise<void>;
};

/** The page of a bench on which the user acts. */
export type BenchPage = {
  readonly port: number;
  /** Shows a cut or a heal of another command. */
  note(event: CableEvent): void;
  /** For the control panel, whose acts the page shows. */
  readonly panel: PanelBench;
  close(): Promise<void>;
};

export type BenchPageSettings = Pick<LivePageSettings, "place" | "folder"> & {
  /** Whether clients read and write all the time, as in an experiment. */
  readonly hasClients: boolean;
  /** Pulls cables at the request of the page; `null` if no cable has to be pulled. */
  readonly person: PagePerson | null;
};

/** Starts to record a bench, and serves a page that shows it and acts on it. */
export async function serveBenchPage(
  bench: ShownBench,
  { place, folder, hasClients, person }: BenchPageSettings,
): Promise<BenchPage> {
  const free = readFreeExperiment();
  const experiment = hasClients ? free : { ...free, workload: { ...free.workload, clients: 0 } };
  const run = await LiveRun.start(experiment, bench, realTime);
  const { pulledByHand } = bench;
  const refusals = refusalsOf(bench.bench, bench.kind);
  const opened = {
    bench: bench.bench,
    experiment,
    pulledByHand,
    refusal: null,
    refusals,
    isSimulated: bench.kind === "simulated",
  };
  const page = await serveLivePage({ source: run, person, opened, place, folder }).catch(async (error: unknown) => {
    // Otherwise, its clients would keep this process alive.
    await run.close();
    throw error;
  });
  const panelRun = panelRunOf(run, bench, experiment);
  return {
    port: page.port,
    panel: createPanelBench(bench, panelRun, realTime),
    note(event) {
      if (event.kind === "cut") run.note(event, event.leaseMs);
      else run.note({ kind: "heal", cable: event.cable });
    },
    async close() {
      await page.close("The bench has ended. The page keeps what it has recorded.");
      await Promise.all([panelRun.close(), run.close()]);
    },
  };
}

export type LivePageSettings = {
  readonly source: LiveSource;
  readonly person: PagePerson | null;
  readonly opened: Omit<OpenedBench, "feedId">;
  readonly place: ListeningPlace;
  /** Where `my-labs` is. Without it, a learner's work stays in the browser. */
  readonly folder?: string | undefined;
};

/** Serves the page of anything that is recorded while it runs. */
export async function serveLivePage({ source, person, opened, place, folder }: LivePageSettings): Promise<LivePage> {
  const feed = new LiveFeed(source, person);
  const site = await readSite({ kind: "live", ...opened, feedId: feed.id });
  const server = await servePage(site, place, feed, folder);
  if (person !== null) person.isPresent = true;
  return {
    port: server.port,
    async close(sentence) {
      if (person !== null) person.isPresent = false;
      await feed.end(sentence);
      await server.close();
    },
  };
}
