import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { createTestShell } from "../../base/shell.fixture.ts";

const { folder, adrift, remove } = createTestShell();
afterAll(remove);

/** A single node without turns, which leads a new term at each start. */
const node = `
require("node:readline").createInterface({ input: process.stdin }).on("line", (line) => {
  const { src, dest: id, body } = JSON.parse(line);
  const send = (dest, body) => console.log(JSON.stringify({ src: id, dest, body }));
  const term = (body.saved ?? 0) + 1;
  send("bench", { type: "save", state: term });
  send("bench", { type: "raft_role", role: "leader", term });
  send("bench", { type: "raft_vote", term, for: id });
  send(src, { type: "init_ok", in_reply_to: body.msg_id });
});
`;

test("in real time, a stage reads the reports, and a node gets its saved state back", async () => {
  writeFileSync(join(folder, "node.js"), node);
  const line = "test --json --real --stage elect --schedule crash:A,start:A --node-count 1 -- node node.js";
  const { verdict, time, promises } = JSON.parse((await adrift(line.split(" "))).out);
  expect([verdict, time]).toEqual(["valid", "real"]);
  expect(promises[0].reason).toContain("2 leaders");
});
