import { expect, test } from "vitest";
import { parse } from "yaml";
import { parseBench } from "../../../../hardware/bench.ts";
import { rackBrokers } from "../../cluster/access.ts";
import { withBoards, withoutBoards } from "./address-book.ts";

const bench = parseBench(
  `boards: [{ name: pi-1, address: 127.0.0.1 }, { name: pi-2, address: 127.0.0.2 }]
brokers: [{ name: one, board: pi-1 }, { name: two, board: pi-2 }]`,
  "bench.yaml",
);
const brokers = rackBrokers(bench, false);
const card = `# Changed by hand.
board: pi-1
cluster: lab
boards: [{ name: pi-1, inbox: one }]
brokers: [{ name: one, url: "mqtt://localhost:1883" }]
kafka: { host: 127.0.0.1, port: 9092, addresses: [{ board: pi-1, host: localhost, port: 9092 }] }
`;
const grown = withBoards(bench.boards, brokers, card);

test("given a file without initial members, when a board is added, then the initial members stay those of before", () => {
  const two = { length: 2 };
  expect(parse(grown)).toMatchObject({ founders: ["pi-1"], boards: two, brokers: two, kafka: { addresses: two } });
  expect(grown).toContain("# Changed by hand.");
  expect(withBoards(bench.boards, brokers, grown)).toBe(grown);
});

test("when that board is taken out, then its broker and its address go too", () => {
  expect(parse(withoutBoards(["pi-2"], [], grown))).toEqual({ ...parse(card), founders: ["pi-1"] });
  expect(withoutBoards(["pi-2"], [], card)).toBe(card);
});
