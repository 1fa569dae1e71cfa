/** The schedules of each stage. Every run begins with the election of `A`, and ends by healing everything. */

import { createRandom, shuffled } from "../../../../device/random.ts";
import { basicStageNames, type StageName } from "../../plan/stage-names.ts";
import { lettersOf, type StageCase } from "../../plan/stage-schedule.ts";
import { disorderCase, withDisorder } from "./disorder.ts";
import { hostileCase } from "./hostile.ts";

/** A number of nodes, a schedule, and more seeds than usual if a certain node must win a race. */
export type Plot = readonly [nodeCount: number, schedule: string, seeds?: number];

type AimedStage = Exclude<StageName, "hostile">;

/** How many seeds a plot gets unless it asks for more. */
export const usualSeeds = 2;
const hostileRuns = { usual: 200, brief: 8 };
const hostileRunsWithSnapshots = 30;
const disorderRuns = { hostile: 20, snapshot: 40 };
/** The phrases of the last two stages have dozens of requests each. */
const phrasesPerRun: Partial<Record<StageName, number>> = { "catch-up": 2, snapshot: 6 };
const usualPhrases = 8;

/**
 * Of three nodes, `C` becomes the leader, because `B` lacks an entry. `B` starts only when no copy of it is on its way.
 * Only a leader's answers show its store.
 */
const promoteC = "crash:B,agree,crash:A,wait,start:B,elect:C";
const restartAll = "wait,crash:ABC,start:ABC,elect:A";
/** A write, a swap that fails and one that succeeds, whose clients will retry. */
const loseThree = "swaps:A,lose,write:A,lose,swaps:A,write:A";
/** Before these, a swap that finds no key: a session must keep which error it was. */
const loseFour = `lose,cas:A,${loseThree}`;
/** `A` returns with an entry that was replaced, with or without its commit index. A new leader must search for the conflict. */
const divergences = ["B", "AB"].map(
  (restarted) => `cut:A,write:A,elect:B,agree,crash:${restarted},start:${restarted},agree,heal`,
);

