/** What a right answer is when operations overlap. */

import { readReplicas } from "../../../../device/algorithms/register/read-replicas.ts";
import { singleCopy } from "../../../../device/algorithms/register/single-copy.ts";
import { type NodeStep, step } from "./node-story.ts";
import { Shop, withBars } from "./shop.ts";

export function oneRow(): Iterable<NodeStep> {
  return [inTurn(), overlapping(), withReplica()].flatMap(withBars);
}

function* inTurn(): Iterable<NodeStep> {
  const shop = new Shop(singleCopy);
  yield step(shop, {
    title: "A web shop",
    text: "A web shop sells a teapot. One row of its database holds the stock: 0, sold out. Two web servers, A and B, use that row to handle their visitors' requests.",
    focus: ["database"],
  });
  shop.write("A", 5);
  shop.settle();
  yield step(shop, {
    title: "A write takes time",
    act: { prompt: "Five teapots have arrived. Click A to store the new stock.", button: "Write 5", target: "A" },
    text: "A sends “write 5”, and waits for the answer “ok”. The bar below shows that wait. Its dot is the one moment at which the write takes effect: the stock becomes 5.",
    claims: { "A has its answer": shop.answerTo("A")?.type === "write_ok" },
  });
  shop.read("B");
  yield step(shop, {
    title: "A read",
    text: "Then a customer opens the teapot's page, and B reads 5. A read has its moment too: it gets what the row holds at its dot. Reads and writes are called operations.",
    claims: { "B reads 5": shop.hasRead("B", 5) },
  });
}

function* overlapping(): Iterable<NodeStep> {
  const shop = new Shop(singleCopy);
  shop.write("A", 5);
  shop.hold({ from: "A" });
  yield step(shop, {
    title: "A slow request",
    text: "Once more, from a stock of 0. This time the network is slow. A has sent “write 5”, and its bar has begun, but the request is still on its way.",
  });
  shop.read("B");
  yield step(shop, {
    title: "Two at once",
    predict: {
      question: "Now B reads, and its request overtakes A's. Which stock will B get?",
      choices: [
        ["5, because A began first", shop.hasRead("B", 5)],
        ["0", shop.hasRead("B", 0)],
      ],
    },
    text: "B reads 0, although A began first. That is no bug: A has no “ok” yet, so its write need not be visible. The two operations overlap.",
  });
  shop.deliver({ from: "A" });
  shop.read("B");
  shop.settle();
  yield step(shop, {
    title: "The dots decide",
    text: "The write arrives, and B reads again and gets 5. Only then does A get its “ok”. A read that overlaps a write may get the old value or the new one: the order of the dots decides.",
    claims: { "B reads 5": shop.hasRead("B", 5) },
  });
  yield step(shop, {
    title: "Linearizable",
    text: "A and B never see the dots, only their bars and answers: the history. If you can put one dot on each bar so that all answers are right, as here, the history is linearizable.",
    claims: { "the checker accepts": shop.isLinearizable },
  });
}

function* withReplica(): Iterable<NodeStep> {
  const shop = new Shop(readReplicas, ["database", "replica"]);
  shop.write("A", 5);
  shop.deliver({ from: "A" });
  shop.deliver({ to: "A" });
  shop.hold({ to: "replica" });
  yield step(shop, {
    title: "A second computer",
    text: "The shop grows, and adds a replica: a second computer that answers reads from a copy of the row. Again A writes 5, and gets its “ok”. The new copy is still on its way.",
    claims: { "A has its answer": shop.answerTo("A")?.type === "write_ok" },
    focus: ["replica"],
  });
  shop.read("B", "replica");
  yield step(shop, {
    title: "A read at the replica",
    text: "Only now does B begin to read. It asks the replica, and gets 0. The customer sees “sold out”.",
    claims: { "B reads 0": shop.hasRead("B", 0) },
    focus: ["B"],
  });
  yield step(shop, {
    title: "Where is the dot?",
    predict: {
      question: "Imagine one dot anywhere on A's bar, and one anywhere on B's. Can such dots explain that B reads 0?",
      choices: [
        ["Some dots explain it", shop.isLinearizable],
        ["No dots explain it", !shop.isLinearizable],
      ],
    },
    text: "All of B's bar comes after A's, so any dots give B a 5. This history is not linearizable: the two computers did not behave like one.",
  });
  shop.settle();
  yield step(shop, {
    title: "The checker",
    text: "The copy arrives too late. To judge whether many computers behave like one, Adrift asks: is the history linearizable? A program, the checker, searches for the dots.",
    claims: { "the checker still rejects": !shop.isLinearizable },
  });
  yield step(shop, {
    title: "Serializable",
    text: "You may know “serializable” from SQL transactions. It only asks that some order explains all answers, as “B, then A” does here. Linearizable also asks that the order fits the bars, and A ended before B began.",
  });
}
