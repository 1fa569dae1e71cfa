/** The page of a bench that its user may only watch. It runs no clients and polls no services, so a whole class can open it. */

import { realTime } from "../../bench/time.ts";
import { readFreeExperiment } from "../site.ts";
import { type LivePage, type LivePageSettings, serveLivePage } from "./live-page.ts";
import { LiveRecorder, type ObservedBench } from "./live-recorder.ts";

/** How often the film is extended while no page asks for it. */
const updateEveryMs = 1_000;

/** Starts to record a bench, and serves its page. @param refusal Why the page cannot act, as a sentence. */
export async function serveReadOnlyPage(
  bench: ObservedBench,
  refusal: string,
  where: Pick<LivePageSettings, "place" | "folder">,
): Promise<LivePage> {
  const free = readFreeExperiment();
  const experiment = { ...free, workload: { ...free.workload, clients: 0 } };
  const recorder = new LiveRecorder(experiment, bench, realTime);
  const source = { recorder, notice: null, act: () => undefined };
  const opened = { bench: bench.bench, experiment, pulledByHand: bench.pulledByHand, refusal, refusals: [] };
  const page = await serveLivePage({ source, person: null, opened, ...where });
  const timer = setInterval(() => recorder.update(), updateEveryMs);
  return {
    port: page.port,
    close(sentence) {
      clearInterval(timer);
      return page.close(sentence);
    },
  };
}
