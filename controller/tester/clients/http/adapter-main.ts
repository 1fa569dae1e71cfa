/** The adapter's process. It is a node to the bench, and a client to the HTTP server that it starts. */

import { writeFileSync } from "node:fs";
import { createInterface } from "node:readline";
import { stringifyExact } from "../../../../device/node/exact-json.ts";
import type { Body, Message } from "../../../../device/node/message.ts";
import { isHttpRequest } from "../../../check/workloads/http-calls.ts";
import type { NodeAddress } from "../../programs/addresses.ts";
import { messageDescriptor } from "../../programs/modules/compiled.ts";
import { type Endpoint, sendRequest } from "./adapter-client.ts";
import type { AdapterInit } from "./adapter-init.ts";
import { startServer } from "./adapter-server.ts";
import { refusedAnswer } from "./exchange.ts";
import { TlsCheck } from "./tls-check.ts";

const [addressesText = "[]", ...command] = process.argv.slice(2);
const addresses: readonly NodeAddress[] = JSON.parse(addressesText);

/** `null` until the server listens. */
let endpoint: Endpoint | null = null;
/** Set by `init`. */
let overdueMs = 0;
const tls = new TlsCheck();

// The server does not inherit the descriptor.
delete process.env["ADRIFT_OUTPUT"];

createInterface({ input: process.stdin })
  .on("line", (line) => void serve(JSON.parse(line)))
  .on("close", () => process.exit());

async function serve({ src, dest, body }: Message): Promise<void> {
  const send = (reply: Body): void =>
    writeFileSync(messageDescriptor, `${stringifyExact({ src: dest, dest: src, body: reply })}\n`);
  const answer = await answerTo(dest, body, (note) => send({ ...note, request: body.msg_id }));
  send({ ...answer, in_reply_to: body.msg_id ?? 0 });
}

async function answerTo(node: string, body: Body, onNote: (note: Body) => void): Promise<Body> {
  if (isHttpRequest(body)) {
    if (endpoint === null) return refusedAnswer;
    return tls.explain(await sendRequest(body, endpoint, { overdueMs, onNote }), endpoint);
  }
  if (body.type !== "init") throw new Error(`The adapter got ${stringifyExact(body)}, which is not an HTTP request.`);
  const init: Body & Partial<AdapterInit> = body;
  overdueMs = init.overdueMs ?? 0;
  const awaitListener = await startServer(command, node, addresses);
  if (init.isBackend !== true) endpoint = await awaitListener();
  return { type: "init_ok" };
}
