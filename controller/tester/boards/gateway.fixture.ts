/** A service that needs most of what a model file can declare. */

/**
 * The node n1 is a gateway, which answers 401 until it has warmed up. The others are backends that serve no HTTP. The argument
 * `never-ready` or `ready-once` breaks the warm-up.
 */
const server = `
  import { existsSync, writeFileSync } from "node:fs";
  import { createServer } from "node:http";
  const { ADRIFT_NODE: node, ADRIFT_DATA: data, PORT: port } = process.env;
  const isBroken = process.argv[2] === "never-ready" || (process.argv[2] === "ready-once" && existsSync(data + "/ready"));
  let isWarm = false;
  setInterval(() => (isWarm = !isBroken), 300);
  const routes = {
    "/health": (_, response) => (writeFileSync(data + "/ready", ""), response.end()),
    "/login": (_, response) => response.setHeader("Set-Cookie", ["a=1", "b=2"]).setHeader("x-pid", process.pid).end(),
    "/me": (request, response) => response.setHeader("ETag", request.headers.cookie).end(),
    "/events": (_, response) => response.setHeader("content-type", "text/event-stream").write("data: hello\\n\\n"),
  };
  const serve = (request, response) => (isWarm ? routes[request.url](request, response) : response.writeHead(401).end());
  if (node === "n1") createServer(serve).listen(port);`;

const model = `
  const outputs = { "/login": {}, "/me": { headers: { etag: "a=1; b=2" } }, "/events": { body: [{ data: "hello" }] } };
  export default { initial: null, step: (state, { path }) => ({ state, output: { status: 200, ...outputs[path] } }) };
  export const generate = (_, { index, calls }) => {
    const cookies = calls.find(({ input, outcome }) => input.path === "/login" && outcome === "ok")?.output.headers["set-cookie"];
    if (cookies === undefined) return { method: "POST", path: "/login" };
    const me = { method: "GET", path: "/me", headers: { cookie: cookies.join("; ") } };
    return index % 2 === 0 ? me : { method: "GET", path: "/events", readEvents: 1 };
  };
  export const finalReads = () => [{ method: "GET", path: "/events", readEvents: 1 }];
  export const nodesWithClients = ["n1"];
  export const readinessRequest = { method: "GET", path: "/health" };`;

/** The files of its project. */
export const gatewayProject = { "gateway.mjs": server, "gateway-model.mjs": model } as const;
