import { describe, expect, test } from "vitest";
import { parseBench } from "../../../hardware/bench.ts";
import { builtInBench } from "../../base/built-in.ts";
import { UserError } from "../../base/shell.ts";
import { completeGroups, planPartition } from "./partition.ts";

function bench(name: string) {
  return parseBench(builtInBench(name)?.text ?? "", `${name}.yaml`);
}

const two = ["pi-1", "pi-2"];
const three = ["pi-3", "pi-4", "pi-5"];

describe("the groups of a partition", () => {
  test("a single group is completed by all other boards", () => {
    expect(completeGroups(bench("five-boards"), [two])).toEqual([two, three]);
  });

  test("must contain every board once, and only boards", () => {
    const five = bench("five-boards");
    expect(() => completeGroups(five, [["pi-1"], ["pi-2"]])).toThrow(
      "In which group are pi-3, pi-4, pi-5? Each of them must be in one.",
    );
    expect(() => completeGroups(five, [two, ["pi-3", "pi-4"]])).toThrow("In which group is pi-5? Every board");
    expect(() => completeGroups(five, [[], []])).toThrow("Give at least two groups");
    expect(() => completeGroups(five, [two, ["pi-2", ...three]])).toThrow("pi-2 is in two groups");
    expect(() => completeGroups(five, [["pi-11"]])).toThrow('Did you mean "pi-1"?');
    expect(() => completeGroups(five, [[...two, ...three]])).toThrow(UserError);
  });
});

describe("a partition", () => {
  test("given a broker on each side of a trunk, then it cuts the trunk, and both sides can communicate internally", () => {
    expect(planPartition(bench("two-switches"), [two, three])).toEqual({
      cables: ["trunk"],
      groups: [two, three],
      alone: [],
    });
  });

  test("given one broker, then boards that are cut off are reported as isolated", () => {
    expect(planPartition(bench("five-boards"), [two, three])).toEqual({
      cables: two,
      groups: [["pi-1"], ["pi-2"], three],
      alone: two,
    });
  });

  test("given a group of one board, then that board is not reported as isolated", () => {
    expect(planPartition(bench("five-boards"), completeGroups(bench("five-boards"), [["pi-4"]])).alone).toEqual([]);
  });
});
