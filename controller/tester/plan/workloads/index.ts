/** All workloads, by the names that Maelstrom gives them. */

import type { WorkloadName } from "../../../experiment/programs/workload-names.ts";
import { counterWithDecrements, growOnlyCounter } from "./counters.ts";
import { echo, uniqueIds } from "./identity.ts";
import { fencedLock } from "./locks.ts";
import { recordLogs } from "./logs.ts";
import { linearizableStore } from "./registers.ts";
import { broadcast, growOnlySet, removableSet } from "./sets.ts";
import { sharedText } from "./texts.ts";
import { listTransactions, registerTransactions } from "./transactions.ts";
import type { Workload } from "./workload.ts";

/** Workloads by name. */
export const workloads = {
  echo,
  "unique-ids": uniqueIds,
  broadcast,
  "g-set": growOnlySet,
  "g-counter": growOnlyCounter,
  "pn-counter": counterWithDecrements,
  "lin-kv": linearizableStore,
  set: removableSet,
  text: sharedText,
  lock: fencedLock,
  kafka: recordLogs,
  "txn-list-append": listTransactions,
  "txn-rw-register": registerTransactions,
} as const satisfies { readonly [Name in WorkloadName]: Workload };
