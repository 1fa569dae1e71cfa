/** The original sources of the course, each with the question to read it with. */

import type { Reading } from "./course.ts";

/** A source of which several chapters read a part. */
function source(citation: string, link: string): (sections: string, question: string) => Reading {
  return (sections, question) => ({ citation, link, sections, question });
}

// Other years number their sections differently.
const notes = source(
  "Kleppmann, Distributed Systems, Cambridge lecture notes (2025/26)",
  "https://www.cl.cam.ac.uk/teaching/2526/ConcDisSys/dist-sys-notes.pdf",
);
const book = source(
  "Cachin, Guerraoui and Rodrigues, Introduction to Reliable and Secure Distributed Programming (book, 2011)",
  "https://doi.org/10.1007/978-3-642-15260-3",
);
const paxosLive = source(
  "Chandra, Griesemer and Redstone, Paxos Made Live (2007)",
  "https://research.google.com/archive/paxos_made_live.pdf",
);

function bendersky(path: string, sections: string, question: string): Reading {
  const citation = `Bendersky, Implementing Raft (${Number.parseInt(path, 10)})`;
  return { citation, link: `https://eli.thegreenplace.net/${path}/`, sections, question };
}

/** For each step, its main reading and then the companions. */
export const papers = {
  linearizability: [
    {
      citation: "Herlihy and Wing, Linearizability: A Correctness Condition for Concurrent Objects (1990)",
      link: "https://cs.brown.edu/~mph/HerlihyW90/p463-herlihy.pdf",
      sections: "sections 1 and 2",
      question: "When may two operations take effect in either order, and when is only one order acceptable?",
    },
  ],
  note: [
    {
      citation: "Waldo and others, A Note on Distributed Computing (1994)",
      link: "https://scholar.harvard.edu/files/waldo/files/waldo-94.pdf",
      sections: "section 4, above all 4.3 on partial failure",
      question: "Suppose that the network took no time. Why would a remote call still differ from a local one?",
    },
    notes("sections 1.1 to 1.3", "What do several computers offer that one cannot, and at what price?"),
    notes("sections 1.4, 2.1, 2.3 and 2.4", "Why can a shop solve its problem, while the two generals cannot?"),
    book("sections 2.4 to 2.6", "What must you assume about time before a timeout proves a crash?"),
  ],
  raft: [
    {
      citation: "Ongaro and Ousterhout, In Search of an Understandable Consensus Algorithm (2014)",
      link: "https://raft.github.io/raft.pdf",
      sections: "section 5, with Figure 2 beside it",
      question: "Which rules ensure that a new leader has every committed entry?",
    },
    bendersky(
      "2020/implementing-raft-part-0-introduction",
      "part 0",
      "Which failures does Raft survive, and which does it not?",
    ),
    notes("section 7", "Two nodes may both believe that they lead. Why does that do no harm?"),
  ],
  bendersky: [
    bendersky(
      "2020/implementing-raft-part-1-elections",
      "parts 1 to 3, which build Raft in Go",
      "What can change while a node waits for a reply? How does it notice?",
    ),
  ],
  "state-machines": [
    {
      citation: "Schneider, Implementing Fault-Tolerant Services Using the State Machine Approach (1990)",
      link: "https://www.cs.cornell.edu/fbs/publications/SMSurvey.pdf",
      sections: "sections 1 to 3",
      question: "The paper requires Agreement and Order of its replicas. Which parts of Raft provide each?",
    },
    bendersky(
      "2024/implementing-raft-part-4-keyvalue-database",
      "parts 4 and 5",
      "A client repeats an append. What keeps it from being applied twice?",
    ),
    notes("sections 5.1 and 5.3", "Which updates may replicas apply in different orders?"),
  ],
  paxos: [
    {
      citation: "Lamport, Paxos Made Simple (2001)",
      link: "https://lamport.azurewebsites.net/pubs/paxos-simple.pdf",
      sections: "sections 2 and 3",
      question: "When must a proposer give up its own value? Which rule of Raft serves the same purpose?",
    },
    paxosLive("sections 4 and 5", "Why must a replica that has lost its disk not vote at once?"),
    notes("section 6.1", "What can a participant do if the coordinator crashes after its vote?"),
    book("sections 5.3 and 6.6", "Consensus may decide any proposed value. Why is that not enough for a commit?"),
  ],
  zookeeper: [
    {
      citation: "Hunt and others, ZooKeeper: Wait-free coordination for Internet-scale systems (2010)",
      link: "https://www.usenix.org/legacy/event/atc10/tech/full_papers/Hunt.pdf",
      sections: "section 2, above all the guarantees in 2.3 and the examples in 2.4",
      question:
        "ZooKeeper has no operation that takes a lock. How do clients build one, and what frees it after a crash?",
    },
  ],
  chubby: [
    {
      citation: "Burrows, The Chubby lock service for loosely-coupled distributed systems (2006)",
      link: "https://research.google.com/archive/chubby-osdi06.pdf",
      sections: "sections 2.1, 2.2, 2.4 and 2.8",
      question:
        "Why did Google build a lock service, and not a library for Paxos? What is a sequencer called in lab 9?",
    },
  ],
  memcache: [
    {
      citation: "Nishtala and others, Scaling Memcache at Facebook (2013)",
      link: "https://www.usenix.org/system/files/conference/nsdi13/nsdi13-final170_update.pdf",
      sections: "section 2, and section 5 on consistency across regions",
      question: "These databases answer first and copy later. How can users miss their own writes, and what helps?",
    },
    {
      citation: "Redis documentation, WAIT",
      link: "https://redis.io/docs/latest/commands/wait/",
      sections: "“Consistency and WAIT”",
      question: "A replica has confirmed your write. How can a failover still lose it?",
    },
  ],
  kafka: [
    {
      citation: "Kafka documentation, Design",
      link: "https://kafka.apache.org/41/design/design/",
      sections: "“Message Delivery Semantics” and “Replication”",
      question: "Kafka waits for all in-sync replicas, and Raft for a majority. What does each choice cost?",
    },
  ],
  kraft: [
    {
      citation: "KIP-500, Replace ZooKeeper with a Self-Managed Metadata Quorum (2019)",
      link: "https://cwiki.apache.org/confluence/display/KAFKA/KIP-500%3A+Replace+ZooKeeper+with+a+Self-Managed+Metadata+Quorum",
      sections: "the proposal, above all “Metadata as an Event Log”",
      question: "ZooKeeper is consistent. How could Kafka brokers still disagree about their metadata?",
    },
    {
      citation: "KIP-595, A Raft Protocol for the Metadata Quorum (2020)",
      link: "https://cwiki.apache.org/confluence/display/KAFKA/KIP-595%3A+A+Raft+Protocol+for+the+Metadata+Quorum",
      sections: "“Key Concepts”, “State Machine”, and the requests Vote, BeginQuorumEpoch and Fetch",
      question: "Why does this Raft need BeginQuorumEpoch, while the paper's does not?",
    },
  ],
  clocks: [
    {
      citation: "Lamport, Time, Clocks, and the Ordering of Events in a Distributed System (1978)",
      link: "https://lamport.azurewebsites.net/pubs/time-clocks.pdf",
      sections: "“The Partial Ordering”, “Logical Clocks” and “Ordering the Events Totally”",
      question: "One event has a smaller timestamp than another. Does it follow that it happened before the other?",
    },
    notes("sections 3 and 4", "What does a vector clock show that Lamport's clock cannot?"),
    book("sections 3.2 to 3.4, and 3.9", "Which run does reliable broadcast allow, and uniform broadcast forbid?"),
  ],
  quorums: [
    notes("sections 5.2, 6.2 and 8", "Why are overlapping quorums not enough for linearizability?"),
    book("sections 3.10, 3.11, and 4.2 to 4.4", "Why must quorums be larger if nodes can lie?"),
  ],
  dissertation: [
    {
      citation: "Ongaro, Consensus: Bridging Theory and Practice (2014)",
      link: "https://web.stanford.edu/~ouster/cgi-bin/papers/OngaroPhD.pdf",
      sections: "chapters 3 to 6",
      question: "What would your own Raft need to change its members, to shorten its log, and to answer reads quickly?",
    },
    paxosLive("sections 6 and 7", "The algorithm was proven. What failed all the same, and which tests helped?"),
  ],
} as const;