/** The simplest first. */
const plots: Readonly<Record<AimedStage, readonly Plot[]>> = {
  elect: [
    // The leader is cut off and returns; then it campaigns alone.
    [3, "calm,cut:A,elect:B,heal,calm,cut:A,wait,wait"],
    [3, "cut:A,rivals,elect:B"],
    // Only two former leaders are left, which have learned of the newer term from refusals.
    [3, "calm,cut:A,elect:B,cut:B,late:C,wait,heal,release,cut:AB,elect:A", 4],
    // Half of the nodes are no majority.
    [4, "cut:AB,wait,wait"],
    [5, "cut:A,rivals,elect:B,cut:B,elect:C,cut:C,wait,wait"],
  ],
  replicate: [
    [3, "agree,load,cut:C,write:A,heal,write:A"],
    // An entry reaches no follower, while the acknowledgement of an earlier one is late.
    [3, "late:A,write:A,mute:A,write:A,release,cut:A,elect:B,agree"],
    [3, "write:A,write:A,agree,cut:B,repeat:B,wait"],
    // Only the deposed leader can win, since its log is the longest.
    [3, "cut:A,write:A,wait,cut:AB,wait,elect:A"],
    // Old votes reach a candidate.
    [3, "cut:A,elect:B,heal,calm,cut:A,wait,repeat:A,wait"],
    // A minority receives every vote twice, and another one every acknowledgement.
    [5, "twice,cut:BC,wait,wait"],
    [5, "twice,cut:AB,write:A,elect:C,agree"],
    // The request of a rival arrives after the winner's heartbeat.
    [5, "cut:A,rivals,elect:B,calm,repeat:BCDE", 4],
    [3, "noise,load,load,load", 3],
  ],
  split: [
    // Reads from a new leader, an old one, and a follower that is behind.
    [3, "write:A,cut:A,elect:B,read:B,write:B,read:A"],
    [3, "write:A,agree,cut:C,write:A,read:C,cut:BC,elect:B,read:B", 4],
    // A deposed leader gets a second read, and then the confirmation of its first one.
    [3, "write:A,late:A,read:A,cut:BC,elect:B,write:B,read:A,cut:AC,release", 1],
    // A deposed leader is asked to write the value that it already has.
    [3, "write:A,cas:A,cut:A,elect:B,write:B,rewrite:A,read:B", 1],
    // A longer log of an older term meets a shorter one.
    [3, "cut:A,writes:A,elect:B,agree,cut:AC,elect:C,agree", 8],
    // The old leader still sends, but receives nothing.
    [3, "cut:A,elect:B,agree,write:A,heal,deaf:A,wait"],
    [3, "deaf:A,write:A,wait,heal,agree,mute:C,load,wait"],
    [4, "cut:AB,write:A,wait,wait,cut:BCD,elect:C,agree"],
    [5, "write:A,cut:AB,write:A,elect:C,write:C,read:A,read:B,load"],
    // A leader returns, and what it knew of its followers is outdated.
    [5, "cut:AB,writes:A,elect:C,agree,heal,agree,cut:ADE,elect:A,cut:AD,write:A,repeat:A,cut:BCE,elect:C,agree", 8],
    // No election may be put off by clients, a deposed leader, or a candidate whose log is too short.
    [3, "cut:A,elect:B,heal,calm,elect:A,cut:A,poll"],
    [5, "cut:A,elect:B,agree,cut:B,echo:A"],
    [5, "cut:B,agree,wait,wait,cut:A,echo:B"],
  ],
  restart: [
    [3, "crash:ABC,start:ABC"],
    [3, "write:A,crash:ABC,start:ABC,elect:B,read:B"],
    // In the rest, the majority needs the node that crashes.
    [3, "cut:A,elect:B,cut:B,crash:BC,start:BC,wait"],
    [3, "cut:C,write:A,cut:B,crash:AB,start:AB,wait"],
    // A follower gets a new term without a vote, and replaces an entry.
    [3, "cut:A,write:A,elect:B,write:B,cut:AB,agree,cut:A,crash:A,start:A,wait"],
    // The same, with a restart in between.
    [3, "cut:A,write:A,elect:B,cut:AB,wait,crash:A,start:A,wait,write:B", 1],
    [5, "load,crash:AB,elect:C,load,start:AB,crash:CD,elect:A,load"],
  ],
  "figure-8": [
    [3, "cut:A,write:A,elect:B,cut:AC,write:B,elect:A,wait,cut:BC,elect:B,agree", 3],
    // With an entry of its own at the start of a term, a leader counts old ones only if it sends few at a time.
    [3, "cut:A,writes:A,elect:B,cut:AC,write:B,elect:A,wait,cut:BC,elect:B,agree", 3],
    [5, "cut:AB,write:A,elect:E,cut:E,write:E,cut:ABC,elect:A,wait,cut:CDE,elect:E,agree", 3],
  ],
  retry: [
    [3, "lose,write:A,write:A,retry,read:A"],
    [3, `${loseThree},retry,swaps:A,lose,read:A,write:A,retry`],
    [3, "lose,cas:A,write:A,retry,write:A,lose,read:A,retry,lose,read:A,retry"],
    // The copy arrives before the first entry is committed.
    [3, "late:A,lose,write:A,write:A,resend:A,release,retry,read:A"],
    [3, "swaps:A,deaf:A,lose,swaps:A,cut:A,elect:B,heal,retry,elect:B,swaps:B"],
    [3, `${loseThree},agree,cut:A,elect:B,retry,read:B`],
    [3, `${loseThree},crash:ABC,start:ABC,elect:B,retry,read:B`],
    // The first entry is replaced, and its node leads again.
    [3, `elect:C,cut:C,lose,write:C,elect:A,agree,heal,agree,${promoteC},retry,read:C`],
    // Copies of a client's earlier requests arrive, also while it waits for a later one.
    [3, "lose,write:A,retry,lose,write:A,retry,read:A,stale:A,read:A,lose,write:A,write:A,stale:A,retry,read:A"],
    [3, "late:A,lose,write:A,release,retry,crash:ABC,start:ABC,elect:A,lose,write:A,stale:A,retry,read:A"],
    [5, "write:A,lose,write:B,resend:ABC,write:A,noise,load,retry,heal,elect:A,stale:AB,read:A"],
    // The copy of an earlier read arrives between two copies of a write.
    [3, "lose,read:A,retry,lose,write:A,write:A,stale:A,retry,read:A", 1],
    [3, "lose,read:A,retry,late:A,lose,write:A,write:A,stale:A,resend:A,release,retry,read:A", 1],
    // A session outlasts those of many other clients.
    [3, `lose,write:A,${"writes:A,".repeat(9)}retry,read:A`, 1],
    // The numbers of a client's requests have a gap.
    [3, "lose,write:A,retry,crash:C,tail:C,lose,write:A,retry,read:A", 1],
  ],
  "catch-up": [
    // A new leader begins with nextIndex at the end of its log.
    [3, "crash:C,fill,fill,crash:A,start:A,agree,start:C,rejoin:C", 1],
    [3, "agree,cut:A,tail:A,crash:A,elect:B,fill,crash:B,start:B,agree,heal,start:A,rejoin:A", 1],
    // The leader's entries are not committed, so no snapshot can replace them.
    [3, "agree,crash:BC,tail:A,tail:A,crash:A,start:AC,rejoin:C", 1],
    [3, "agree,cut:A,tail:A,crash:A,elect:B,crash:C,tail:B,crash:B,heal,start:AB,rejoin:A"],
    // The leader goes back so far that its next message may end before the conflict.
    [3, "fill,agree,cut:A,write:A,crash:A,elect:B,agree,crash:B,start:B,agree,heal,start:A,rejoin:A", 1],
    // Many requests are in flight at once. A mistake that needs no more than that takes seconds to shrink from the next plot.
    [5, "tail:A", 1],
    // The conflict begins within a term that the leader has too.
    [5, "fill,cut:AB,tail:A,crash:AB,elect:C,crash:DE,tail:C,crash:C,heal,start:ABC,rejoin:AB,repeat:ABC", 1],
    [3, "cut:A,writes:A,elect:B,writes:B,cut:B,writes:B,cut:AC,agree,heal,noise,load,repeat:ABC"],
  ],
  snapshot: [
    [3, "fill,small,fill,fill,small", 1],
    [3, `swaps:A,write:A,snap,${restartAll},read:A,swaps:A,snap`],
    [3, `${loseFour},fill,${restartAll},retry,read:A,fill`],
    [3, `crash:C,${loseFour},fill,fill,start:C,small,${promoteC},retry,read:C,swaps:C,fill`],
    // Later entries must not change a snapshot that was taken.
    [3, `snap,${loseThree},agree,crash:ABC,start:ABC,elect:A,retry,read:A,swaps:A`, 1],
    // A snapshot has later values and sessions than the follower's own.
    [3, `write:A,fill,wait,crash:C,${loseThree},fill,start:C,agree,${promoteC},retry,read:C`, 1],
    // A snapshot is lost, and so is its result, when no newer one will follow.
    [3, "crash:C,fill,drop,start:C,wait,wait", 1],
    // An installed snapshot is loaded, and passed on.
    [3, `crash:C,${loseThree},fill,snap,start:C,wait,crash:C,start:C,${promoteC},retry,read:C,fill`],
    [3, "crash:C,snap,snap,start:C,wait,crash:ABC,start:C,wait"],
    [5, `crash:DE,${loseThree},fill,snap,start:D,wait,crash:ABC,start:BE,elect:D,retry,read:D,fill`],
    // A snapshot meets a longer log that conflicts, with older terms or newer ones, and a log that matches.
    [3, `elect:C,cut:C,tail:C,elect:A,snap,heal,agree,${promoteC},snap`],
    [3, "cut:A,tail:A,elect:B,cut:B,tail:B,tail:B,cut:AC,elect:A,agree,heal,agree", 1],
    [3, "write:A,mute:C,fill,writes:A,writes:A,tail:A,heal", 3],
    // The log matches at the snapshot's end, and conflicts after it. A burst makes followers take their snapshots later.
    ...["writes:A,writes:A", "snap,writes:A", "fill"].map(
      (requests): Plot => [
        3,
        `${requests},wait,cut:A,writes:A,crash:A,elect:B,crash:C,write:B,crash:B,heal,start:AB,agree`,
      ],
    ),
    // Old snapshots and old entries arrive, also after a restart and in a later term.
    [3, `crash:C,fill,start:C,agree,swaps:A,wait,repeat:C,snap,wait,repeat:ABC,${promoteC},swaps:C,fill`],
    [3, `crash:C,fill,snap,start:C,agree,swaps:A,wait,repeat:C,${promoteC},swaps:C`],
    [3, "crash:C,fill,start:C,agree,agree,cut:C,crash:C,start:C,repeat:C,cut:BC,agree,repeat:ABC"],
    [3, "late:C,fill,cut:A,heal,twice,fill,noise,fill,heal,small"],
    // The result of a snapshot arrives when the leader has more entries.
    [3, "crash:C,fill,crash:B,write:A,start:C,wait,crash:C,write:A,repeat:A"],
    // The snapshots of a deposed leader must not put off an election.
    [5, "crash:BC,fill,start:BC,agree,crash:DE,fill,start:DE,agree,cut:A,elect:B,agree,cut:B,echo:A", 1],
    // A voter and a candidate have empty logs.
    [3, "write:A,cut:C,snap,wait,cut:BC,elect:B,agree", 4],
    [3, "lose,write:A,retry,write:A,fill,snap,snap,crash:ABC,start:ABC,elect:A,stale:A,read:A", 1],
    // The session of a client whose last request was a read.
    [3, `lose,write:A,retry,lose,read:A,retry,${"writes:A,".repeat(5)}${restartAll},stale:A,read:A`, 1],
    // A loaded snapshot is loaded again, after further entries.
    [3, `lose,write:A,retry,snap,${restartAll},lose,write:A,retry,swaps:A,${restartAll},read:A`, 1],
    // A snapshot replaces the first entry of a request, and its node leads again.
    [3, `elect:C,cut:C,lose,write:C,elect:A,fill,heal,agree,${promoteC},retry,read:C`, 1],
    [3, "rush,crash:C,rush", 1],
    [3, "lose,write:A,write:A,grow,small,retry,read:A", 1],
    // Programs choose the sizes of their batches and snapshots, so logs diverge at several distances from a snapshot.
    ...[1, 2, 3, 4].flatMap((bursts) =>
      divergences.map((steps): Plot => [3, `${"writes:A,".repeat(bursts)}agree,${steps},agree,audit:A`, 1]),
    ),
  ],
};

