/** Debian's ZooKeeper server, to compare answers. */

import { type ChildProcess, spawn } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { reservePort } from "../../controller/base/ports.ts";
import { askWord } from "./programs.fixture.ts";

/** A running server. */
export type RealServer = { readonly address: string; close(): void };

/** Starts a server of its own, without an ensemble. Resolves when it accepts clients. */
export async function startRealServer(): Promise<RealServer> {
  const folder = mkdtempSync(join(tmpdir(), "adrift-zookeeper-"));
  const port = await reservePort();
  mkdirSync(join(folder, "data"));
  const settings = {
    tickTime: 2_000,
    dataDir: join(folder, "data"),
    clientPort: port,
    clientPortAddress: "127.0.0.1",
    maxClientCnxns: 0,
    "admin.enableServer": false,
    extendedTypesEnabled: true,
    "4lw.commands.whitelist": "*",
  };
  const file = join(folder, "zoo.cfg");
  writeFileSync(
    file,
    Object.entries(settings)
      .map(([name, value]) => `${name}=${value}\n`)
      .join(""),
  );
  // The main class, since Debian's script keeps running beside it.
  const classes = "/usr/share/java/zookeeper.jar";
  const extended = "-Dzookeeper.extendedTypesEnabled=true";
  const main = "org.apache.zookeeper.server.quorum.QuorumPeerMain";
  const server: ChildProcess = spawn("java", ["-Xmx256m", extended, "-cp", classes, main, file], { stdio: "ignore" });
  const kill = (): void => void server.kill("SIGKILL");
  // A test run that ends early must not leave the server behind.
  process.once("exit", kill);
  const close = (): void => {
    process.off("exit", kill);
    kill();
    rmSync(folder, { recursive: true, force: true });
  };
  for (let tries = 0; tries < 600; tries += 1) {
    if (await accepts(port)) return { address: `127.0.0.1:${port}`, close };
    if (server.exitCode !== null) break;
    await new Promise((resolve) => setTimeout(resolve, 100));
  }
  close();
  throw new Error("Debian's ZooKeeper server has not started.");
}

async function accepts(port: number): Promise<boolean> {
  // A server that still starts answers with a sentence.
  return (await askWord(`127.0.0.1:${port}`, "srvr")).startsWith("Zookeeper version");
}
