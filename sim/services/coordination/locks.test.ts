import { describe, expect, test } from "vitest";
import { EventQueue } from "../../kernel/queue.ts";
import { type Holder, Locks, resourceRules } from "./locks.ts";

function createHolder(name: string, trusts = true): Holder {
  return { name, board: `board of ${name}`, trustsSession: () => trusts };
}

function createLocks(rules = resourceRules) {
  const broken: string[] = [];
  const locks = new Locks(new EventQueue(), rules, (invariant, board) => broken.push(`${board}: ${invariant}`));
  return { locks, broken };
}

describe("a lock", () => {
  test("given a holder, when another client gets the lock, then it is wrong only if both rely on their sessions", () => {
    const { locks, broken } = createLocks();
    locks.acquired("/lock", createHolder("a", false), 1, true);
    locks.acquired("/lock", createHolder("b"), 2, true);
    expect(broken).toEqual([]);
    locks.acquired("/lock", createHolder("c"), 3, true);
    expect(broken).toEqual(["board of c: at most one client holds a lock"]);
  });

  test("when a holder releases it, then the next one may hold it, with a higher token", () => {
    const { locks, broken } = createLocks();
    const first = createHolder("a");
    locks.acquired("/lock", first, 2, true);
    locks.released(first);
    locks.acquired("/lock", createHolder("b"), 1, true);
    expect(broken).toEqual(["board of b: fencing tokens increase"]);
  });

  test("given a write of a later holder, then a resource refuses earlier holders, unless it ignores tokens", () => {
    const careful = createLocks();
    const careless = createLocks({ acceptsToken: () => true });
    for (const { locks } of [careful, careless]) {
      locks.write("/lock", createHolder("b"), 2);
      locks.write("/lock", createHolder("a"), 1);
    }
    expect(careful.broken).toEqual([]);
    expect(careless.broken).toEqual(["board of a: a resource accepts no write of an earlier holder"]);
  });
});
