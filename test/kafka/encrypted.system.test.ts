/** Stock clients on a bench with keys, and across its restart. */

import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { fillKeyFolder } from "../../controller/bench/keys/key-folder.ts";
import { rosterOf } from "../../controller/bench/keys/roster.ts";
import { keyFiles } from "../../device/mqtt/read-keys.ts";
import { useTemporaryFolder } from "../folders.fixture.ts";
import { linesOf } from "../zookeeper/programs.fixture.ts";
import { bench, type EventLog, recordsOf, startEventLog } from "./stock-bench.fixture.ts";
import { kcat, kcatOptions, libraries } from "./stock-clients.fixture.ts";

const folder = useTemporaryFolder();
let log: EventLog;

beforeAll(async () => {
  const subjects = rosterOf(bench, { clients: ["alice"], hosts: [] });
  await fillKeyFolder(folder, { authorityName: "test", subjects, days: 2, now: new Date() });
  log = await startEventLog(folder, keyFiles(folder, "alice"));
});
afterAll(async () => {
  await log.close();
});

test("each client with a certificate reads all records, and continues at its offset after all boards were killed", async () => {
  const topic = await log.createTopic("secret");
  const writers = libraries.filter(({ isMissing }) => !isMissing);
  const readers = [kcat, ...libraries].filter(({ isMissing }) => !isMissing);
  const exchange = async (round: string): Promise<void> => {
    const keys = writers.map(({ name }) => `${round} ${name}`);
    for (const writer of writers) await writer.write(log, topic, recordsOf([`${round} ${writer.name}`]));
    const members = await Promise.all(readers.map((reader) => reader.join(log, `${topic}-${reader.name}`, topic)));
    const close = async (): Promise<void> => void (await Promise.all(members.map((member) => member.close())));
    onTestFinished(close);
    await expect
      .poll(() => members.map(({ records }) => records.map(({ key }) => key)))
      .toEqual(readers.map(() => keys));
    await close();
  };
  await exchange("before");
  await Promise.all(bench.boards.map(({ name }) => log.local.machines.kill(name)));
  await Promise.all(bench.boards.map(({ name }) => log.local.machines.start(name)));
  await expect.poll(() => log.admin.fetchTopicOffsets(topic), { interval: 300 }).toHaveLength(1);
  await exchange("after");
});

test.skipIf(kcat.isMissing)("no board serves kcat without TLS, or without a certificate", async () => {
  const anonymous = { "security.protocol": "ssl", "ssl.ca.location": keyFiles(folder, "alice").authority };
  const lists = [{}, anonymous].map((settings) =>
    expect(linesOf("kcat", [...kcatOptions({ ...log, keys: null }, settings), "-L", "-m", "2"])).rejects.toThrow(
      "Failed to acquire metadata",
    ),
  );
  await Promise.all(lists);
});
