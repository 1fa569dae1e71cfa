/** Node's permission model hides the bindings from the preload, and does not know the paths that a test adds. */

import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, expect, test } from "vitest";
import { createModelRuns } from "../../controller/runs/tester/model-runs.fixture.ts";

const { folder, run, write } = createModelRuns();

const flags = "--permission --allow-fs-read=. --allow-net";

beforeAll(() => {
  mkdirSync(join(folder, "node_modules"));
  write("node_modules/status.js", "module.exports = 204;");
  write(
    "model.mjs",
    `export default { initial: 0, step: (state) => ({ state, output: { status: 204 } }) };
    export const generate = () => ({ method: "GET", path: "/" });`,
  );
  // It answers rightly only while the model is on.
  write(
    "server.cjs",
    `require("node:fs").writeFileSync(process.env.ADRIFT_DATA + "/started", "");
    const status = process.permission.has("fs.write", "server.cjs") || process.permission.has("child") ? 200 : require("status");
    require("node:http").createServer((_request, response) => response.writeHead(status).end()).listen(process.env.PORT);`,
  );
  const scripts = {
    start: `node -v && node ${flags} server.cjs`,
    options: `NODE_OPTIONS="$NODE_OPTIONS ${flags}" node server.cjs`,
  };
  write("package.json", JSON.stringify({ scripts }));
});

const testOf = (command: string) => run(`test --json --model model.mjs --node-count 1 --time-limit 1 ${command}`);

test.each([`-- node ${flags} server.cjs`, "-- npm start", "-- npm run options"])(
  "a server with a package is valid in real time with `%s`",
  async (command) => {
    const { out } = await testOf(command);
    expect(JSON.parse(out)).toMatchObject({ verdict: "valid", time: "real" });
    expect(out).toContain("runs under Node's permission model");
  },
);

test("the same holds without a probe", async () => {
  expect(JSON.parse((await testOf("--real -- npm start")).out)).toMatchObject({ verdict: "valid" });
});

test("the audit mode denies nothing, so it needs no advice", async () => {
  write(
    "audited.cjs",
    'require("node:http").createServer((_, response) => response.writeHead(require("status")).end()).listen(process.env.PORT);',
  );
  expect(JSON.parse((await testOf("-- node --permission-audit audited.cjs")).out)).toMatchObject({ verdict: "valid" });
});

test("a node that reads messages is valid in real time", async () => {
  write(
    "echo.cjs",
    `require("node:readline").createInterface({ input: process.stdin }).on("line", (line) => {
      const { src, dest, body } = JSON.parse(line);
      console.log(JSON.stringify({ src: dest, dest: src, body: { type: body.type + "_ok", in_reply_to: body.msg_id, echo: body.echo } }));
    });`,
  );
  const { out } = await run("test --json -w echo --node-count 1 --time-limit 1 -- node --permission echo.cjs");
  expect(JSON.parse(out)).toMatchObject({ verdict: "valid", time: "real" });
});

test("flags that Adrift cannot extend get advice instead of a verdict", async () => {
  write("start.sh", `exec node ${flags} server.cjs`);
  const { status, err } = await testOf("-- sh start.sh");
  expect([status, err]).toEqual([64, expect.stringMatching(/permission model would deny.*Give them in the command/s)]);
});
