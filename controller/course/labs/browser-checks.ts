/** The lab checks that also run in a browser: all except those of experiments, which need a terminal. */

import type { Check } from "../check.ts";
import { allOrdersCheck, nonBlockingCheck } from "./01-two-threads/checks.ts";
import { requestCheck } from "./02-it-may-go-away/checks.ts";
import { campaignCheck } from "./04-which-rule-is-broken/checks.ts";
import { completeLogElections, singleLeaderElections, voteCheck } from "./05-votes/checks.ts";
import { figure8Check } from "./06-figure-8/checks.ts";
import { machineCheck } from "./07-your-own-machine/checks.ts";
import { leaseCheck } from "./08-who-may-read/checks.ts";
import { fenceCheck } from "./09-a-lock-is-not-enough/checks.ts";
import { electionCheck, judgeLeaders, judgeWaking } from "./10-elect-through-a-service/checks.ts";
import { cacheCheck } from "./11-answer-first-or-copy-first/checks.ts";
import { cablesCheck, rowCheck } from "./12-which-records-can-be-lost/checks.ts";
import { fetchCheck } from "./13-raft-that-pulls/checks.ts";
import { broadcastCheck } from "./14-tell-everybody/checks.ts";
import { causalCheck, clockCheck } from "./15-before-and-after/checks.ts";
import { registerCheck } from "./16-no-leader/checks.ts";
import { mergeCheck } from "./17-type-through-a-cut-cable/checks.ts";
import { lieCheck } from "./18-one-of-us-lies/checks.ts";
import { stageCheck } from "./19-your-own-raft/checks.ts";
import { agreementCheck, progressCheck } from "./21-one-decision/checks.ts";
import { crashCheck, networkCheck, patienceCheck, votesCheck } from "./22-all-or-nothing/checks.ts";

/** The checks by name. */
export const browserChecks = {
  "best-effort": broadcastCheck("best-effort"),
  reliable: broadcastCheck("reliable"),
  uniform: broadcastCheck("uniform"),
  lamport: clockCheck("lamport"),
  vector: clockCheck("vector"),
  causal: causalCheck,
  majority: registerCheck("majority"),
  atomic: registerCheck("atomic"),
  campaign: campaignCheck,
  "figure-8": figure8Check,
  counter: mergeCheck("counter"),
  list: mergeCheck("list"),
  text: mergeCheck("text"),
  "same-machines": machineCheck("empty"),
  snapshot: machineCheck("snapshot"),
  "late-snapshot": machineCheck("late snapshot"),
  "all-orders": allOrdersCheck,
  "non-blocking": nonBlockingCheck,
  lost: requestCheck(["cut"], true),
  repeated: requestCheck(["cut", "late"]),
  restarts: requestCheck(["cut", "late", "restarts"]),
  "single-leader": voteCheck(singleLeaderElections, false),
  "complete-log": voteCheck(completeLogElections, true),
  "lease-ends": leaseCheck(false),
  "lease-lasts": leaseCheck(true),
  fenced: fenceCheck({ surprises: ["late"], isSumChecked: false }),
  "fenced-reads": fenceCheck({ surprises: ["late"], isSumChecked: true }),
  "fenced-restarts": fenceCheck({ surprises: ["late", "restarts"], isSumChecked: true }),
  "paxos-one-value": agreementCheck({ repeats: false, restarts: false }),
  "paxos-repeats": agreementCheck({ repeats: true, restarts: false }),
  "paxos-restarts": agreementCheck({ repeats: true, restarts: true }),
  "paxos-progress": progressCheck,
  "one-leader": electionCheck(judgeLeaders),
  "one-wakes": electionCheck(judgeWaking),
  "few-lost": cacheCheck("few-lost"),
  "quick-answers": cacheCheck("quick-answers"),
  "no-lost-order": cacheCheck("no-lost-order"),
  "acks-0": rowCheck(0),
  "acks-1": rowCheck(1),
  "acks-all": rowCheck("all"),
  "only-cables": cablesCheck,
  "fetches-count": fetchCheck(false),
  "old-terms": fetchCheck(true),
  "transfer-votes": votesCheck,
  "transfer-network": networkCheck,
  "transfer-crashes": crashCheck,
  "transfer-patience": patienceCheck,
  consistent: lieCheck(false),
  agreement: lieCheck(true),
  "raft-elect": stageCheck("elect"),
  "raft-replicate": stageCheck("replicate"),
  "raft-split": stageCheck("split"),
  "raft-restart": stageCheck("restart"),
  "raft-figure-8": stageCheck("figure-8"),
  "raft-hostile": stageCheck("hostile"),
  "raft-retry": stageCheck("retry"),
  "raft-catch-up": stageCheck("catch-up"),
  "raft-snapshot": stageCheck("snapshot"),
} satisfies Record<string, Check>;
