/** A rack on the page, for a user who has only a client's key. */

import { join } from "node:path";
import { readKeys } from "../../../device/mqtt/read-keys.ts";
import { cablesPulledByHand } from "../../../hardware/bench.ts";
import { untilInterrupted } from "../../base/interruption.ts";
import { portsFrom } from "../../base/ports.ts";
import type { Shell } from "../../base/shell.ts";
import { CableDetector } from "../../bench/cable-detector.ts";
import { rackBrokers } from "../../bench/cluster/access.ts";
import { connectCluster, observedState } from "../../bench/real-bench.ts";
import type { Rack } from "../../bench/running/find-rack.ts";
import { withCleanup } from "../../bench/start-cleanly.ts";
import type { ObservedBench } from "../../page/live/live-recorder.ts";
import { serveReadOnlyPage } from "../../page/live/read-only-page.ts";

/** Serves the page until Ctrl-C. It shows the boards' statuses and events, which every client may subscribe to. */
export async function serveWatchedRack(
  shell: Shell,
  { bench, folder }: Rack,
  client: string,
  port: number,
  onServed: (port: number) => void,
): Promise<void> {
  const interruption = shell.noteInterruption();
  const keys = readKeys(join(folder, "keys"), client);
  await withCleanup(async (atEnd) => {
    const cluster = await connectCluster(
      bench,
      { brokers: rackBrokers(bench, true), keys, keepsRecords: false },
      atEnd,
    );
    const detector = new CableDetector(bench);
    const stopObserving = detector.observe(cluster);
    atEnd(async () => stopObserving());
    const observed: ObservedBench = {
      kind: "rack",
      bench,
      deaths: [],
      pulledByHand: cablesPulledByHand(bench),
      query: (query) => cluster.query(query),
      // The brokers give the messages between boards only to the controller.
      watch: ({ message: _message, gatewayMessage: _gatewayMessage, ...permitted }) => cluster.watch(permitted),
      observeCable: (name) => observedState(bench, name, detector.stateOf),
    };
    const refusal = `This page is read-only: you have the key of ${client}, and faults need the controller's.`;
    const page = await serveReadOnlyPage(observed, refusal, { place: await portsFrom(port)(), folder: shell.folder });
    atEnd(() => page.close("The command has ended. The page keeps what it has recorded."));
    shell.err.write(`${refusal}\n`);
    onServed(page.port);
    await untilInterrupted(interruption);
  });
}
