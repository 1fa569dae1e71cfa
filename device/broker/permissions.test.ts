import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { mayPublish, maySubscribe, type Principal, roleOf } from "./permissions.ts";

const principal = (name: string): Principal => ({ cluster: "c", boards: ["pi-1", "pi-2"], name });

describe("permissions", () => {
  test("given a name, then its role follows from the cluster's boards", () => {
    expect(["pi-1", "controller", "ann"].map((name) => roleOf(principal(name)))).toEqual([
      "board",
      "controller",
      "client",
    ]);
  });

  test("given a board, then only its status may be retained", () => {
    expect(mayPublish(principal("pi-1"), "adrift/c/board/pi-1/status", true)).toBe(true);
    expect(mayPublish(principal("pi-1"), "adrift/c/board/pi-1/event", false)).toBe(true);
    expect(mayPublish(principal("pi-1"), "adrift/c/board/pi-1/event", true)).toBe(false);
    expect(mayPublish(principal("pi-1"), "adrift/c/raft/pi-2/pi-1", true)).toBe(false);
  });

  test("given a filter that matches more topics than a rule, then it is rejected", () => {
    expect(maySubscribe(principal("pi-1"), "adrift/c/raft/pi-1/+")).toBe(true);
    expect(maySubscribe(principal("pi-1"), "adrift/c/raft/pi-1/pi-2")).toBe(true);
    for (const filter of [
      "adrift/c/raft/+/+",
      "adrift/c/raft/pi-1/#",
      "adrift/+/raft/pi-1/+",
      "adrift/c/raft/pi-1",
      "#",
    ]) {
      expect(maySubscribe(principal("pi-1"), filter)).toBe(false);
    }
  });

  test("given the controller, then it may subscribe to all topics of its cluster and no others", () => {
    for (const filter of ["adrift/c/#", "adrift/c/raft/+/+", "adrift/c/reply/ann"]) {
      expect(maySubscribe(principal("controller"), filter)).toBe(true);
    }
    for (const filter of ["#", "adrift/#", "adrift/+/#", "adrift/d/raft/+/+", "$SYS/#"]) {
      expect(maySubscribe(principal("controller"), filter)).toBe(false);
    }
  });

  test("given a name with a wildcard or a slash, then it has no permissions", () => {
    for (const name of ["", "+", "#", "pi-1/x", "a+b"]) {
      expect(mayPublish(principal(name), `adrift/c/request/${name}`, false)).toBe(false);
      expect(maySubscribe(principal(name), `adrift/c/reply/${name}`)).toBe(false);
    }
  });

  test("given any two names, then neither publishes a message between boards as the other, or reads those of its gateways", async () => {
    const names = fc.constantFrom("pi-1", "pi-2", "controller", "ann");
    await fc.assert(
      fc.property(names, names, names, (publisher, to, from) => {
        const isOwnName = publisher === from && roleOf(principal(publisher)) === "board";
        expect(mayPublish(principal(publisher), `adrift/c/raft/${to}/${from}`, false)).toBe(isOwnName);
        expect(mayPublish(principal(publisher), `adrift/c/gateway/${to}/${from}`, false)).toBe(isOwnName);
        const mayRead = isOwnName || publisher === "controller";
        expect(maySubscribe(principal(publisher), `adrift/c/gateway/${from}/+`)).toBe(mayRead);
        // The controller gives orders to learners' nodes, and no client does.
        expect(mayPublish(principal(publisher), `adrift/c/node/${to}/${from}`, false)).toBe(
          publisher === from && publisher !== "ann",
        );
        expect(maySubscribe(principal(publisher), `adrift/c/node/${from}/+`)).toBe(mayRead);
      }),
    );
  });
});
