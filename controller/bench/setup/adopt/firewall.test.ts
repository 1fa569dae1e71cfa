import { expect, test } from "vitest";
import { judgeNetwork, openingAdvice, type Probed, type Trial } from "./firewall.ts";

const one: Probed = {
  board: "one",
  login: "pi@one",
  host: "one.local",
  addresses: ["10.0.0.1"],
  dropsMdns: false,
  rules: "tool=ufw",
};
const open: Trial = {
  ...{ node: "one", host: "one.local", port: 8883, isBroker: true },
  ...{ from: null, address: "10.0.0.1", isOpen: true },
};
const closed = (changes: Partial<Trial>): Trial => ({ ...open, from: "two", isOpen: false, ...changes });

test("given rules that let every connection pass, then there is no finding", () => {
  expect(judgeNetwork([one], [open, { ...open, from: "two" }])).toEqual({ obstacles: [], warnings: [] });
});

test.each<[Partial<Trial>, string]>([
  [{}, "pi@one: A firewall blocks TCP port 8883 from two. Run there: sudo ufw allow 8883/tcp"],
  [{ address: null }, "two cannot resolve one.local. Allow mDNS"],
  [{ address: "10.0.0.9" }, "resolves to the wrong address 10.0.0.9"],
])("given a broker that only this computer reaches (%j), then the cause is an obstacle", (changes, text) => {
  const findings = judgeNetwork([one], [open, closed(changes)]);
  expect(findings).toEqual({ obstacles: [expect.stringContaining(text)], warnings: [] });
});

test("given a name that still leads to an earlier machine, then no firewall is blamed", () => {
  const stale = closed({ from: null, address: "10.0.0.9" });
  const { obstacles } = judgeNetwork([{ ...one, host: "10.0.0.1" }], [stale]);
  expect(obstacles).toEqual([expect.stringContaining("resolves to the wrong address 10.0.0.9")]);
});

test("a port for clients, which the owner may have closed on purpose, and mDNS are only a warning", () => {
  const findings = judgeNetwork([{ ...one, dropsMdns: true }], [open, closed({ port: 6379, isBroker: false })]);
  const command = "sudo ufw allow 6379/tcp && sudo ufw allow 5353/udp";
  expect(findings).toEqual({ obstacles: [], warnings: [expect.stringContaining(command)] });
});

test("a broker that may be off is an obstacle only if another connection shows that it runs", () => {
  expect(judgeNetwork([], [closed({ from: null }), closed({})]).obstacles).toEqual([]);
  expect(judgeNetwork([], [open, closed({})]).obstacles).toEqual([expect.stringContaining("one runs, but")]);
});

test("the advice for nftables names each input chain of IPv4, except the cutter's", () => {
  const table = (name: string, chain: string, hook: string): string =>
    `table ${name} {\n\tchain other {\n\t}\n\tchain ${chain} {\n\t\ttype filter hook ${hook} priority filter; policy drop;\n\t}\n}\n`;
  const unrelated =
    table("ip6 six", "in", "input") + table("inet adrift", "in", "input") + table("ip out", "out", "output");
  expect(openingAdvice(unrelated, [8883], [])).toBeNull();
  expect(openingAdvice(unrelated + table("inet mine", "in", "input"), [8883], [])).toMatch(
    /: sudo nft insert rule inet mine in tcp dport 8883 accept$/,
  );
});
