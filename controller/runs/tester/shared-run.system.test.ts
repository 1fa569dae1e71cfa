/** A failing test of a service that is careless with its secrets. */

import { execFileSync } from "node:child_process";
import { existsSync, readdirSync, readFileSync, renameSync, statSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { createModelRuns } from "./model-runs.fixture.ts";

const { folder, run, write, read } = createModelRuns();

const model = `
  const token = process.env.API_TOKEN;
  export default {
    initial: 0,
    step: (state, { headers }, seen) =>
      ({ state, output: { body: seen?.body, status: headers.authorization === "Bearer " + token ? 200 : 401 } }),
  };
  export const generate = (_random, { index }) =>
    ({ method: "PUT", path: "/keys/" + index, headers: { authorization: "Bearer " + token }, body: { login: btoa("me:" + token) } });`;

const server = `
  import fs from "node:fs";
  import http from "node:http";
  const { STRIPE_SK, DATABASE_URL } = process.env;
  console.log("x".repeat(985), STRIPE_SK, "\\n", new URL(DATABASE_URL), "amqp://me:FakeInCode4@queue.invalid");
  fs.writeFileSync("cache-" + STRIPE_SK, DATABASE_URL);
  http.createServer(({ url }, response) => {
    response.writeHead(url === process.env.BROKEN ? 404 : 200).end("y".repeat(30) + STRIPE_SK);
  }).listen(process.env.PORT);`;

const command = "test --model model.mjs --node-count 1 --concurrency 1 --time-limit 1 --rate 4";
const printed: string[] = [];
const json = async (line: string) => JSON.parse((await run(`${line} --json`)).out);

beforeAll(async () => {
  write("model.mjs", model);
  write("server.mjs", server);
  write(
    ".env",
    "STRIPE_SK=sk_FakeStripe1_abcdefghij\nDATABASE_URL=postgres://me:FakeDb2@db.invalid/shop\nDB_PASSWORD=invalid",
  );
  vi.stubEnv("API_TOKEN", "FakeToken3");
  vi.stubEnv("BROKEN", "/keys/0");
  for (const options of ["--log-stderr --log-net-send --junit junit.xml", "--json"]) {
    const { out, err } = await run(
      `${command} ${options} --before-each PGPASSWORD=FakeReset5 -- node --env-file=.env server.mjs`,
    );
    printed.push(out, err);
  }
});
afterAll(() => vi.unstubAllEnvs());

test("no file of the run and no output has a secret", () => {
  const names = readdirSync(folder, { recursive: true, encoding: "utf8" }).filter((name) =>
    /^(?:runs|junit)/.test(name),
  );
  const files = names.filter((name) => statSync(join(folder, name)).isFile());
  const texts = [...files.map((name) => readFileSync(join(folder, name), "utf8")), ...printed, ...names];
  expect(texts.flatMap((text) => text.match(/.{0,40}(?:sk_F|Fake[A-Z]|RmFrZ|Zha2V|GYWtl).{0,20}/g) ?? [])).toEqual([]);
  expect(JSON.parse(read("verdict.json")).verdict).toBe("invalid");
  expect(read("n0.log")).toContain("[secret:STRIPE_SK]");
  expect(read("files/n0/project/cache-[secret-STRIPE_SK]")).toBe("[secret:DATABASE_URL]");
});

test("Git ignores the runs, but not the user's own files beside them", () => {
  write("runs/notes.txt", "");
  execFileSync("git", ["init", "-q"], { cwd: folder });
  expect(execFileSync("git", ["status", "-suall", "runs"], { cwd: folder, encoding: "utf8" })).toBe(
    "?? runs/notes.txt\n",
  );
});

test("a replay names the variable that it lacks, and is the same with it", async () => {
  expect((await run("replay latest")).err).toMatch(/Set ADRIFT_SECRET_1 as in the test.*\n.*PGPASSWORD=\[secret:/);
  vi.stubEnv("ADRIFT_SECRET_1", "FakeReset5");
  expect(await json("replay latest")).toMatchObject({ same: true });
  vi.stubEnv("API_TOKEN", "FakeOther6");
  expect((await run("replay latest")).out).toMatch(/^DIFFERENT.*API_TOKEN.* must be set as in the test/s);
  vi.stubEnv("API_TOKEN", undefined);
  expect((await run("replay latest")).err).toContain("Set API_TOKEN as in the test");
  vi.stubEnv("API_TOKEN", "FakeToken3");
});

test("the stored faults repeat the run", async () => {
  vi.stubEnv("ADRIFT_SECRET_1", "FakeReset5");
  const { fingerprint } = JSON.parse(read("run.json"));
  expect(await json("run runs/latest/faults.yaml")).toMatchObject({ fingerprint });
  expect(read("experiment.yaml") + read("run.json")).not.toContain("Fake");
  expect(await json("replay latest")).toMatchObject({ same: true });
});

test("a check has the verdict of the run, or none if the model needs a missing secret", async () => {
  vi.stubEnv("BROKEN", "");
  await run(`${command} -- node --env-file=.env server.mjs`);
  const check = "check runs/latest/history.jsonl --model model.mjs";
  expect((await run(check)).out).toMatch(/^VALID/);
  renameSync(join(folder, ".env"), join(folder, "gone"));
  expect((await run(check)).out).toMatch(/^VALID/);
  await run("open latest --export page");
  expect(existsSync(join(folder, "page/index.html"))).toBe(true);
  vi.stubEnv("API_TOKEN", undefined);
  expect((await run(check)).out).toMatch(/^UNKNOWN.*API_TOKEN/s);
});
