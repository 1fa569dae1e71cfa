/** An HTTP server that uses only Node's own modules, and its model. */

/** The files of a project. `node server.js [bug]` serves one counter, which the first node stores. */
export const counterProject = {
  "server.js": `
const fs = require("node:fs");
const http = require("node:http");
const { text } = require("node:stream/consumers");

const { PORT, ADRIFT_NODE, ADRIFT_NODES, ADRIFT_ADDRESS, ADRIFT_PEERS, ADRIFT_DATA } = process.env;
const [bug] = process.argv.slice(2);
const isFirst = ADRIFT_NODES.split(",")[0] === ADRIFT_NODE;
const path = ADRIFT_DATA + "/log";
const log = fs.openSync(path, "a");
fs.fsyncSync(fs.openSync(ADRIFT_DATA));
fs.fsyncSync(log);
let count = fs.readFileSync(path, "utf8").split("+").length - 1;
console.log("address", ADRIFT_ADDRESS, "peers", ADRIFT_PEERS);

function serve(method) {
  if (method === "GET") return String(count);
  fs.writeSync(log, "+");
  if (bug !== "no-flush") fs.fsyncSync(log);
  count += 1;
  return "";
}

function forward(method) {
  return new Promise((resolve, reject) => {
    const options = { method, agent: false, signal: AbortSignal.timeout(300) };
    const request = http.request("http://" + ADRIFT_PEERS.split(",")[0], options, (response) => resolve(text(response)));
    request.on("error", reject).end();
  });
}

http.createServer(async (request, response) => {
  response.setHeader("content-type", "application/json");
  try {
    response.end(isFirst ? serve(request.method) : await forward(request.method));
  } catch {
    response.statusCode = bug === "loses-writes" && request.method === "POST" ? 200 : 503;
    response.end();
  }
}).listen(PORT);
`,
  "model.mjs": `
export default {
  initial: 0,
  step: (count, { method }) =>
    method === "POST" ? { state: count + 1, output: { status: 200 } } : { state: count, output: { status: 200, body: count } },
};
export const generate = (random) => ({ method: random.pick(["GET", "POST"]), path: "/count" });
`,
};

/** A server in Python for the same model, on one node. */
export const pythonCounter = `
import os
from wsgiref.simple_server import make_server
posts = []
def app(request, respond):
    respond("200 OK", [("content-type", "application/json")])
    if request["REQUEST_METHOD"] == "GET":
        return [b"%d" % len(posts)]
    posts.append(1)
    return []
make_server("", int(os.environ["PORT"]), app).serve_forever()
`;
