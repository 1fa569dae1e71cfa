import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { BackupTransfers } from "../../../../device/board/backup/transfers.ts";
import { DefiniteError } from "../../../../device/mqtt/client.ts";
import { decodeRequests } from "../../../../device/transport/request-codec.ts";
import { createTestShell } from "../../../base/shell.fixture.ts";
import { emptyMachines, readBackupFile } from "./backup-file.ts";
import { download } from "./download.ts";

const value = "ü".repeat(10_000);
const first = { type: "backup", request: 1, transfer: 1, position: 0, bytesMax: 10 } as const;

function createLeader() {
  const machines = emptyMachines();
  const write = (key: string) => machines.machines.get("kv")?.restore({ key, value, version: 1 });
  for (const key of ["a", "b", "c"]) write(key);
  const raft = { role: "leader", term: 2, appliedIndex: 9, termAt: () => 2 };
  const transfers = new BackupTransfers({ raft, machines, whyNotServing: null }, []);
  const serve = (request: object) =>
    new Promise((resolve) => transfers.serve(request, ({ outcome }) => resolve(outcome)));
  return { raft, write, serve };
}

/** Each request arrives twice, as after a lost reply. */
async function fetchFrom(boardFor: (requests: number) => ReturnType<typeof createLeader>, version = "0.7.0") {
  const shell = createTestShell();
  onTestFinished(shell.remove);
  let requests = 0;
  const client = {
    read: async () => null,
    answeredBy: () => "pi-1",
    onStatus(listener) {
      listener({ from: "pi-1", status: { version } });
      return () => {};
    },
    async inquire({ ask }) {
      requests += 1;
      const { serve } = boardFor(requests);
      const request = { ...ask, request: requests };
      const outcome = await serve(request).then(() => serve(request));
      if (outcome.kind !== "ok") throw new DefiniteError(outcome.error);
      return outcome.value;
    },
  };
  const path = join(shell.folder, "file");
  await download({
    client,
    cluster: "lab",
    path,
    patienceMs: 0,
    isPartial: false,
    interruption: { isRequested: false },
  });
  const { machines } = readBackupFile(path);
  return ["a", "b", "c", "late"].filter((key) => machines.query("kv", { op: "read", key }).value === value);
}

test("a transfer keeps the state of its start, and outlasts the board's leadership", async () => {
  const leader = createLeader();
  const keys = await fetchFrom((requests) => {
    if (requests === 2) leader.write("late");
    if (requests === 3) leader.raft.role = "follower";
    return leader;
  });
  expect(keys).toEqual(["a", "b", "c"]);
});

test("after a restart of the board, the transfer begins again", async () => {
  const [before, after] = [createLeader(), createLeader()];
  after.write("late");
  expect(await fetchFrom((requests) => (requests < 3 ? before : after))).toEqual(["a", "b", "c", "late"]);
});

test("a leader whose release is too old is named", async () => {
  await expect(fetchFrom(createLeader, "0.6.0")).rejects.toThrow("pi-1 runs a release that is too old");
});

test("a board releases an abandoned transfer", async () => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  onTestFinished(() => void vi.useRealTimers());
  const { serve } = createLeader();
  expect(await serve(first)).toMatchObject({ kind: "ok" });
  vi.advanceTimersByTime(60_000);
  expect(await serve({ ...first, position: 10 })).toMatchObject({ kind: "refused" });
});

test("a board repeats a piece until the controller confirms it, and reads only a limited way ahead", async () => {
  const { serve } = createLeader();
  const [piece] = await Promise.all([serve(first), serve({ ...first, request: 2, position: 10, received: 0 })]);
  expect(await serve(first)).toEqual(piece);
  expect(await serve({ ...first, position: 1e9, received: 0 })).toMatchObject({ kind: "refused" });
});

test("a board accepts the request only from the controller", () => {
  const text = JSON.stringify({ v: 1, requests: [first] });
  expect(decodeRequests(text, { client: "anna" })).toMatchObject({ ok: false, reason: "forbidden" });
  expect(decodeRequests(text, { client: "controller" }).ok).toBe(true);
});
