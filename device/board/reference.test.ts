import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { useTemporaryFolder } from "../../test/folders.fixture.ts";
import { boardFile } from "./configuration/configuration-schema.ts";
import { readBoardConfiguration } from "./configuration/read-configuration.ts";
import { createMetrics } from "./telemetry/metrics.ts";

const reference = readFileSync(new URL("../../docs/reference/board.md", import.meta.url), "utf8");
const folder = useTemporaryFolder();

describe("docs/reference/board.md", () => {
  test("each example of a board.yaml is valid", () => {
    const examples = Array.from(reference.matchAll(/^```yaml\n(.*?)^```$/gms), ([, text = ""]) => text);
    expect(examples).toHaveLength(1);
    for (const text of examples) {
      const path = join(folder, "board.yaml");
      writeFileSync(path, text);
      expect(readBoardConfiguration(path, {}).board).toBe("pi-1");
    }
  });

  test("the table of fields is complete", () => {
    expect(firstColumn("board.yaml")).toEqual(Object.keys(boardFile.shape));
  });

  test("the table of metrics is complete", async () => {
    const metrics = createMetrics({
      status: () => ({
        member: "pi-1",
        role: "follower",
        term: 1,
        leader: null,
        commitIndex: 0,
        appliedIndex: 0,
        lastIndex: 0,
        voters: [],
        learners: [],
        version: "0.1.0",
        carrier: null,
      }),
      brokers: () => [],
      drops: () => new Map(),
      pendingRequests: () => 0,
      lostRecords: () => 0,
    });
    const names = Array.from((await metrics.text()).matchAll(/^# TYPE (\S+)/gm), ([, name]) => name);
    metrics.close();
    expect(firstColumn("Metrics").toSorted()).toEqual(names.toSorted());
  });
});

/** The names in the first column of a chapter's tables. */
function firstColumn(chapter: string): readonly string[] {
  const [, text = ""] = new RegExp(`^## ${chapter}\n(.*?)(?=^## |$(?![^]))`, "ms").exec(reference) ?? [];
  const cells = Array.from(text.matchAll(/^\| (`[^|]+`) \|/gm), ([, cell = ""]) => cell);
  return cells.flatMap((cell) => Array.from(cell.matchAll(/`([^`]+)`/g), ([, name = ""]) => name));
}