/** `A` loses an entry that it believes no other node has, but `B` commits it. Only in `hostile` does its client wait that long. */
const unconfirmedCopy =
  "cut:AB,deaf:A,write:A,crash:B,heal,cut:CDE,elect:C,cut:AC,write:C,cut:BDE,start:B,elect:B,agree";

/** What random schedules consist of. `?` is any node, `<` a minority and `>` a majority. */
const phrases: Readonly<Record<AimedStage, readonly string[]>> = {
  elect: ["elect:A,cut:A", "cut:?", "wait", "heal", "heal,calm", "rivals"],
  replicate: ["noise", "twice", "load", "load", "elect:A,write:A", "repeat:?", "late:?", "release", "heal,agree"],
  split: ["cut:<", "cut:>,elect:A", "elect:A,cut:A", "mute:?", "deaf:?", "heal", "load", "load", "agree", "wait"],
  restart: ["crash:?", "crash:>,start:ABCDE", "elect:A,write:A,crash:A", "start:ABCDE", "cut:<", "heal", "load"],
  "figure-8": ["cut:>,elect:A,cut:A,write:A", "cut:>,elect:A,write:A,cut:A", "cut:>,elect:A,wait", "cut:>,agree"],
  retry: [
    `elect:A,${loseThree}`,
    "lose,cas:?",
    "resend:>",
    "retry,stale:>,read:>",
    "cut:>,elect:A",
    "crash:>,start:ABCDE",
    "noise",
    "heal",
  ],
  "catch-up": ["crash:?,fill,start:ABCDE,rejoin:ABCDE", "elect:A,cut:A,tail:A,fill,heal,rejoin:A", "noise,load,heal"],
  snapshot: [
    `elect:A,${loseThree},snap`,
    "cut:>,fill",
    "cut:>,snap,retry,read:>",
    "crash:>,start:ABCDE",
    "heal,wait,repeat:>",
    "noise,snap",
    "heal,small,rush",
  ],
};

