/** Three boards with data of all four services, and the bad disks that they must survive. */

import { keyValueCall } from "../../../device/client/key-value-call.ts";
import { defaultTopicSettings } from "../../../device/machine/topics/index.ts";
import { createRandom } from "../../../device/random.ts";
import { worldSettings } from "../../cluster/harness-settings.ts";
import { World } from "../../cluster/world.ts";
import { type Laws, lawful } from "../../laws.ts";
import { drawCampaign } from "../../services/cache/campaign.ts";
import { eventLogFiles } from "../../services/event-log/files.ts";
import { defaultEventLogSettings } from "../../services/event-log/settings.ts";
import { targets } from "../../services/event-log/sim-event-log.ts";
import { demandAgreement, runUntil } from "../liveness.ts";
import { type BadDisk, demandSurvivalOfBadDisk, groups } from "./bad-disk.ts";
import { harms, raftFiles } from "./harms.ts";

/** Each set of files with each harm. */
export const harmsToFiles = [...raftFiles, ...eventLogFiles].flatMap((files) => harms.map((harm) => ({ files, harm })));

/** The 24 circumstances of a harm: on a leader or a follower, stopped or running, with each order of return. */
export function variantsOf({ files, harm }: Pick<BadDisk, "files" | "harm">): readonly BadDisk[] {
  const roles = raftFiles.includes(files) ? ["leader", "follower"] : [targets.leader, targets.follower];
  const orders = groups.flatMap((first) => {
    const others = groups.filter((group) => group !== first);
    return [others.toReversed(), others].map((rest) => [first, ...rest]);
  });
  return orders.flatMap((order) =>
    roles.flatMap((target) => [false, true].map((isRunning) => ({ files, harm, target, isRunning, order }))),
  );
}

/** Runs one check. Returns what went wrong, or `null`. */
export function failureWith(disk: BadDisk, seed: number, laws: Laws = lawful): string | null {
  const replica = { snapshotAfterEntries: 40, snapshotPartBytes: 1_024, storage: { segmentBytesMax: 4_096 } };
  const base = worldSettings({ boards: 3, seed, laws, replica: { ...replica, trailingEntries: 10 } });
  // Retention gives the partition a start file. In other checks it would soon delete the harmed records.
  const retentionBytes = disk.files.pattern.endsWith("start") ? 600 : -1;
  const topic = { ...defaultTopicSettings, segmentBytes: 300, retentionBytes };
  const settings = { ...defaultEventLogSettings, consumers: 1, topic };
  const workload = { ...base.workload, clients: 2, operationsPerSecond: 10, protocols: { kafka: {} }, settings };
  const cache = { ...drawCampaign(createRandom(1), false, 1_500), clients: [["queue" as const]] };
  const serviceSettings = { cache, coordination: { recipes: ["register" as const], timeoutMs: 3_000 } };
  let isHarmed = false;
  const world = new World({
    ...base,
    workload,
    serviceSettings,
    founding: null,
    onEvent: (event) => {
      isHarmed ||= event.kind === "fault" && event.what.endsWith(disk.harm);
    },
  });
  world.powerOn();
  world.spareClient.submit(keyValueCall({ op: "write", key: "x", value: 1 }), () => undefined);
  for (const client of world.clients) client.startWork();
  world.runFor(3_000_000);
  // This ends the clients of cache and coordination. Each later leader must have their data, byte for byte.
  for (const part of world.services.parts) part.demandProgress?.(world.boards, runUntil.bind(null, world));
  const unmet = demandSurvivalOfBadDisk(world, disk) ?? demandAgreement(world, world.boards);
  if (world.violation !== null) return `${world.violation.invariant}: ${world.violation.detail}`;
  if (unmet !== null) return `${unmet.demand}: ${unmet.detail}`;
  return isHarmed ? null : "no file was harmed";
}
