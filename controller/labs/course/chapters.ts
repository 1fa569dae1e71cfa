/** The course. The first screen, `adrift lab` and the guide all show it. Titles and times of labs are in their `lab.yaml`. */

import type { CourseStep } from "./course.ts";

type PlannedChapter = {
  readonly title: string;
  readonly question: string;
  /** A number is a lab. */
  readonly steps: readonly (CourseStep | number)[];
};

function story(id: string, title: string, minutes: number): CourseStep {
  return { kind: "watch", story: id, title, minutes, address: `#story/${id}/1` };
}

function onPage(kind: "watch" | "try", title: string, address: string, minutes: number): CourseStep {
  return { kind, title, minutes, address };
}

function inGuide(kind: "try" | "read", title: string, guide: string, minutes: number): CourseStep {
  return { kind, title, minutes, guide };
}

function paper(title: string, minutes: number): CourseStep {
  return { kind: "read", title, minutes };
}

export const chapters: readonly PlannedChapter[] = [
  {
    title: "Concurrency",
    question: "What goes wrong when two things happen at once?",
    steps: [
      onPage("watch", "Two threads lose an update", "labs.html#1", 2),
      1,
      onPage("try", "Zoom in on clients whose operations overlap", "#three-boards/free?seed=6&at=2&for=0.5", 5),
      inGuide("read", "Read the report", "experiments.md#read-the-report", 5),
      paper(
        "Herlihy and Wing, Linearizability: A Correctness Condition for Concurrent Objects (1990), sections 1 and 2",
        30,
      ),
    ],
  },
  {
    title: "Crashes and lost messages",
    question: "What does a missing answer mean?",
    steps: [
      story("copies", "Why copies", 3),
      2,
      inGuide("try", "Watch a leader lose its cable", "experiments.md#watch-a-leader-lose-its-cable", 5),
      inGuide("read", "Consensus in ten minutes", "ten-minutes.md", 10),
      paper("Waldo and others, A Note on Distributed Computing (1994)", 30),
    ],
  },
  {
    title: "Raft",
    question: "How do boards agree, although any of them may fail?",
    steps: [
      story("election", "An election", 4),
      story("split-vote", "A split vote", 2),
      onPage("try", "Cut cables, and predict the next leader", "#play", 10),
      3,
      story("write", "A write", 3),
      story("split", "Two against three", 4),
      4,
      5,
      story("figure-8", "Figure 8", 4),
      6,
      story("pre-vote", "Pre-vote", 3),
      inGuide("try", "Break a rule", "experiments.md#break-a-rule", 15),
      inGuide("read", "The rules beside Figure 2", "experiments.md#read-the-rules-beside-figure-2", 15),
      paper("Ongaro and Ousterhout, In Search of an Understandable Consensus Algorithm (2014), section 5", 60),
    ],
  },
  {
    title: "Replicated state machines",
    question: "How does one log keep many copies the same?",
    steps: [
      story("replace", "A board is replaced", 4),
      7,
      8,
      inGuide("try", "Run three experiments", "experiments.md#run-three-experiments", 10),
      inGuide("try", "Write an experiment", "experiments.md#write-an-experiment", 15),
      inGuide("read", "What a real system needs beyond the paper", "../divergence.md", 20),
      paper("Schneider, Implementing Fault-Tolerant Services Using the State Machine Approach (1990)", 60),
    ],
  },
  {
    title: "Coordination",
    question: "Is a lock enough?",
    steps: [
      story("lock", "A lock whose holder sleeps", 3),
      9,
      10,
      onPage("try", "Cut off the holder of a lock", "#five-boards/lock-holder-cut?seed=1&at=4", 5),
      inGuide("read", "Coordination", "coordination.md", 15),
      paper("Hunt and others, ZooKeeper: Wait-free coordination for Internet-scale systems (2010)", 45),
    ],
  },
  {
    title: "A replicated cache",
    question: "What does a fast answer cost?",
    steps: [
      story("cache", "Answer first or copy first", 3),
      11,
      onPage("try", "Lose writes that the cache has confirmed", "#five-boards/cache-best-effort?seed=1&at=4", 5),
      inGuide("read", "The cache", "cache.md", 15),
      paper("Nishtala and others, Scaling Memcache at Facebook (2013), section 3", 30),
    ],
  },
  {
    title: "The event log and Raft that pulls",
    question: "Which records can be lost, and who fetches them?",
    steps: [
      story("acks", "The event log", 3),
      12,
      story("pull", "Push and pull", 3),
      13,
      onPage("try", "Cut off the leader of a partition", "#five-boards/log-acks-one?seed=1&at=4", 5),
      inGuide("read", "The event log", "event-log.md", 15),
      inGuide("read", "Raft that pulls", "pull.md", 10),
      paper("Kreps and others, Kafka: a Distributed Messaging System for Log Processing (2011)", 30),
    ],
  },
  {
    title: "Broadcasts, clocks and liars",
    question: "What works without a leader?",
    steps: [
      onPage("watch", "A broadcast that misses a node", "labs.html#14", 2),
      ...[14, 15, 16, 17, 18],
      inGuide("try", "Test a node of your own", "own-node.md", 20),
      inGuide("read", "Small distributed algorithms", "../reference/algorithms.md", 15),
      paper("Lamport, Time, Clocks, and the Ordering of Events in a Distributed System (1978)", 40),
    ],
  },
  {
    title: "Your own Raft, and real servers",
    question: "Does it hold for your code, and outside the simulator?",
    steps: [
      onPage("watch", "An election, vote by vote", "#election", 3),
      19,
      20,
      inGuide("try", "Run an experiment in real time", "experiments.md#run-it-in-real-time", 10),
      inGuide("try", "A cluster on your laptop", "local.md", 15),
      inGuide("read", "Real servers", "real-servers.md", 15),
      inGuide("read", "The architecture, and then the code", "../architecture.md", 20),
      paper("Ongaro, Consensus: Bridging Theory and Practice (2014), chapters 3 to 6", 180),
    ],
  },
];