/** What the caller may fix of a stage's cases. */
export type CaseChoices = {
  readonly firstSeed?: number;
  /** Default: as many nodes as each schedule needs. */
  readonly nodeCount?: number | undefined;
  /** Gives each plot only one seed, and `hostile` only its first schedules. */
  readonly isBrief?: boolean;
};

/** The cases of a stage: each plot with `firstSeed`, then with the next seeds. Those of `hostile` are drawn from it. */
export function casesOfStage(
  stage: StageName,
  { firstSeed = 1, nodeCount, isBrief = false }: CaseChoices = {},
): readonly StageCase[] {
  const draw = (runs: number, caseOf: typeof hostileCase) =>
    Array.from({ length: runs }, (_, run) => firstSeed + run).map((seed) =>
      caseOf(seed, createRandom(`${firstSeed} ${seed}`), nodeCount),
    );
  if (stage === "hostile") {
    const drawn = draw(isBrief ? hostileRuns.brief : hostileRuns.usual + disorderRuns.hostile, hostileCase);
    const aimed = { stage, seed: firstSeed, nodeCount: nodeCount ?? 5, schedule: unconfirmedCopy };
    const all = drawn.map((each, run) => (run < hostileRuns.usual ? each : withDisorder(each)));
    // Another first seed asks for other schedules.
    return isBrief || firstSeed !== 1 ? all : [...all, aimed];
  }
  const own = stage === "restart" ? [...plots.restart, ...plots.replicate.flatMap(withRestarts)] : plots[stage];
  const rounds = isBrief ? 1 : Math.max(...own.map(([, , seeds = usualSeeds]) => seeds));
  const aimed = Array.from({ length: rounds }, (_, round) =>
    own.flatMap(([needed, schedule, seeds = usualSeeds]) =>
      round < seeds ? [{ stage, seed: firstSeed + round, nodeCount: nodeCount ?? needed, schedule }] : [],
    ),
  ).flat();
  if (stage !== "snapshot" || isBrief) return aimed;
  const earlier = basicStageNames.flatMap((each) =>
    casesOfStage(each, { firstSeed, nodeCount, isBrief: each !== "hostile" }).slice(0, hostileRunsWithSnapshots),
  );
  // Some mistakes show only in short logs, or in the first messages of a run.
  const plain = earlier.flatMap((each) => (each.stage === "hostile" ? { ...each, stage } : []));
  return [...aimed, ...draw(disorderRuns.snapshot, disorderCase), ...earlier.map(withSnapshots), ...plain];
}

