/** A mirror of nodejs.org on loopback. */

import { hash } from "node:crypto";
import { once } from "node:events";
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Worker } from "node:worker_threads";
import { afterAll, beforeAll, beforeEach, vi } from "vitest";
import { useTemporaryFolder } from "../../../../test/folders.fixture.ts";
import { nodeArchive } from "./node-archive.fixture.ts";

/** Runs in a thread, so that it also answers while a test waits synchronously for a command. */
const server = `
  const { parentPort, workerData: folder } = require("node:worker_threads");
  const { appendFileSync, readFile } = require("node:fs");
  const server = require("node:http").createServer(({ url }, response) => {
    appendFileSync(folder + "/requests", url.split("/").at(-1) + "\\n");
    readFile(folder + url, (error, content) => response.writeHead(error ? 404 : 200).end(content));
  });
  server.listen(0, "127.0.0.1", () => parentPort.postMessage(server.address().port));`;

/** The mirror, and the cache of the commands that use it. */
export type NodeMirror = {
  readonly cache: string;
  /** Makes this the latest release, such as `node-v26.1.0-linux-arm64`. */
  offer(folder: string, archive?: Uint8Array): void;
  /** Replaces a file of the release, or removes it. */
  put(name: string, content: string | null): void;
  /** The names of the files that were requested in this test. */
  requests(): readonly string[];
};

/** Points the commands of this file's tests to a mirror with Node v26.1.0 for arm64. Each test begins with an empty cache. */
export function useNodeMirror(): NodeMirror {
  const top = useTemporaryFolder();
  const release = join(top, "latest-v26.x");
  const mirror: NodeMirror = {
    cache: join(top, "cache"),
    offer(folder, archive = nodeArchive(folder)) {
      writeFileSync(join(release, `${folder}.tar.gz`), archive);
      mirror.put("SHASUMS256.txt", `${hash("sha256", archive)}  ${folder}.tar.gz\n`);
    },
    put: (name, content) =>
      content === null ? rmSync(join(release, name)) : writeFileSync(join(release, name), content),
    requests: () => readFileSync(join(top, "requests"), "utf8").split("\n").slice(0, -1),
  };
  let url: string;

  function reset(): void {
    rmSync(mirror.cache, { recursive: true, force: true });
    mkdirSync(release, { recursive: true });
    writeFileSync(join(top, "requests"), "");
    mirror.offer("node-v26.1.0-linux-arm64");
    vi.stubEnv("NODEJS_ORG_MIRROR", url);
    vi.stubEnv("XDG_CACHE_HOME", mirror.cache);
  }

  beforeAll(async () => {
    const worker = new Worker(server, { eval: true, workerData: top, execArgv: [] });
    const [port] = await once(worker, "message");
    url = `http://127.0.0.1:${port}`;
    reset();
    return () => worker.terminate();
  });
  beforeEach(reset);
  afterAll(() => void vi.unstubAllEnvs());
  return mirror;
}
