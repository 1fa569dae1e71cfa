import { expect, test } from "vitest";
import { counterNode, replicatedText, textNode, upDownCounter } from "../../device/algorithms/crdt/index.ts";
import type { Body, Program } from "../../device/node/index.ts";
import { hostOf } from "./node-host.ts";
import { NodeWorld } from "./nodes.ts";

const ids = ["n1", "n2"];

function worldOf(program: Program) {
  const world = new NodeWorld({ ids, seed: 1, start: hostOf(program) });
  const send = (dest: string, body: Body) => {
    world.carry({ src: "c1", dest, body });
    world.runUntil(world.nowUs + 1_000);
  };
  const values = () =>
    ids.map((id) => world.peek(id, { type: "read" })).map((view) => view?.["text"] ?? view?.["value"]);
  return { world, send, values };
}

test("two people type while the cable between their boards is cut, and the texts merge after the heal", () => {
  const { world, send, values } = worldOf(textNode(replicatedText));
  send("n1", { type: "insert", at: 0, letter: "The cable is cut." });
  world.runUntil(1_000_000);
  world.cut("n1-n2");
  send("n1", { type: "insert", at: 17, letter: " Still here." });
  send("n2", { type: "insert", at: 10, letter: "from n1 " });
  world.runUntil(5_000_000);
  expect(values()).toEqual(["The cable is cut. Still here.", "The cable from n1 is cut."]);
  world.heal("n1-n2");
  world.runUntil(6_000_000);
  expect(values()).toEqual(Array(2).fill("The cable from n1 is cut. Still here."));
});

test("a counter keeps what it has acknowledged when its node restarts before it could send it to the others", () => {
  const { world, send, values } = worldOf(counterNode(upDownCounter));
  send("n1", { type: "add", delta: 5 });
  world.crash("n1");
  world.start("n1");
  send("n2", { type: "add", delta: -2 });
  world.runUntil(1_000_000);
  expect(values()).toEqual([3, 3]);
});
