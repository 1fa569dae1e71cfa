/** Mutants of the cache. Only worlds with the service can catch them. */

import { type RedisRules, redisRules } from "../../../device/gateway/redis/rules.ts";
import { type CacheRules, cacheRules } from "../../../device/machine/cache/index.ts";
import { type Laws, lawful, type Mutant } from "../../laws.ts";

function broken(gateway: Partial<RedisRules>, machine: Partial<CacheRules> = {}): Laws {
  const cache = { gateway: { ...redisRules, ...gateway }, machine: { ...cacheRules, ...machine } };
  return { ...lawful, services: { cache } };
}

/** The tree's root, which always exists. */
const alwaysValid = { path: "/", czxid: 0 };

/** The mutants of the cache's gateways and machine. */
export const cacheMutants: readonly Mutant[] = [
  {
    name: "answers-before-the-log",
    section: "cache",
    consequence: "A cache that is configured to lose nothing loses acknowledged changes with its leader.",
    decision: "did not let a reply wait until the log had the changes behind it",
    laws: broken({ waitsForLog: () => false }),
  },
  {
    name: "writes-without-a-token",
    section: "cache",
    consequence: "A late change of a replaced leader restores old values.",
    decision: "did not check that a change of the cache came from its current leader",
    laws: broken({ fenceOf: () => alwaysValid }, { hasToken: () => true }),
  },
  {
    name: "forgets-the-number",
    section: "cache",
    consequence: "An update that its leader sends again is applied twice, and may restore old values.",
    decision: "applied the cache's update {0} after update {1}",
    laws: broken({}, { follows: () => true }),
  },
  {
    name: "leads-too-early",
    section: "cache",
    consequence: "A standby takes over from a silent leader, and lacks that leader's last changes.",
    decision: "took over the cache from a silent leader whose session had not ended",
    laws: broken({ leads: (olderNodes, isLeaderSilent) => olderNodes === 0 || (olderNodes === 1 && isLeaderSilent) }),
  },
  {
    name: "keeps-its-old-copy",
    section: "cache",
    consequence: "A leader that is elected again undoes the changes that were made in between.",
    decision: "kept its own copy of the cache, with any changes that the log lacked",
    laws: broken({ discardsCopy: () => false }),
  },
  {
    name: "reads-without-asking",
    section: "cache",
    consequence: "A leader that is cut off returns old values.",
    decision: "did not ask a majority whether it still led the cache before it replied",
    laws: broken({ asksBeforeReading: () => false }),
  },
  {
    name: "expires-keys-by-its-own-clock",
    section: "cache",
    consequence: "An expired key reappears under a successor whose clock is slow.",
    decision: "let a key expire without writing that to the log",
    laws: broken({ logsExpiry: () => false }),
  },
  {
    name: "follows-the-wall-clock",
    section: "cache",
    consequence: "Keys expire early under a leader whose clock is ahead, and a repeated request counts twice.",
    decision: "advanced the cache's time by {0} ms, because its wall clock was that far ahead",
    laws: broken({ skippedMs: (wallAheadMs) => Math.max(0, wallAheadMs) }),
  },
  {
    name: "trusts-a-slow-clock",
    section: "cache",
    consequence: "Keys expire early when clocks that were slow for a while are corrected.",
    decision: "trusted clocks that were {0} ms earlier than a time in the log",
    laws: broken({ trustsEarlierClocks: () => true }),
  },
  {
    name: "keeps-outdated-work",
    section: "cache",
    consequence: "A slow fetch from the database stores an old value after its key was deleted.",
    decision: "went on fetching the value of a key, although a client had written that key meanwhile",
    laws: broken({ outdatesOriginRequest: () => false }),
  },
  {
    name: "snapshots-without-once-replies",
    section: "cache",
    consequence: "A request that must run only once runs again under a leader that started from a snapshot.",
    decision: "left the list of requests that it had already run out of a snapshot",
    laws: broken({}, { snapshotAnswers: () => [] }),
  },
  {
    name: "overtakes-held-answers",
    section: "cache",
    consequence: "A client takes the reply to a later command for the reply to its write.",
    decision: "let a reply overtake an earlier one on the same connection",
    laws: broken({ waitsForEarlierReplies: () => false }),
  },
  {
    name: "has-no-lag-limit",
    section: "cache",
    consequence: "A cache that may lose a few changes loses more and more while its leader is cut off.",
    decision:
      "answered the cache's change {0} while the log had only those up to {1}, although at most {2} may be missing",
    laws: broken({ isWithinLag: () => true }),
  },
  {
    name: "relays-abandoned-commands",
    section: "cache",
    consequence: "A command runs under the next leader, long after its client has given up and repeated it.",
    decision: "kept the commands of a client that had closed its connection",
    laws: broken({ dropsAbandoned: () => false }),
  },
  {
    name: "confirms-for-a-new-connection",
    section: "cache",
    consequence:
      "A client asks a new leader whether its write is safe (`WAIT`), and gets a yes for a write that is lost.",
    decision: "confirmed a client's write on a new connection, without knowing which write that was",
    laws: broken({ mayConfirm: () => true }),
  },
  {
    name: "publishes-before-the-log",
    section: "cache",
    consequence: "Subscribers act on a change that is then lost with its leader.",
    decision: "did not let a message wait until the log had its publisher's changes",
    laws: broken({ holdsMessages: () => false }),
  },
  {
    name: "moves-by-copying",
    section: "cache",
    consequence: "A job that was pushed once is in two lists, so two workers run it.",
    decision: "moved an element to another list, and left it in the first one too",
    laws: broken({ takesMovedElement: () => false }),
  },
];
