import { expect, test } from "vitest";
import { parseBench } from "../../../hardware/bench.ts";
import { BrokerWatch } from "./broker-watch.ts";

function setUp(text: string) {
  const clock = { nowUs: 10_000_000 };
  return { clock, watch: new BrokerWatch(parseBench(text, "rack.yaml"), () => clock.nowUs) };
}

test("given a broker that is lost while a board is cut off, then its outage begins before its detection, and ends at its return", () => {
  const { clock, watch } = setUp("boards: 3");
  watch.note({ kind: "cut", cable: "pi-1", direction: "both" });
  watch.changed("broker", false);
  expect(watch.outages).toEqual([{ broker: "broker", fromUs: 7_500_000, toUs: null }]);
  clock.nowUs += 1_000_000;
  watch.changed("broker", true);
  expect(watch.outages).toEqual([{ broker: "broker", fromUs: 7_500_000, toUs: 11_000_000 }]);
});

test("given a short cut of the broker's cable, then it explains a loss shortly after the heal, but no later one", () => {
  const { clock, watch } = setUp("boards: 3");
  watch.note({ kind: "cut", cable: "broker", direction: "both" });
  watch.note({ kind: "heal", cable: "broker" });
  clock.nowUs += 1_000_000;
  watch.changed("broker", false);
  watch.changed("broker", true);
  expect(watch.outages).toEqual([]);
  clock.nowUs += 5_000_000;
  watch.changed("broker", false);
  expect(watch.outages).toHaveLength(1);
});

test("given brokers on boards, then a crash explains only the loss of that board's broker", () => {
  const { watch } = setUp("boards: [a, b]\nbrokers: [{ name: p, board: a }, { name: q, board: b }]");
  watch.note({ kind: "kill", board: "a" });
  watch.changed("p", false);
  watch.changed("q", false);
  expect(watch.outages).toMatchObject([{ broker: "q" }]);
});
