/**
 * The rules of Raft that "break a rule" offers first. Each has a run of three boards and one client that ends in a wrong
 * answer without the rule. A test compares the texts with both runs.
 */

import type { Act, ActName } from "../../../experiment/acts.ts";
import type { View } from "../ui-state.ts";

/** A rule, and the smallest run that needs it. */
export type RaftRule = {
  /** The mutant that breaks it. */
  readonly mutant: string;
  /** The rule as one plain sentence. */
  readonly text: string;
  /** What happens in the run, whether the rule is broken or not. */
  readonly setting: string;
  /** The moment at which the picture first shows that the rule is broken, and what it shows then. */
  readonly breach: { readonly atUs: number; readonly view: View; readonly text: string };
  /** How the run ends in each case. */
  readonly broken: string;
  readonly intact: string;
  /** No two rules have the same acts: they identify the intact run. The last one is a read. */
  readonly acts: readonly Act[];
  /** The indexes that the view of logs marks: those that `breach` names, or else that of x = 2. */
  readonly entries: readonly number[];
  /** Default: `quiet`, and 1. */
  readonly experiment?: string;
  readonly seed?: number;
};

function at(ms: number, name: ActName, target = ""): Act {
  return { atUs: Math.round(ms * 1_000), name, target };
}

/** pi-1 is elected, and all boards get x = 1. */
const opening = [at(100, "timeOut", "pi-1"), at(400, "write", "x=1")];

