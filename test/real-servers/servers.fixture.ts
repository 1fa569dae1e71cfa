/** Runs a command among the built-in adapters and the servers of this folder. */

import { spawn } from "node:child_process";
import { cpSync, existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { builtCommand, endOf } from "../../controller/base/command.fixture.ts";

/** The exit status and the JSON document of a command on a netns bench, its events, and the log of each node. */
export async function runWithServers(line: string, files: Readonly<Record<string, string>> = {}, env = process.env) {
  const folder = mkdtempSync(join(tmpdir(), "adrift-servers-"));
  try {
    for (const source of ["../../device/program/adapters", ".", "blind"])
      cpSync(new URL(source, import.meta.url), folder, { recursive: true });
    for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
    const [command = "", ...words] = line.split(" ");
    const args = [await builtCommand(), command, "--bench", "netns", "--json", ...words];
    const { status, out, err } = await endOf(spawn(process.execPath, args, { cwd: folder, env }));
    if (out === "") throw new Error(`${line} has ended with the status ${status}: ${err}`);
    const logs = readdirSync(join(folder, "runs/latest")).filter((name) => name.endsWith(".log"));
    const events = join(folder, "runs/latest/events.jsonl");
    return {
      status,
      eventsText: existsSync(events) ? readFileSync(events, "utf8") : "",
      ...JSON.parse(out),
      logs: logs.map((name) => readFileSync(join(folder, "runs/latest", name), "utf8")),
    };
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
