import { describe, expect, test } from "vitest";
import { parseExperiment } from "../experiment.ts";
import { safetyWords } from "../file/promises.ts";
import { kindOf } from "../file/workload.ts";
import { run } from "./event-log/run.fixture.ts";
import { workloadKinds } from "./services.ts";

const textOf = (workload: string, promises: readonly string[]): string =>
  `duration: 1s\nworkload: { ${workload} }\nexpect: [${promises.join(", ")}]`;

describe.each([undefined, ...workloadKinds.keys()])("the workload %s", (kind) => {
  const workload = kind === undefined ? "" : `kind: ${kind}`;
  const { promises } = kindOf({ kind });

  test("keeps each of its promises", () => {
    const { expectations } = run(textOf(workload, promises).replace("1s", "3s"), { boards: 3 }).judgement;
    expect(expectations.map(({ met }) => met)).toEqual(promises.map(() => true));
  });

  test("refuses all others with a way out, except in a stored run", () => {
    for (const word of safetyWords.filter((each) => !promises.includes(each))) {
      for (const text of [textOf(workload, [word]), textOf(workload, [`{ fails: ${word} }`])]) {
        expect(() => parseExperiment(text, "a.yaml")).toThrow(
          new RegExp(`a.yaml:3:10: "${word}" is not checked .*"kind`),
        );
        expect(parseExperiment(text, "a.yaml", { isStored: true }).expect).toHaveLength(1);
      }
    }
  });
});

test.each([
  ["mix: { write: 1 }", "linearizable", '"read"'],
  ["kind: zookeeper, mix: { write: 1 }", "exactly-once", '"read"'],
  ["kind: cache, mix: { read: 1 }", "bounded-loss", '"add"'],
  ["kind: event-log, acks: 0", "no-loss", '"acks: 0"'],
  ["kind: event-log, consumers: 0", "read-once", '"consumers"'],
])("with %s, nothing can break %s, so it is undecided", (workload, promise, advice) => {
  expect(run(textOf(workload, [promise]), { boards: 3 }).judgement).toMatchObject({
    verdict: "unknown",
    expectations: [{ met: null, detail: expect.stringContaining(advice) }],
  });
});
