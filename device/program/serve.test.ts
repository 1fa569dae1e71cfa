import { PassThrough } from "node:stream";
import { afterEach, expect, test, vi } from "vitest";
import { serve } from "./serve.ts";

afterEach(() => vi.restoreAllMocks());

const handlers = { echo: () => ({ type: "echo_ok" }) };

test.each([
  ["at once", () => handlers],
  ["asynchronously", async () => handlers],
])("given a program that starts %s, then it answers init before the request that follows", async (_, program) => {
  const input = new PassThrough();
  vi.spyOn(process, "stdin", "get").mockReturnValue(input);
  const write = vi.spyOn(process.stdout, "write").mockReturnValue(true);
  serve(program);

  const requests = [
    { type: "init", msg_id: 1, node_id: "n1", node_ids: ["n1"] },
    { type: "echo", msg_id: 2 },
  ];
  input.end(requests.map((body) => `${JSON.stringify({ src: "c1", dest: "n1", body })}\n`).join(""));

  await expect.poll(() => write.mock.calls).toHaveLength(2);
  expect(write.mock.calls.map(([line]) => JSON.parse(line))).toMatchObject([
    { src: "n1", dest: "c1", body: { type: "init_ok", in_reply_to: 1 } },
    { src: "n1", dest: "c1", body: { type: "echo_ok", in_reply_to: 2 } },
  ]);
});
