/** An experiment that the page shows while it runs. The page cannot act, since the experiment causes all faults. */

import type { ListeningPlace } from "../../../device/broker/loopback-server.ts";
import type { ExperimentBench } from "../../base/bench.ts";
import type { Journal } from "../../bench/run-settings.ts";
import { realTime } from "../../bench/time.ts";
import type { Experiment } from "../../experiment/model.ts";
import { type LivePage, serveLivePage } from "./live-page.ts";
import { LiveRecorder } from "./live-recorder.ts";
import type { PagePerson } from "./page-person.ts";

const refusal = "An experiment runs on this bench, and causes the faults itself.";

/** A served page, and the journal through which the run reports to it. */
export type WatchedRun = LivePage & { readonly journal: Journal };

/** Serves the page of an experiment. Call it before the run begins. */
export async function serveRunPage(
  experiment: Experiment,
  bench: ExperimentBench,
  person: PagePerson,
  place: ListeningPlace,
  folder: string,
): Promise<WatchedRun> {
  const recorder = new LiveRecorder(experiment, bench, realTime);
  const source = { recorder, notice: null, act: () => undefined };
  const { pulledByHand } = bench;
  const opened = { bench: bench.bench, experiment, pulledByHand, refusal, refusals: [] };
  const page = await serveLivePage({ source, person, opened, place, folder });
  const poller = recorder.watchServices();
  return {
    port: page.port,
    journal: journalOf(recorder),
    close(sentence) {
      poller.stop();
      return page.close(sentence);
    },
  };
}

/** Records what a run adds to its journal. */
export function journalOf(recorder: LiveRecorder): Journal {
  return {
    addOperation: ({ atUs: _, ...event }, lateUs) => recorder.addOperation(event, true, lateUs),
    addEvent({ atUs: _, ...event }) {
      recorder.addEvent(event);
      if (event.kind === "done") {
        recorder.request(event.action);
        recorder.addAction(event.action);
      } else if (event.kind === "asked") {
        recorder.cables.request(event.cable, event.to === "pull" ? "cut" : "whole", recorder.nowUs);
      }
    },
    close: () => undefined,
  };
}
