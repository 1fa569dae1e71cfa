/** The runs that each release records for the upgrade tests, and the files that they need. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Release } from "./release.fixture.ts";
import { isAfter, isSince, type ReleaseName } from "./stored.fixture.ts";

/** The content of `short.yaml`. */
export const experiment = `name: short
bench: three-boards
duration: 6s
workload: { clients: 2, operationsPerSecond: 5 }
faults:
  - { fault: cut, target: leader, at: 1s, for: 2s }
  - { fault: transfer-leadership, target: a follower, at: 5s }
expect: [linearizable, exactly-once]
`;

const echo = "export default () => ({ echo: ({ echo }) => ({ echo }) });\n";

/** A counter in a file, whose asynchronous writes take virtual time. */
const counter = `import { appendFile, readFile } from "node:fs/promises";
const file = process.env.ADRIFT_DATA + "/count";
let latest = appendFile(file, "");
export default () => ({
  next() {
    latest = latest.then(() => appendFile(file, "x")).then(() => readFile(file));
    return latest.then(({ length }) => ({ value: length }));
  },
});
`;

const counterModel = `export default { initial: 0, step: (count) => ({ state: count + 1, output: count + 1 }) };
export const generate = () => ({ type: "next" });
`;

/** An HTTP server that asks the other node before it responds. */
const relay = `import { createServer } from "node:http";
const ask = () => fetch("http://" + process.env.ADRIFT_PEERS + "/peer", { signal: AbortSignal.timeout(300) });
createServer(async ({ url }, response) => {
  if (url !== "/peer") response.statusCode = await ask().then(({ status }) => status, () => 503);
  response.end();
}).listen(process.env.PORT);
`;

const relayModel = `export default { initial: null, step: (state) => ({ state, output: { status: 200 } }) };
export const generate = () => ({ method: "GET", path: "/" });
`;

/** An HTTP server that counts in Redis, and responds with the count in a header. It never repeats a command. */
const tickets = `import { createServer } from "node:http";
import { connect } from "node:net";
import { createInterface } from "node:readline";
const { hostname, port } = new URL(process.env.REDIS_URL);
createServer((_request, response) => {
  const redis = connect(port, hostname).on("error", () => {});
  response.statusCode = 503;
  redis.on("close", () => response.end()).write("INCR tickets\\r\\n");
  createInterface(redis).on("error", () => {}).once("line", (line) => {
    if (line.startsWith(":")) response.writeHead(201, { location: "/" + line.slice(1) });
    redis.destroy();
  });
}).listen(process.env.PORT);
`;

const ticketsModel = `export default {
  initial: 1,
  step: (next) => ({ state: next + 1, output: { status: 201, headers: { location: "/" + next } } }),
};
export const generate = () => ({ method: "POST", path: "/" });
`;

/** The programs and model files by their names. A model file has the name of its run. */
export function programsOf({ name, folder }: Release): Readonly<Record<string, string>> {
  return {
    "echo.mjs": echo,
    "counter.mjs": counter,
    "model.mjs": counterModel,
    "relay.mjs": relay,
    "http.mjs": relayModel,
    ...(isAfter(name, "f32f27a2") && {
      "tickets.mjs": tickets,
      "backing.mjs": ticketsModel,
      "raft.ts": readFileSync(join(folder, "docs/labs/19-your-own-raft/answer/raft.ts"), "utf8"),
    }),
  };
}

/** The arguments of `adrift`, by the name of the run that they record. */
export function commandsOf(release: ReleaseName): Readonly<Record<string, string>> {
  return {
    simulated: "run short.yaml",
    local: "run short.yaml --bench local:three-boards",
    fuzz: "fuzz --mutant allows-two-changes-at-once",
    ...(isSince(release, "6f41f11") && {
      lock: "run lock-holder-cut",
      test: "test -w echo --node-count 2 --time-limit 1 echo.mjs",
    }),
    ...(isSince(release, "06df1a3b") && {
      model: "test --model model.mjs --node-count 1 --concurrency 2 --rate 2 --nemesis all counter.mjs",
    }),
    ...(isSince(release, "f32f27a2") && {
      http: "test --model http.mjs --node-count 2 --rate 2 --nemesis partition -- node relay.mjs",
    }),
    ...(isAfter(release, "f32f27a2") && {
      backing:
        "test --model backing.mjs --with redis --node-count 1 --rate 4 --nemesis reset,failover --nemesis-interval 2 --time-limit 10 -- node tickets.mjs",
      stage: "test --stage split --schedule unsaved,busy,drop,write:A,cas:A,rewrite:A,heal,agree raft.ts",
    }),
  };
}
