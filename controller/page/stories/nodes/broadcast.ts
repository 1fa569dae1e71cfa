/** Why sending to all is not enough, and what forwarding leaves open. */

import { bestEffort } from "../../../../device/algorithms/broadcast/best-effort.ts";
import { reliable } from "../../../../device/algorithms/broadcast/reliable.ts";
import { Chat } from "./chat.ts";
import { type NodeStep, step } from "./node-story.ts";

export function* broadcast(): Iterable<NodeStep> {
  yield* sendingToAll();
  yield* forwarding();
}

function* sendingToAll(): Iterable<NodeStep> {
  const chat = new Chat(bestEffort);
  chat.write("n1", "Hi!");
  chat.deliver();
  yield step(chat, {
    title: "A chat",
    text: "Three nodes run a chat, without a leader. n1 sends “Hi!” to all: a broadcast. Each node delivers it, which here means that it shows it to its users.",
    claims: { "all deliver": ["n1", "n2", "n3"].every((node) => chat.shownAt(node) === "Hi!") },
  });
  chat.write("n1", "Lunch?");
  chat.deliver({ to: "n2" });
  yield step(chat, {
    title: "One at a time",
    text: "The next message is “Lunch?”. Sending to all is a loop, with one message for each node. So far, n1 has sent it to n2.",
    focus: ["n2"],
  });
  chat.crash("n1");
  yield step(chat, {
    title: "The sender crashes",
    act: { prompt: "Switch n1 off in the middle of its loop.", button: "Switch n1 off", target: "n1" },
    text: "n2 shows “Lunch?”, and n3 never will. Neither can see that anything is missing. Such a broadcast is called best-effort.",
    claims: {
      "only n2 has it": chat.shownAt("n2") === "Hi! Lunch?" && chat.shownAt("n3") === "Hi!",
      "no copy is on its way": chat.count() === 0,
    },
    focus: ["n3"],
  });
}

function* forwarding(): Iterable<NodeStep> {
  const chat = new Chat(reliable);
  chat.write("n1", "Lunch?");
  chat.deliver({ to: "n2" });
  yield step(chat, {
    title: "A new rule",
    text: "Once more, with a new rule: a node passes each new message on to all. “Lunch?” reaches n2.",
    focus: ["n2"],
  });
  chat.crash("n1");
  yield step(chat, {
    title: "The same crash",
    text: "n1 crashes at the same point of its loop.",
  });
  chat.deliver({ from: "n2" });
  yield step(chat, {
    title: "Pass it on",
    text: "n3 gets “Lunch?” from n2. If one surviving node delivers a message, all survivors do: this is reliable broadcast.",
    claims: { "n3 delivers": chat.shownAt("n3") === "Lunch?" },
    focus: ["n3"],
  });
  chat.deliver({ from: "n3" });
  yield step(chat, {
    title: "A duplicate",
    text: "n3 passes it on too. n2 recognizes the duplicate and ignores it, so the forwarding ends.",
    claims: { "n2 ignores it": chat.shownAt("n2") === "Lunch?" && chat.count() === 0 },
    focus: ["n2"],
  });

  const early = new Chat(reliable);
  early.write("n1", "Lunch?");
  early.takeClip();
  early.crash("n1");
  early.settle();
  const count = ["n2", "n3"].filter((node) => early.shownAt(node) !== "").length;
  yield step(early, {
    title: "An earlier crash",
    predict: {
      question:
        "Once more. n1 shows “Lunch?”, and crashes before any copy has left it. Which of the others will deliver it?",
      choices: [
        ["Both", count === 2],
        ["One", count === 1],
        ["Neither", count === 0],
      ],
    },
    text: "The survivors agree, so the guarantee holds. But the users of n1 saw a message that the others never get. In lab 14 you build these broadcasts, and close this gap too.",
    focus: ["n1"],
  });
}
