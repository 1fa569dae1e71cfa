/** The coordination service in the simulator. */

import { zookeeper } from "../../../device/gateway/zookeeper/protocol.ts";
import { gatewayLimits } from "../../../device/gateway/zookeeper/settings.ts";
import { portClients, portWorkloadOf } from "../port-clients.ts";
import type { SimService } from "../service.ts";
import { tcp } from "../tcp.ts";
import type { ApplicationEvent } from "./applications/application.ts";
import { Applications } from "./applications/applications.ts";
import { Coordination, type CoordinationSettings } from "./coordination.ts";
import type { SessionEvent, TreeEvent } from "./events.ts";
import { KeyClient, type KeyClientSettings } from "./key-client.ts";
import { coordinationMutants } from "./mutants.ts";
import { recipeNames } from "./recipes.ts";
import { type CoordinationRules, coordinationRules } from "./rules.ts";
import { recordTree } from "./tree-recorder.ts";

/** A change of the tree, of a session, or of what a client believes about its lock. */
type CoordinationEvent = ApplicationEvent | TreeEvent | SessionEvent;

/** ZooKeeper's clients on the boards' gateways, the workload's applications, and the events of the tree. */
export const coordination: SimService<"coordination", CoordinationSettings, CoordinationRules, CoordinationEvent> = {
  name: "coordination",
  tcp,
  rules: coordinationRules,
  mutants: coordinationMutants,
  draw(random, hasQuota) {
    // The other recipes cannot reach their aims without new nodes.
    const names = hasQuota ? (["barrier", "register"] as const) : recipeNames;
    // Two applications of a kind compete with each other.
    const kinds = [random.pick(names), random.pick(names)];
    const lease = hasQuota ? [] : (["lease"] as const);
    const settings = {
      recipes: [...kinds, ...kinds, random.pick(names), ...lease],
      timeoutMs: random.pick([1_500, 3_000]),
    };
    return { settings, timeoutUs: 1_000 * settings.timeoutMs };
  },
  start(world, settings, rules) {
    const { queue, emit, workload } = world;
    const ofPort = portWorkloadOf<KeyClientSettings>(world, zookeeper);
    const served = settings ?? (ofPort && { recipes: [], timeoutMs: gatewayLimits.sessionTimeoutMsMin });
    const gateways = served && new Coordination(world, served, rules);
    return [
      gateways,
      ofPort && portClients(world, (place) => new KeyClient(ofPort, place, gateways?.createChecks(place.name))),
      workload.application && new Applications(world, workload.application),
      emit && recordTree(() => queue.nowUs, emit),
    ];
  },
};
