/** A small HTTP service with one bug for each kind of failure, and its model. */

/** `node server.mjs BUG` keeps counters in a file. Its first node has the data, and the others forward requests to it. */
export const counterServer = `
import fs from "node:fs";
import http from "node:http";
import { setTimeout as sleep } from "node:timers/promises";

const bug = process.argv[2];
const { ADRIFT_DATA, ADRIFT_NODE, ADRIFT_PEERS, PORT } = process.env;
const hasRestarted = fs.existsSync(ADRIFT_DATA + "/counts.log");
const file = fs.openSync(ADRIFT_DATA + "/counts.log", "a+");
fs.fsyncSync(file);
const counts = new Map();
for (const key of fs.readFileSync(file, "utf8").split("\\n")) counts.set(key, (counts.get(key) ?? 0) + 1);
console.log(hasRestarted ? "restarted" : "listening");
if (bug === "race") console.log("<b>no markup</b>");
let served = 0;

async function increment(key) {
  const before = counts.get(key) ?? 0;
  if (bug === "race") await sleep(400);
  fs.writeSync(file, "\\n" + key + "\\n");
  if (bug !== "no-flush") fs.fsyncSync(file);
  counts.set(key, before + 1);
  console.log("stored", key, before + 1);
}

async function forward({ method, url }) {
  const send = () => fetch("http://" + ADRIFT_PEERS.split(",")[0] + url, { method, signal: AbortSignal.timeout(300) });
  const response = await send().catch((error) => {
    console.log("no answer from n0:", error.message);
    if (bug === "retry") return send();
    throw error;
  });
  return [response.status, await response.text()];
}

async function serve(request) {
  if (ADRIFT_NODE !== "n0") return forward(request);
  if (bug === "no-recovery" && hasRestarted && request.method === "POST") return [503, '{"error":"the lock file exists"}'];
  if (request.method === "POST") await increment(request.url);
  return [200, JSON.stringify({ count: counts.get(request.url) ?? 0 })];
}

http.createServer(async (request, response) => {
  served += 1;
  if (bug === "throw" && served === 3) request.session.touch();
  if (bug === "hang" && served === 3) return console.log("waiting for the lock");
  const [status, body] = await serve(request).catch(() => [503, "{}"]);
  response.writeHead(status, { "content-type": "application/json" }).end(body);
}).listen(PORT);
`;

/** The model of that service, with two counters below a path. */
export function counterModel(path = "/counters", body = "undefined"): string {
  return `
export default {
  initial: 0,
  step(before, { method }) {
    const count = method === "POST" ? before + 1 : before;
    return { state: count, output: { status: 200, body: { count } } };
  },
  partition: ({ path }) => path,
};
const paths = ["${path}/1", "${path}/2"];
export const generate = (random) => ({ method: "POST", path: random.pick(paths), body: ${body} });
export const finalReads = () => paths.map((path) => ({ method: "GET", path }));
`;
}
