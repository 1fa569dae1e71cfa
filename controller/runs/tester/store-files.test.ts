import { appendFileSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { temporaryFolder } from "../../../test/folders.fixture.ts";
import { RunFolder } from "../run-folder.ts";
import { Secrets } from "../secrets/secrets.ts";
import { followLogs } from "./store-files.ts";

test("the journal of a run has each whole line of a log once, and no part of a secret that arrives in two chunks", () => {
  const secrets = new Secrets({ folders: [], environment: { TOKEN: "Fake1Token" } });
  const folder = new RunFolder({ runs: temporaryFolder(), name: "test", startedAt: new Date(), secrets });
  const logFolder = temporaryFolder();
  const copy = followLogs(folder, logFolder);
  for (const [chunk, stored] of [
    ["started\nusing Fak", "started\n"],
    ["e1Token\n", "started\nusing [secret:TOKEN]\n"],
  ] as const) {
    appendFileSync(join(logFolder, "n0.log"), chunk);
    copy();
    expect(readFileSync(join(folder.path, "n0.log"), "utf8")).toBe(stored);
  }
});
