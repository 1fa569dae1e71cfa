import { spawn } from "node:child_process";
import { once } from "node:events";
import { appendFileSync } from "node:fs";
import { createServer } from "node:net";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterAll, beforeAll, expect, test } from "vitest";
import { WebSocket } from "ws";
import { useTemporaryFolder } from "../../../test/folders.fixture.ts";
import { createPlaceFinder } from "../script/places.ts";
import { startLoop } from "../terminal/loop.fixture.ts";
import { Judge } from "./judge.ts";

const folder = useTemporaryFolder();
const judge = new Judge(false);
const usualPort = createServer();
beforeAll(async () => {
  // If another program has the port, it is taken as well.
  await new Promise((resolve) => usualPort.once("error", resolve).listen(9_229, "127.0.0.1", () => resolve(null)));
});
afterAll(() => {
  usualPort.close();
  judge.close();
});

/** Attaches a debugger. Returns the learner's line at which the run stops, with its file's path. */
async function stopIn(address: string): Promise<string | null> {
  const socket = new WebSocket(address);
  const maps = new Map<string, string>();
  return await new Promise((resolve, reject) => {
    socket.on("error", reject);
    socket.on("open", () => {
      for (const [id, method] of ["Debugger.enable", "Runtime.runIfWaitingForDebugger"].entries()) {
        socket.send(JSON.stringify({ id, method }));
      }
    });
    socket.on("message", (data) => {
      const { method, params } = JSON.parse(String(data));
      if (method === "Debugger.scriptParsed") maps.set(params.scriptId, params.sourceMapURL);
      if (method !== "Debugger.paused") return;
      const { scriptId, lineNumber, columnNumber } = params.callFrames[0].location;
      const [, map = ""] = maps.get(scriptId)?.split("base64,") ?? [];
      resolve(createPlaceFinder(Buffer.from(map, "base64").toString())(lineNumber + 1, columnNumber + 1));
    });
  });
}

function listTargets(address: string): Promise<Response> {
  return fetch(`http://${new URL(address).host}/json/list`);
}

async function isOpen(address: string): Promise<boolean> {
  return await listTargets(address).then(
    () => true,
    () => false,
  );
}

test.each([
  ["14", "tell.ts", "deliver(message);", "the same key"],
  // The steps of these failures name no lines, so the run stops where the learner's function begins.
  ["15", "order.ts", "return {", "the next save"],
  ["18", "tell.ts", "return {", "the end of the command"],
] as const)(
  "given a failure of lab %s, then the key d stops it in %s at %j, until %s",
  async (number, file, line, end) => {
    const { workspace, loop, interruption, press, text } = startLoop(number, folder, judge);
    await expect.poll(text).toContain("d: stop here in the debugger");
    press("d");
    await expect.poll(text).toContain("waits for a debugger");
    const [address = ""] = /ws:\S+/.exec(text()) ?? [];
    expect(new URL(address).port).not.toBe("9229");
    // Another user of the machine could ask the same.
    expect((await listTargets(address)).status).toBe(404);

    const [, url = "", place = ""] = /^(.*):(\d+)$/.exec((await stopIn(address)) ?? "") ?? [];
    expect(fileURLToPath(url)).toBe(join(workspace.path, file));
    expect(workspace.lineAt(`${file}:${place}`)).toBe(line);

    if (end === "the same key") press("d");
    else if (end === "the next save") appendFileSync(join(workspace.path, file), "\n");
    else interruption.isRequested = true;
    await expect.poll(() => isOpen(address)).toBe(false);
    interruption.isRequested = true;
    await loop;
  },
);

test("given a run that waits for a debugger, when the command is killed, then the run ends too", async () => {
  const program = `
    import { startDebuggedRun } from "./debugged-run.ts";
    const bundle = { code: "", map: '{"sources":[],"mappings":""}' };
    const failure = { check: "reliable", again: { seed: null, surprises: [] } };
    const { address } = await startDebuggedRun({ bundle, folder: ".", failure, places: [] });
    console.log(address);
  `;
  const command = spawn(process.execPath, ["--input-type=module", "--eval", program], {
    cwd: import.meta.dirname,
    // As in an editor's terminal, where each process has a debugger.
    env: { ...process.env, NODE_OPTIONS: "--inspect=0" },
    stdio: ["ignore", "pipe", "ignore"],
  });
  const [output] = await once(command.stdout, "data");
  const address = String(output).trim();
  expect(await isOpen(address)).toBe(true);
  command.kill("SIGKILL");
  await expect.poll(() => isOpen(address)).toBe(false);
});
