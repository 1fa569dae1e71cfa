/** The course. The first screen, `adrift lab` and the guide all show it. Titles and times of labs are in their `lab.yaml`. */

import type { CourseStep } from "./course.ts";
import { papers } from "./papers.ts";
import { terminalTasks } from "./terminal-tasks.ts";

type PlannedChapter = {
  readonly title: string;
  readonly question: string;
  readonly isBasic?: true;
  /** A number is a lab. */
  readonly steps: readonly (CourseStep | number)[];
  /** Offered at the end of the chapter. No step in any chapter's `steps` may rest on these. */
  readonly optional: readonly (CourseStep | number)[];
};

function story(id: string, title: string, minutes: number): CourseStep {
  return { id: `story ${id}`, kind: "watch", story: id, title, minutes, address: `#story/${id}/1` };
}

/** An exercise in the cluster view. `page/tab/exercises/goals/plans.ts` has its run and its goals. */
function inClusterView(name: string, title: string, minutes: number): CourseStep {
  return { id: `try ${name}`, kind: "try", title, minutes, address: `#try/${name}` };
}

/** The page of the labs shows all steps that are mainly text. */
function besideLabs(group: string, name: string | number): Pick<CourseStep, "id" | "address"> {
  return { id: `${group} ${name}`, address: `labs.html#${group}/${name}` };
}

/** A lab's question, and the run that answers it. */
function questionOf(lab: number, title: string): CourseStep {
  return { ...besideLabs("watch", lab), kind: "watch", title, minutes: 2 };
}

function inGuide(name: string, title: string, guide: string, minutes: number): CourseStep {
  return { ...besideLabs("read", name), kind: "read", title, minutes, guide };
}

function inTerminal(name: keyof typeof terminalTasks, title: string, minutes: number): CourseStep {
  return { ...besideLabs("terminal", name), kind: "try", title, minutes, ...terminalTasks[name] };
}

function paper(name: keyof typeof papers, title: string, minutes: number, form = "Paper"): CourseStep {
  const [main, ...companions] = papers[name];
  return { ...besideLabs("paper", name), kind: "read", title: `${form}: ${title}`, minutes, paper: main, companions };
}

/** The labs that a learner need not do in the order of the chapters. */
export const labOrder: Readonly<Record<number, Pick<CourseStep, "needs" | "canWait" | "returnsBefore">>> = {
  19: { canWait: true, returnsBefore: 20 },
  23: { needs: 19, canWait: true },
};

