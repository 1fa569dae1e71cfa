import { describe, expect, test } from "vitest";
import { circuitOf, dropsAtEnd, parseSets, ruleset } from "./firewall-rules.ts";

describe("the drops at the ends of a cable", () => {
  const states = ["whole", "both", "fromFirstEnd", "fromSecondEnd"] as const;

  test.each(states)(
    "given the wanted state %s, when one or both ends drop packets for it, then the cable has that state",
    (wanted) => {
      for (const sides of [[true], [false], [true, false]]) {
        const ends = sides.map((isFirstEnd) => ({ isFirstEnd }));
        const drops = ends.map(({ isFirstEnd }) => dropsAtEnd(wanted, isFirstEnd));
        expect(circuitOf(drops, ends)).toBe(wanted);
      }
    },
  );

  test("given two boards that each drop incoming packets, then the cable is cut in both directions", () => {
    const drops = { incoming: true, outgoing: false };
    expect(circuitOf([drops, drops], [{ isFirstEnd: true }, { isFirstEnd: false }])).toBe("both");
  });
});

test("given a lease, then the interface is in the set of its cut direction with that timeout, and not in the other set", () => {
  const rules = ruleset("eth0", { incoming: true, outgoing: false }, 1_499.6);
  expect(rules).toContain('add element inet adrift cut_incoming { "eth0" timeout 1500ms }');
  expect(rules.trim().split("\n").at(-1)).toBe('delete element inet adrift cut_outgoing { "eth0" }');
});

describe("the listing of nft", () => {
  test("given a valid listing, then the interfaces in the sets are found, with or without a timeout", () => {
    const set = (name: string, elem: unknown, table = "adrift") => ({ set: { family: "inet", table, name, elem } });
    const listing = {
      nftables: [
        { metainfo: { version: "1.0.6" } },
        { table: { family: "inet", name: "adrift", handle: 1 } },
        set("cut_incoming", [{ elem: { val: "eth0", timeout: 15, expires: 14 } }, "eth1"]),
        set("cut_outgoing", undefined),
        set("cut_outgoing", ["eth0"], "another table"),
        set("controllers4", [{ concat: ["10.0.0.1", 22] }]),
      ],
    };
    expect(parseSets(JSON.stringify(listing))).toEqual({
      exists: true,
      incoming: new Set(["eth0", "eth1"]),
      outgoing: new Set(),
    });
  });

  test("given an empty listing, then nothing is cut; given invalid output, then the state is unknown", () => {
    expect(parseSets('{"nftables":[]}')).toEqual({ exists: false, incoming: new Set(), outgoing: new Set() });
    for (const text of ["", "nft: command not found", "[]", "{}"]) expect(parseSets(text)).toBeNull();
  });
});
