import { spawn } from "node:child_process";
import { expect, test } from "vitest";

const program = `
  import { serve } from "./device/program/index.ts";
  serve((node) => {
    const repeat = () => node.after(10, repeat);
    repeat();
    return { echo: ({ echo }) => ({ echo }) };
  });
`;

test("given a program with a timer that never ends, when its input ends, then it has answered, and its process ends", async () => {
  const node = spawn(process.execPath, ["--input-type=module", "--eval", program]);
  const send = (body: object) => node.stdin.write(`${JSON.stringify({ src: "c1", dest: "n1", body })}\n`);
  send({ type: "init", msg_id: 1, node_id: "n1", node_ids: ["n1"] });
  send({ type: "echo", msg_id: 2, echo: "hello" });
  node.stdin.end();
  const output = (await node.stdout.setEncoding("utf8").toArray()).join("");
  const answers = output
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line).body);
  expect(answers).toEqual([
    { type: "init_ok", in_reply_to: 1 },
    { type: "echo_ok", in_reply_to: 2, echo: "hello" },
  ]);
});

/** What a program that waits at its start and in its handler prints for `init` and an immediate request. */
async function bodiesOfAsyncEcho(init: object) {
  const source = `import { serve } from "./device/program/serve.ts";
    serve(async () => (await new Promise(setImmediate), { echo: async ({ echo }) => ({ echo: await echo }) }));`;
  const node = spawn(process.execPath, ["--input-type=module", "--eval", source]);
  const bodies = [
    { type: "init", msg_id: 1, node_id: "n1", node_ids: ["n1"], ...init },
    { type: "echo", msg_id: 2, echo: "hello" },
  ];
  node.stdin.end(bodies.map((body) => `${JSON.stringify({ src: "c1", dest: "n1", body })}\n`).join(""));
  const lines = (await node.stdout.setEncoding("utf8").toArray()).join("").trim().split("\n");
  return lines.map((line) => JSON.parse(line).body);
}

test("given no preload, then an early request is answered after init, without turns", async () => {
  expect(await bodiesOfAsyncEcho({})).toEqual([
    { type: "init_ok", in_reply_to: 1 },
    { type: "echo_ok", in_reply_to: 2, echo: "hello" },
  ]);
});

test("given an offer of turns but not the bench's environment, then an asynchronous program asks for real time", async () => {
  const request = { type: "turns", obstacle: expect.stringContaining("lacks ADRIFT_SEED") };
  expect(await bodiesOfAsyncEcho({ turns: true })).toContainEqual(request);
});