export const chapters: readonly PlannedChapter[] = [
  {
    title: "Crashes and lost messages",
    question: "What happens when a cable is cut?",
    isBasic: true,
    steps: [
      story("copies", "Why copies", 4),
      story("election", "An election", 5),
      inClusterView("lost-cable", "A leader loses its cable", 3),
      story("generals", "Two generals", 5),
      2,
      story("detector", "Slow or dead?", 3),
      inClusterView("timeout", "Choose a timeout", 3),
    ],
    optional: [paper("note", "A Note on Distributed Computing", 30)],
  },
  {
    title: "Concurrency",
    question: "What goes wrong when two things happen at once?",
    isBasic: true,
    steps: [
      story("one-row", "Two requests, one row", 5),
      inClusterView("overlap", "Clients whose operations overlap", 2),
      inClusterView("moments", "Find the moments", 10),
    ],
    optional: [
      questionOf(1, "Two threads lose an update"),
      1,
      inGuide("report", "Read the report", "experiments.md#read-the-report", 5),
      paper("linearizability", "Linearizability", 30),
    ],
  },
  {
    title: "Raft",
    question: "How do boards agree, although any of them may fail?",
    steps: [
      inClusterView("next-leader", "Cut cables, and predict the next leader", 3),
      story("split-vote", "A split vote", 3),
      3,
      story("write", "A write", 4),
      story("split", "Two against three", 6),
      inClusterView("rule", "Break a rule", 3),
      story("repair", "Repairing a log", 3),
      4,
      5,
      story("figure-8", "Figure 8", 6),
      6,
      story("pre-vote", "Pre-vote", 3),
      story("partial", "A partial partition", 2),
    ],
    optional: [
      inGuide("consensus", "Consensus in ten minutes", "ten-minutes.md", 10),
      paper("raft", "Raft", 60),
      inGuide("rules", "The paper's rules in Adrift's code", "experiments.md#read-the-rules-beside-figure-2", 15),
    ],
  },
  {
    title: "Your own Raft",
    question: "Does it hold for your code?",
    steps: [
      { ...inClusterView("votes", "An election, vote by vote", 3), kind: "watch" },
      19,
      inTerminal("own-raft", "Run your Raft as real processes", 5),
    ],
    optional: [
      paper("bendersky", "Implementing Raft", 60, "Articles"),
      inGuide("invariants", "What your Raft must never do", "../reference/invariants.md#in-your-own-raft", 5),
    ],
  },
  {
    title: "Replicated state machines",
    question: "How does one log keep many copies the same?",
    steps: [
      story("replace", "A board is replaced", 4),
      7,
      8,
      23,
      inTerminal("experiments", "Run three experiments", 10),
      inTerminal("own-experiment", "Write an experiment", 15),
    ],
    optional: [
      inGuide("divergence", "What a real system needs beyond the paper", "../divergence.md", 20),
      paper("state-machines", "The State Machine Approach", 60),
    ],
  },
  {
    title: "Paxos and two-phase commit",
    question: "How else can nodes agree, and what if all of them must?",
    steps: [
      story("paxos", "Paxos: one decision", 6),
      story("duel", "Two proposers, and FLP", 5),
      21,
      story("ballots", "Ballots beside terms", 3),
      inTerminal("multi-paxos", "Test a Multi-Paxos", 25),
      story("commit", "A transfer between two shards", 7),
      22,
    ],
    optional: [
      inGuide("paxos", "The rules of Paxos", "../reference/algorithms.md#paxos", 5),
      paper("paxos", "Paxos Made Simple", 45),
    ],
  },
  {
    title: "Coordination",
    question: "Is a lock enough?",
    steps: [
      story("lock", "A lock whose holder sleeps", 3),
      9,
      10,
      inClusterView("lock", "Cut off the holder of a lock", 5),
    ],
    optional: [
      inGuide("coordination", "Coordination", "coordination.md", 15),
      paper("chubby", "Chubby", 40),
      paper("zookeeper", "ZooKeeper", 45),
    ],
  },
  {
    title: "A replicated cache",
    question: "What does a fast answer cost?",
    steps: [
      story("cache", "Answer first or copy first", 3),
      11,
      inClusterView("cache", "Lose writes that the cache has confirmed", 5),
    ],
    optional: [inGuide("cache", "The cache", "cache.md", 15), paper("memcache", "Scaling Memcache at Facebook", 30)],
  },
  {
    title: "The event log and Raft that pulls",
    question: "Which records can be lost, and who fetches them?",
    steps: [
      story("acks", "The event log", 4),
      12,
      story("pull", "Push and pull", 3),
      13,
      inClusterView("partition", "Cut off the leader of a partition", 5),
    ],
    optional: [
      inGuide("event-log", "Using the event log", "event-log.md", 15),
      inGuide("pull", "Raft that pulls", "pull.md", 10),
      paper("kafka", "Kafka's design", 30, "Documentation"),
      paper("kraft", "Kafka moves to Raft", 20, "Proposals"),
    ],
  },
  {
    title: "Broadcasts and clocks",
    question: "How does a message reach all nodes, and in which order?",
    steps: [
      questionOf(14, "A broadcast that misses a node"),
      story("broadcast", "A message to all", 3),
      14,
      story("order", "An answer before its question", 5),
      15,
      inTerminal("own-node", "Test a node of your own", 20),
    ],
    optional: [
      inGuide("broadcasts", "Kinds of broadcast", "../reference/algorithms.md#broadcasts", 5),
      paper("clocks", "Time, Clocks, and the Ordering of Events", 40),
    ],
  },
  {
    title: "Quorums, merges and liars",
    question: "What works without a leader?",
    steps: [
      story("cap", "Wait, or answer: CAP", 5),
      inClusterView("quorums", "Choose the quorums", 5),
      16,
      17,
      story("liar", "A node that lies", 3),
      18,
    ],
    optional: [
      inGuide("algorithms", "Small distributed algorithms", "../reference/algorithms.md", 15),
      paper("quorums", "Quorums and eventual consistency", 60, "Lecture notes"),
    ],
  },
  {
    title: "Real servers",
    question: "Does it hold outside the simulator?",
    steps: [
      20,
      { ...inTerminal("real-time", "Run an experiment in real time", 10), kind: "watch" },
      inTerminal("cluster", "A cluster on your laptop", 15),
    ],
    optional: [
      inGuide("real-servers", "Real servers", "real-servers.md", 15),
      inGuide("architecture", "The architecture, and then the code", "../architecture.md", 20),
      paper("dissertation", "The dissertation on Raft", 180),
    ],
  },
];
