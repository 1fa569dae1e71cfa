import { describe, expect, test } from "vitest";
import type { Json } from "../../../device/json.ts";
import { type BroadcastPromise, checkDeliveries, type NodeDeliveries, type SentMessage } from "./orders.ts";

function row(node: string, ...messages: Json[]): NodeDeliveries {
  return { node, survives: true, messages };
}

function dead(node: string, ...messages: Json[]): NodeDeliveries {
  return { node, survives: false, messages };
}

function sent(node: string, message: Json, ...after: Json[]): SentMessage {
  return { node, message, after };
}

const sentByOne = [sent("n1", 1), sent("n1", 2, 1)];

describe("a promise", () => {
  test.each<[BroadcastPromise, NodeDeliveries[], string | null]>([
    ["link", [row("n1", 1, 2), row("n2", 2, 1)], null],
    ["link", [row("n1", 1, 2), row("n2", 2)], "n1 was asked to send 1 and survived, but n2 never delivered it."],
    ["best-effort", [dead("n1", 1, 2), row("n2", 1), row("n3", 2)], null],
    ["reliable", [dead("n1", 1, 2), row("n2", 1), row("n3", 1)], null],
    ["reliable", [dead("n1", 1, 2), row("n2", 1), row("n3")], "n2 delivered 1, but n3 never delivered it."],
    ["uniform", [dead("n1", 1), row("n2"), row("n3")], "n1 delivered 1, but n2 never delivered it."],
    ["fifo", [row("n1", 1, 2), row("n2", 2, 1)], "n1 sent 1 before 2, but n2 delivered 2 first."],
    ["fifo", [row("n1", 1, 2), row("n2", 2)], "n1 sent 1 before 2, but n2 delivered 2 first."],
    ["fifo", [row("n1", 1, 2), row("n2", 1)], null],
    ["causal", [row("n1", 1, 2), row("n2", 2, 1)], "clients of n1 saw 1 before 2, but n2 delivered 2 first."],
    ["total", [row("n1", 1, 2), row("n2", 2, 1)], "n1 delivered 1 before 2, and n2 the other way round."],
    ["total", [row("n1", 1, 2), row("n2", 2)], null],
  ])("%s, given %j: %j", (promise, nodes, problem) => {
    expect(checkDeliveries(promise, { sent: sentByOne, nodes })?.problem ?? null).toBe(problem);
  });

  test("has a stuck node only if that node lacks a message", () => {
    const deliveries = { sent: sentByOne, nodes: [row("n1", 1, 2), row("n2", 2)] };
    expect(checkDeliveries("reliable", deliveries)?.stuck).toEqual(["n2"]);
    expect(checkDeliveries("fifo", deliveries)).not.toHaveProperty("stuck");
  });

  test("includes that no message is invented or delivered twice", () => {
    const check = (...messages: Json[]) =>
      checkDeliveries("total", { sent: sentByOne, nodes: [row("n2", ...messages)] })?.problem;
    expect(check(1, 3)).toBe("n2 delivered 3, which no client sent.");
    expect(check(1, 2, 1)).toBe("n2 delivered 1 twice.");
  });

  test("distinguishes a number from the same number as text", () => {
    const nodes = [row("n1", 1, "1"), row("n2", "1", 1)];
    expect(checkDeliveries("link", { sent: [sent("n1", 1), sent("n1", "1")], nodes })).toBeNull();
  });
});
