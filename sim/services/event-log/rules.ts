/** The rules of the event log that a mutant can replace. */

import { coordinatorRules } from "../../../device/gateway/kafka/groups/index.ts";
import { groupsRules } from "../../../device/machine/groups/index.ts";
import { topicsRules } from "../../../device/machine/topics/index.ts";
import { replicationRules } from "../../../device/partitions/index.ts";
import { logRules } from "../../../device/partitions/log/index.ts";

/** The correct rules of all parts. `mayEnterIsr` is one rule, which both the leader and the controller apply. */
export const eventLogRules = { ...topicsRules, ...replicationRules, ...logRules, ...groupsRules, ...coordinatorRules };

/** A set of these rules. */
export type EventLogRules = typeof eventLogRules;
