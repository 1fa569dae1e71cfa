/** The event log in the simulator. */

import { kafka } from "../../../device/gateway/kafka/protocol.ts";
import { GroupsMachine } from "../../../device/machine/groups/index.ts";
import { TopicsMachine } from "../../../device/machine/topics/index.ts";
import { portClients, portSettingsOf, portWorkloadOf } from "../port-clients.ts";
import type { SimService } from "../service.ts";
import { tcp } from "../tcp.ts";
import { drawCampaign } from "./campaign.ts";
import { WatchedGroups } from "./checks/watched-groups.ts";
import { EventLogClient } from "./clients/index.ts";
import type { EventLogEvent } from "./events.ts";
import { eventLogMutants } from "./mutants.ts";
import { type EventLogRules, eventLogRules } from "./rules.ts";
import type { EventLogSettings } from "./settings.ts";
import { type BoardSettings, SimEventLog } from "./sim-event-log.ts";

/** Kafka's port on the boards. Campaigns use the clients of experiments, so the verdict judges their histories too. */
export const eventLog: SimService<"event-log", BoardSettings, EventLogRules, EventLogEvent> = {
  name: "event-log",
  tcp,
  rules: eventLogRules,
  mutants: eventLogMutants,
  draw: drawCampaign,
  start(world, campaign, rules) {
    const topics = { createMachine: () => new TopicsMachine(rules) };
    const workload = portWorkloadOf<EventLogSettings>(world, kafka);
    if (workload === undefined) return [topics, { createMachine: () => new GroupsMachine() }];
    const simulated = new SimEventLog(world, portSettingsOf(world, kafka), workload.settings.replicas, rules, campaign);
    return [
      topics,
      { createMachine: () => new WatchedGroups(rules) },
      simulated,
      portClients<EventLogEvent>(
        { ...world, emit: (event) => simulated.note(event) },
        (place) => new EventLogClient(workload, place),
      ),
    ];
  },
};
