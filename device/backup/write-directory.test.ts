import { expect, test } from "vitest";
import { bootFile } from "../storage/boot-record.ts";
import { emptyDisks, finish, machines, next } from "./directories.fixture.ts";
import { type Backup, labelAfterRenewal, renew, writeDirectory } from "./index.ts";
import { boards, stateWithTopic } from "./replicas.fixture.ts";

test.each([
  [3, 6],
  [2, 8],
])("three replicas that are restored onto %d boards need format %d, which is known beforehand", (count, label) => {
  const origin = { cluster: "old", index: 7, term: 1, timeMs: 0 };
  const backup: Backup = { origin, machines: stateWithTopic(), ends: new Map(), losses: [], *readRecords() {} };
  const cluster = { ...next, founders: boards.slice(0, count) };
  const disks = emptyDisks();
  finish(writeDirectory(disks, "x", cluster, renew(backup, cluster, machines())));
  expect(String.fromCharCode(...(disks.log.files.get(bootFile) ?? []))).toContain(`adrift-boot ${label}\n`);
  expect(labelAfterRenewal(backup, count)).toBe(label);
});
