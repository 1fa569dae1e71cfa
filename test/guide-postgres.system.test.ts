import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { chownSync, readdirSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { builtCommand, endOf } from "../controller/base/command.fixture.ts";
import { reservePort } from "../controller/base/ports.ts";
import { blocksOf, fileNameOf, readDocument, root } from "./documents.ts";
import { temporaryFolder } from "./folders.fixture.ts";
import { lacks } from "./parts.fixture.ts";

const installations = "/usr/lib/postgresql";
const unprivileged = { uid: 65_534, gid: 65_534 };

/** Starts an empty PostgreSQL for one test, and returns its address. */
async function startPostgres(): Promise<string> {
  const programs = join(installations, readdirSync(installations).at(-1) ?? "", "bin");
  const data = temporaryFolder();
  // PostgreSQL refuses to run as root.
  const isRoot = process.getuid?.() === 0;
  if (isRoot) chownSync(data, unprivileged.uid, unprivileged.gid);
  const options = { cwd: data, ...(isRoot ? unprivileged : {}) };
  execFileSync(join(programs, "initdb"), ["--auth=trust", "--username=test", "--no-sync", data], options);
  const port = await reservePort();
  const server = spawn(join(programs, "postgres"), ["-D", data, "-p", String(port), "-k", ""], options);
  const closed = once(server, "close");
  onTestFinished(async () => {
    server.kill("SIGQUIT");
    await closed;
  });
  let log = "";
  await new Promise<void>((resolve, reject) => {
    server.once("close", () => reject(new Error(`PostgreSQL has not started:\n${log}`)));
    server.stderr.on("data", (bytes) => {
      log += bytes;
      if (log.includes("ready to accept connections")) resolve();
    });
  });
  return `postgres://test@127.0.0.1:${port}/postgres`;
}

test.skipIf(lacks(installations, "psql"))("the guide's service on PostgreSQL is valid under all faults", async () => {
  const cwd = temporaryFolder();
  const blocks = blocksOf(readDocument("docs/guide/own-api.md"));
  for (const block of blocks) {
    const name = fileNameOf(block);
    if (name !== null) writeFileSync(join(cwd, name), block.text);
  }
  writeFileSync(join(cwd, "package.json"), JSON.stringify({ type: "module" }));
  symlinkSync(join(root, "node_modules"), join(cwd, "node_modules"));
  const script = blocks.find(({ notes }) => notes.includes("postgres"))?.text ?? "";
  const env = { ...process.env, DATABASE_URL: await startPostgres(), ADRIFT: await builtCommand() };

  const { status, out, err } = await endOf(
    spawn("sh", ["-ec", script.replace("npx adrift", 'node "$ADRIFT"')], { cwd, env }),
  );

  expect(status, out + err).toBe(0);
  expect(out).toContain("VALID");
});