/** A plot in which old messages arrive, with a restart of their receivers just before. Other plots have no such variant. */
function withRestarts([nodeCount, schedule, seeds = usualSeeds]: Plot): readonly Plot[] {
  const restarted = schedule.replaceAll(/repeat:(\w+)/g, "crash:$1,start:$1,$&");
  // After a race, the restart must also come in the contested term.
  return restarted === schedule ? [] : [[nodeCount, restarted, seeds > usualSeeds ? 3 * seeds : 1]];
}

/** A case of an earlier stage, with snapshots at its start and wherever a majority commits. */
function withSnapshots({ schedule, ...rest }: StageCase): StageCase {
  return { ...rest, stage: "snapshot", schedule: `snap,${schedule.replaceAll(/agree|swaps:\w/g, "$&,snap")}` };
}

/** A random schedule with the faults of a stage, which is not one of its own cases. */
export function drawnCase(stage: StageName, seed: number, givenCount?: number): StageCase {
  const random = createRandom(`${stage} ${seed}`);
  if (stage === "hostile" && seed % 3 === 0) return withDisorder(hostileCase(seed, random, givenCount));
  if (stage === "hostile") return hostileCase(seed, random, givenCount);
  if (stage === "snapshot" && seed % 2 === 0) return disorderCase(seed, random, givenCount);
  const nodeCount = givenCount ?? random.pick([3, 3, 4, 5]);
  const letters = lettersOf(nodeCount);
  const half = Math.floor(letters.length / 2);
  const some = (sign: string) =>
    shuffled(letters, random)
      .slice(0, sign === ">" ? half + 1 : sign === "<" ? Math.max(1, half) : 1)
      .join("");
  const drawn = Array.from({ length: phrasesPerRun[stage] ?? usualPhrases }, () => random.pick(phrases[stage]));
  return { stage, seed, nodeCount, schedule: drawn.join(",").replaceAll(/[?<>]/g, some) };
}
