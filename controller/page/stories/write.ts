/** The story “A write”: from the client's request to its answer. */

import { are, areLogsSettled, boardsWithX, committers, entriesOf, holders, indexOf } from "./log-facts.ts";
import type { Story } from "./story.ts";

const [first, second] = ["x = 1", "x = 2"];

export const write: Story = {
  runs: {
    only: {
      bench: "five-boards",
      experiment: "quiet",
      paper: true,
      seed: 1,
      untilUs: 6_000_000,
      acts: [
        { atUs: 100_000, name: "timeOut", target: "pi-1" },
        { atUs: 1_000_000, name: "writeAt", target: "pi-1.x=1" },
        { atUs: 1_000_000, name: "delay", target: "pi-1.pi-4.append" },
        { atUs: 1_000_000, name: "delay", target: "pi-1.pi-5.append" },
        { atUs: 2_000_000, name: "off", target: "pi-5" },
        { atUs: 2_500_000, name: "writeAt", target: "pi-1.x=2" },
        { atUs: 3_000_000, name: "start", target: "pi-5" },
      ],
    },
  },
  steps: [
    {
      title: "The log",
      at: (run) => run.nextAct("writeAt").atUs - 1,
      text: "Each board keeps a log: a numbered list of entries, one for each change. Entry 1 changes nothing: pi-1 added it when it became the leader.",
      claims: (now) => ({
        "pi-1 leads": now.leader === "pi-1",
        "all boards have one entry": areLogsSettled(now) && entriesOf(now, "pi-1").length === 1,
      }),
      show: ["cluster", "log", "values", "client"],
    },
    {
      title: "The leader adds an entry",
      act: { prompt: "Every write goes to the leader. Ask pi-1 to set x to 1.", button: "Write x = 1" },
      at: (run) => run.when((now) => holders(now, first).length > 0),
      text: (now) =>
        `pi-1 adds your write to its log, as entry ${indexOf(now, first)}. The dashed edge means “not final”: with only one copy, pi-1 neither changes x nor answers you.`,
      claims: (now) => ({
        "only pi-1 has the entry": are(holders(now, first), "pi-1"),
        "x is unchanged": boardsWithX(now, 1).length === 0,
        "the client waits": now.waiting.length === 1,
      }),
      show: ["cluster", "log", "values", "client", "copies"],
      focus: ["pi-1"],
    },
    {
      title: "Copies",
      at: (run) => run.when((now) => holders(now, first).length === 3),
      text: "pi-1 sends each follower a copy, in a message called append. pi-2 and pi-3 have theirs; the other two are delayed. pi-1 counts a copy only once it is acknowledged.",
      claims: (now) => ({
        "pi-1, pi-2 and pi-3 have the entry": are(holders(now, first), "pi-1", "pi-2", "pi-3"),
        "four copies were sent":
          now.messages({ kind: "append", isReply: false, number: indexOf(now, first) }).length === 4,
        "it is not committed": committers(now, first).length === 0,
      }),
    },
    {
      title: "Enough copies?",
      predict: {
        question: "pi-2 and pi-3 now store their copies on disk, and acknowledge them. Is that enough?",
        choices: [
          { text: "No, pi-1 waits for all five boards", happens: (now) => holders(now, first).length === 5 },
          { text: "Yes, three of five are enough", happens: (now) => holders(now, first).length === 3 },
        ],
      },
      at: (run) => run.when((now) => committers(now, first).length > 0),
      text: "pi-1 counts 3 of 5 copies, a majority. So it commits the entry, which is now final and turns solid. Then it applies the entry: it sets its x to 1.",
      claims: (now) => ({ "only pi-1 has applied it": are(boardsWithX(now, 1), "pi-1") }),
      focus: (now) => holders(now, first),
    },
    {
      title: "The answer",
      at: (run) => run.nextAnswer({ op: "write" }).toUs,
      text: "Only now does pi-1 answer you: “Done.” The followers do not know yet that the entry is committed.",
      claims: (now) => ({
        "only pi-1 regards it as committed": are(committers(now, first), "pi-1"),
        "the write succeeded": now.lastAnswer().outcome === "ok",
      }),
      focus: ["pi-1"],
    },
    {
      title: "And the followers?",
      predict: {
        question: "pi-2 and pi-3 have the entry, but have not applied it. What are they waiting for?",
        choices: [
          { text: "For pi-4 and pi-5 to get their copies", happens: (now) => holders(now, first).length === 5 },
          { text: "For the leader's next message", happens: (now) => holders(now, first).length < 5 },
        ],
      },
      at: (run) => run.when((now) => are(boardsWithX(now, 1), "pi-1", "pi-2", "pi-3")),
      text: "Only the leader counts the copies. Its next heartbeat says that the entry is committed, and then pi-2 and pi-3 apply it too.",
      claims: (now) => ({
        "a heartbeat brought the news": ["pi-2", "pi-3"].every(
          (to) => now.messages({ kind: "heartbeat", to }, now.lastAnswer().fromUs).length === 1,
        ),
      }),
      focus: ["pi-1", "pi-2", "pi-3"],
    },
    {
      title: "The slow boards",
      at: (run) => run.nextAct("off").atUs - 1,
      messages: ["append"],
      hidesReplies: true,
      text: "At last pi-4 and pi-5 get the entry, and apply it. You had your answer long before: a write does not wait for the slowest boards.",
      claims: (now) => ({ "all logs are the same": areLogsSettled(now) }),
      focus: ["pi-4", "pi-5"],
    },
    {
      title: "A follower fails",
      act: { prompt: "Slow boards did no harm. Now try a dead one.", button: "Switch pi-5 off" },
      at: (run) => run.nextAct("off").atUs + 1,
      text: "pi-5 is off, and receives nothing. Its log is safe on its disk.",
      claims: (now) => ({ "pi-5 is off": are(now.boardsThatAre("down"), "pi-5") }),
    },
    {
      title: "A write without pi-5",
      predict: {
        question: "Next you write x = 2, while pi-5 is off. What will happen?",
        choices: [
          { text: "The write waits until pi-5 is back", happens: (now) => now.waiting.length > 0 },
          {
            text: "The write succeeds",
            happens: (now) => now.lastAnswer({ op: "write", value: "2" }).outcome === "ok",
          },
        ],
      },
      act: { prompt: "Try it.", button: "Write x = 2" },
      at: (run) => run.when((now) => boardsWithX(now, 2).length === 4),
      text: "The same steps: entry, copies, commit, answer. Four boards run, and three are enough.",
      claims: (now) => ({ "pi-5 lacks the entry": !holders(now, second).includes("pi-5") }),
    },
    {
      title: "pi-5 returns",
      act: { prompt: "pi-5 has missed an entry. Bring it back.", button: "Switch pi-5 on" },
      at: (run) => run.when((now) => boardsWithX(now, 2).length === 5) + 5_000,
      text: "The leader sends pi-5 what it has missed. All boards apply the same entries in the same order, so all end with the same x.",
      claims: (now) => ({ "all logs are the same": areLogsSettled(now), "pi-1 leads": now.leader === "pi-1" }),
    },
    {
      title: "Consensus",
      text: "The boards agreed on each entry, although some were slow or off. Such an agreement is called consensus. Keeping copies equal by applying one agreed log is called state machine replication.",
    },
  ],
};
