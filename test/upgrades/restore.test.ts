/** Clusters that are bootstrapped from the data folders and backups of the releases. */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { readBackupFile } from "../../controller/bench/setup/backup/backup-file.ts";
import { backupOf, emptyDisks, finish, machines, next, recordsOf } from "../../device/backup/directories.fixture.ts";
import { inspectDirectory, partitionsOf, renew, writeDirectory } from "../../device/backup/index.ts";
import { ballast, isSince, type ReleaseName, readStored, releases, unpack } from "./stored.fixture.ts";

function restored(release: ReleaseName, folder: string) {
  const old = emptyDisks();
  for (const [path, bytes] of readStored(release, folder)) {
    const [part, file = ""] = path.split("/");
    if (part === "log" || part === "kafka")
      old[part === "log" ? "log" : "records"].files.set(file, new Uint8Array(bytes));
  }
  const before = backupOf([old]);
  const directory = emptyDisks();
  finish(writeDirectory(directory, "a", next, renew(before, next, machines())));
  expect([...old.log.journal, ...old.records.journal]).toEqual([]);
  return { old, before, directory, after: backupOf([directory]) };
}

describe.each(releases)("given a data folder of %s", (release) => {
  test("then an initial member's directory has its values, a new identity and the new voters", () => {
    const { directory, after } = restored(release, "data/pi-1");
    expect(finish(inspectDirectory("a", directory))).toMatchObject({
      founding: { id: next.founding },
      configuration: { voters: ["a"] },
    });
    for (const [key, value] of [...ballast, ["last", "in the log"] as const])
      expect(after.machines.query("kv", { op: "read", key })).toEqual({ ok: true, value });
  });

  test.runIf(isSince(release, "d469036")).each(["pi-1", "pi-3"])("then the services of %s are restored", (board) => {
    const { before, after } = restored(release, `services/${board}`);
    const state = after.machines.snapshot(Number.POSITIVE_INFINITY).next().value?.data;
    expect(state).toContain("/node");
    expect(state).not.toMatch(/"ephemeral"|"password"|\["sessions"/);
    expect(partitionsOf(after.machines)[0]).toMatchObject({ title: "orders/0", boards: ["a"] });
    expect(Math.max(...before.ends.values())).toBeGreaterThan(0);
    expect(recordsOf(after)).toEqual(recordsOf(before));
  });

  test.runIf(isSince(release, "06df1a3b")).each(["pi-1", "pi-2"])(
    "given that %s was restored before, then it names the cluster that it replaced, and is restored again",
    (board) => {
      const { old, before, after } = restored(release, `restored/${board}`);
      expect(finish(inspectDirectory(board, old))).toMatchObject({
        founding: { lineage: { roots: [expect.any(String)] } },
      });
      expect(recordsOf(before)).toHaveLength(1);
      expect(recordsOf(after)).toEqual(recordsOf(before));
    },
  );
});

test.each(releases.filter((release) => isSince(release, "979afcb1")))(
  "given a backup's file of %s, then an initial member's directory has the data of all services",
  (release) => {
    const folder = mkdtempSync(join(tmpdir(), "adrift-backup-"));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    unpack(readStored(release, "backups"), folder);
    const directory = emptyDisks();
    finish(
      writeDirectory(directory, "a", next, renew(readBackupFile(join(folder, "services.backup")), next, machines())),
    );
    const after = backupOf([directory]);
    const state = after.machines.snapshot(Number.POSITIVE_INFINITY).next().value?.data;
    for (const text of ["/node", '"greeting","hello"', '"return 42"', '"shop"']) expect(state).toContain(text);
    expect(recordsOf(after)).toEqual(recordsOf(restored(release, "services/pi-1").before));
  },
);