export const raftRules: readonly RaftRule[] = [
  {
    mutant: "takes-half-for-a-majority",
    text: "Every decision needs more than half of the boards.",
    setting: "x is 1. The leader pi-1 is cut off, and pi-2 takes over. You write x = 2 at pi-1, and read x at pi-2.",
    breach: { atUs: 1_202_000, view: "logs", text: "pi-1 commits entry 3, x = 2, with one copy of three: its own." },
    broken: "pi-1 counts itself as a majority and confirms x = 2. Then pi-2 answers 1.",
    intact: "pi-1 cannot confirm x = 2 alone, so 1 is a correct answer.",
    entries: [3],
    acts: [
      ...opening,
      at(700, "cut", "pi-1"),
      at(850, "timeOut", "pi-2"),
      at(1_200, "writeAt", "pi-1.x=2"),
      at(1_600, "readAt", "pi-2.x"),
    ],
  },
  {
    mutant: "votes-twice-in-a-term",
    text: "A board votes only once in each term.",
    setting:
      "We drop the messages between pi-1 and pi-3, and both ask pi-2 for its vote. You write x = 1 at pi-1, which then loses power, and x = 2 at pi-3.",
    breach: { atUs: 102_500, view: "bench", text: "pi-2 has voted for pi-1, and now votes for pi-3 too." },
    broken: "Both lead in term 1, and each confirms its write as entry 2. pi-2 keeps the first, and answers 1.",
    intact: "Only pi-1 is elected. pi-3 refuses x = 2, so 1 is a correct answer.",
    entries: [2],
    acts: [
      at(99, "drop", "pi-1.pi-3"),
      at(99, "drop", "pi-3.pi-1"),
      at(99, "drop", "pi-1.pi-3.append"),
      at(99, "drop", "pi-3.pi-1.append"),
      at(100, "timeOut", "pi-1"),
      at(100.3, "timeOut", "pi-3"),
      at(130, "split", "pi-3"),
      at(400, "writeAt", "pi-1.x=1"),
      at(700, "healAll"),
      at(700, "off", "pi-1"),
      at(1_000, "writeAt", "pi-3.x=2"),
      at(1_600, "readAt", "pi-2.x"),
    ],
  },
  {
    mutant: "votes-without-looking-at-the-log",
    text: "A board votes only for a log that is at least as new as its own.",
    setting:
      "x is 1. pi-3 is off while you write x = 2. Then the leader loses power, and pi-3 returns and asks for votes.",
    breach: { atUs: 1_101_400, view: "logs", text: "pi-2 votes for pi-3, which lacks entry 3, x = 2." },
    broken: "pi-2 votes for pi-3, which lacks x = 2. pi-3 leads, and answers 1.",
    intact: "pi-2 refuses its vote, and is elected itself. It answers 2.",
    entries: [3],
    acts: [
      ...opening,
      at(600, "off", "pi-3"),
      at(800, "write", "x=2"),
      at(1_000, "off", "pi-1"),
      at(1_000, "start", "pi-3"),
      at(1_100, "timeOut", "pi-3"),
      at(2_300, "read", "x"),
    ],
  },
  {
    mutant: "answers-before-commit",
    text: "A leader confirms a write only when a majority has it.",
    setting: "x is 1. The leader pi-1 is cut off just before you write x = 2. pi-2 takes over, and you read x there.",
    breach: { atUs: 750_500, view: "logs", text: "pi-1 applies entry 3, x = 2, although no other board has it." },
    broken: "pi-1 confirms x = 2, which no other board has. Then pi-2 answers 1.",
    intact: "pi-1 waits for a second copy and never confirms x = 2, so 1 is a correct answer.",
    entries: [3],
    acts: [
      ...opening,
      at(700, "cut", "pi-1"),
      at(750, "writeAt", "pi-1.x=2"),
      at(850, "timeOut", "pi-2"),
      at(1_400, "readAt", "pi-2.x"),
    ],
  },
  {
    mutant: "acknowledges-before-durable",
    text: "A board saves an entry on its disk before it acknowledges it.",
    setting:
      "x is 1, pi-3 is off, and pi-2 has a slow disk. Just after you write x = 2, the power fails. Only pi-2 and pi-3 return.",
    breach: {
      atUs: 800_700,
      view: "logs",
      text: "pi-2 acknowledges entry 3, x = 2, while its disk is still saving it.",
    },
    broken: "pi-2 acknowledges x = 2 at once, so pi-1 confirms it. The power cut erases it, and pi-2 answers 1.",
    intact: "pi-2 is still saving when the power fails. x = 2 is never confirmed, so 1 is a correct answer.",
    // With other seeds, the unsaved entry may survive the power cut.
    seed: 4,
    entries: [3],
    acts: [
      ...opening,
      at(600, "off", "pi-3"),
      at(600, "slow", "pi-2"),
      at(800, "writeAt", "pi-1.x=2"),
      at(810, "off", "pi-1"),
      at(810, "off", "pi-2"),
      at(1_000, "repair", "pi-2"),
      at(1_000, "start", "pi-2"),
      at(1_000, "start", "pi-3"),
      at(1_100, "timeOut", "pi-2"),
      at(1_400, "readAt", "pi-2.x"),
    ],
  },
  {
    mutant: "skips-the-consistency-check",
    text: "A follower adds an entry only if the one before it matches the leader's.",
    setting:
      "x is 1. Only pi-1, which is cut off, gets x = 2. It returns after two elections, and you read x at pi-1 and at pi-3.",
    breach: {
      atUs: 1_303_000,
      view: "logs",
      text: "pi-1 appends after entry 3, although the leader has another entry 3.",
    },
    broken: "pi-1 keeps x = 2 where the others have another entry. It answers 2, and then pi-3 answers 1.",
    intact: "pi-1 finds the mismatch, and replaces x = 2 with the leader's entry. Both answer 1.",
    entries: [3],
    acts: [
      ...opening,
      at(700, "split", "pi-1"),
      at(750, "writeAt", "pi-1.x=2"),
      at(850, "timeOut", "pi-2"),
      at(1_100, "timeOut", "pi-3"),
      at(1_300, "healAll"),
      at(1_500, "readAt", "pi-1.x"),
      at(1_750, "readAt", "pi-3.x"),
    ],
  },
  {
    mutant: "commits-an-old-term-by-counting",
    text: "A leader counts copies only of entries from its own term.",
    setting:
      "x is 1. pi-1 gets x = 2 in term 1, but copies it to pi-2 only in term 3. Then pi-3 is elected and overwrites it, as in the paper's Figure 8.",
    breach: {
      atUs: 983_600,
      view: "logs",
      text: "pi-1 leads in term 3, and commits entry 3, from term 1, by counting its copies.",
    },
    broken: "pi-1 counts two copies and applies x = 2. It answers 2, and then pi-3 answers 1.",
    intact: "x = 2 is never committed, so no board applies it. Both answer 1.",
    experiment: "one-entry-at-a-time",
    entries: [3],
    acts: [
      ...opening,
      at(700, "split", "pi-1"),
      at(720, "writeAt", "pi-1.x=2"),
      // pi-3 wins term 2, and its first entry reaches no other board.
      at(800, "drop", "pi-3.pi-2.append"),
      at(800, "timeOut", "pi-3"),
      at(830, "healAll"),
      at(830, "off", "pi-3"),
      // pi-1 wins term 3. pi-2 gets x = 2, but not the entry of that term.
      at(980, "timeOut", "pi-1"),
      at(980, "drop", "pi-1.pi-2.3"),
      at(1_010, "split", "pi-1"),
      // pi-3 loses in term 3, in which pi-2 has voted, and wins term 4.
      at(1_020, "start", "pi-3"),
      at(1_080, "timeOut", "pi-3"),
      at(1_130, "timeOut", "pi-3"),
      at(1_400, "healAll"),
      at(1_600, "readAt", "pi-1.x"),
      at(1_850, "readAt", "pi-3.x"),
    ],
  },
  {
    mutant: "reads-at-an-old-leader-without-asking",
    text: "Before a leader answers a read, it checks that it still leads.",
    setting: "x is 1. The leader pi-1 is cut off, and pi-2 takes over. You write x = 2 at pi-2, and read x at pi-1.",
    breach: {
      atUs: 1_600_060,
      view: "logs",
      text: "pi-1 answers your read without asking whether it still leads, and lacks entry 4, x = 2.",
    },
    broken: "pi-1 still believes that it leads, and answers 1.",
    intact: "pi-1 cannot reach a majority, so it gives no answer instead of a wrong one.",
    entries: [4],
    acts: [
      ...opening,
      at(700, "cut", "pi-1"),
      at(850, "timeOut", "pi-2"),
      at(1_200, "writeAt", "pi-2.x=2"),
      at(1_600, "readAt", "pi-1.x"),
    ],
  },
  {
    mutant: "applies-a-retry-twice",
    text: "A request that a client repeats takes effect only once.",
    setting:
      "The leader copies x = 1, but loses power before it answers. You read 1, and write x = 2. Then your client repeats the unanswered write.",
    breach: {
      atUs: 749_550,
      view: "logs",
      text: "pi-2 applies entry 5, x = 1, although it only repeats the request of entry 2.",
    },
    broken: "pi-2 writes x = 1 a second time, over x = 2, and answers 1.",
    intact: "pi-2 recognises the repeated request and only confirms it. It answers 2.",
    entries: [2, 5],
    acts: [
      at(100, "timeOut", "pi-1"),
      at(400, "drop", "pi-2.pi-1"),
      at(400, "drop", "pi-3.pi-1"),
      at(400, "write", "x=1"),
      at(410, "off", "pi-1"),
      at(500, "timeOut", "pi-2"),
      at(600, "readAt", "pi-2.x"),
      at(700, "writeAt", "pi-2.x=2"),
      at(1_000, "readAt", "pi-2.x"),
    ],
  },
];
