import { spawn } from "node:child_process";
import { EventEmitter, once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { describe, expect, test } from "vitest";
import { builtInBench, builtInExperiment } from "../../controller/base/built-in.ts";
import { parseExperiment } from "../../controller/experiment/experiment.ts";
import { allParts } from "../../controller/experiment/parts.ts";
import { Session } from "../../controller/experiment/session.ts";
import { readSite } from "../../controller/page/site.ts";
import type { RunDescription } from "../../controller/page/worker/protocol.ts";
import { parseBench } from "../../hardware/bench.ts";
import { temporaryFolder } from "../folders.fixture.ts";
import { lacks } from "../parts.fixture.ts";

/** Two browsers with different JavaScript engines. */
const browsers = {
  "/usr/bin/chromium": (url: string, profile: string) => [
    "--headless",
    "--no-sandbox",
    `--user-data-dir=${profile}`,
    url,
  ],
  "/usr/bin/firefox-esr": (url: string, profile: string) => ["--headless", "--no-remote", "--profile", profile, url],
};
const untilUs = 12_000_000;

const run: RunDescription = {
  bench: parseBench(builtInBench("five-boards")?.text ?? "", "five-boards.yaml"),
  experiment: parseExperiment(builtInExperiment("cut-leader")?.text ?? "", "cut-leader.yaml"),
  seed: 6,
  mutant: null,
  acts: [],
};

/** A page that runs the worker and reports the fingerprint to this server. */
const page = `<!doctype html><script>
  const worker = new Worker("worker.js");
  worker.onmessage = ({ data }) => fetch("/result/" + (data.fingerprint ?? data.reason));
  worker.postMessage(${JSON.stringify({ type: "run", id: 1, run, sinceUs: null, untilUs })});
</script>`;

describe.each(Object.entries(browsers))("the simulator in %s", (program, argumentsFor) => {
  test.skipIf(lacks(program))("gives the same run as in Node.js", async () => {
    const session = new Session(run.experiment, run.bench, { seed: run.seed }, allParts);
    session.to(untilUs);
    expect(await fingerprintIn(program, argumentsFor)).toBe(session.fingerprint);
  });
});

async function fingerprintIn(
  program: string,
  argumentsFor: (url: string, profile: string) => string[],
): Promise<string> {
  const site = await readSite(null);
  const profile = temporaryFolder();
  const results = new EventEmitter();
  const server = createServer(({ url = "" }, response) => {
    if (url.startsWith("/result/")) results.emit("result", decodeURIComponent(url.slice("/result/".length)));
    const isWorker = url === "/worker.js";
    response.writeHead(200, { "content-type": isWorker ? "text/javascript" : "text/html" });
    response.end(isWorker ? site.get("worker.js")?.content : page);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const { port } = server.address() as AddressInfo;
  const browser = spawn(program, argumentsFor(`http://127.0.0.1:${port}/`, profile), {
    stdio: "ignore",
    detached: true,
  });
  const ended = once(browser, "exit");
  try {
    const [fingerprint] = await once(results, "result");
    return String(fingerprint);
  } finally {
    // The browser's own processes are in its group.
    process.kill(-(browser.pid ?? 0), "SIGKILL");
    await ended;
    server.closeAllConnections();
    server.close();
  }
}
