import { existsSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import type { StateListener } from "../../../device/mqtt/client-session.ts";
import { useTemporaryFolder } from "../../../test/folders.fixture.ts";
import { runWhileHeld } from "./hold.ts";

const folder = useTemporaryFolder();

const silent = { write: () => undefined, isTerminal: false, isColoured: false, isClosed: false, columns: 80 };

/** Runs a command that ends as soon as it may, and puts its lock in doubt. */
async function loseLock(name: string, meanwhile: () => void) {
  const report: { state: StateListener } = { state: () => undefined };
  const fence = { path: `/elections/${name}`, czxid: 1 };
  const onState = (listener: StateListener) => {
    report.state = listener;
    return () => undefined;
  };
  const script = `trap 'exit 0' TERM; touch ${name}; while :; do sleep 0.01; done`;
  const ended = runWhileHeld(
    { folder, err: silent },
    { kind: "elect", name, command: ["sh", "-c", script] },
    { token: 1, fence, onState },
  );
  await expect.poll(() => existsSync(join(folder, name))).toBe(true);
  report.state("jeopardy");
  meanwhile();
  return await ended;
}

// Windows cannot ask a process to end.
test.skipIf(process.platform === "win32")(
  "given a lock in doubt, then the command ends, and an election goes on unless this process has got a signal",
  async () => {
    expect(await loseLock("first", () => undefined)).toEqual({ status: 0, isLost: true });
    expect(await loseLock("second", () => void process.emit("SIGTERM", "SIGTERM"))).toEqual({
      status: 0,
      isLost: false,
    });
  },
);
