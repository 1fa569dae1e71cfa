import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { temporaryFolder } from "../../../test/folders.fixture.ts";
import { commandText } from "../../base/command-text.ts";
import { isHttpRequest } from "../../check/workloads/http-calls.ts";
import { Restorer } from "./restore.ts";
import { Secrets } from "./secrets.ts";
import { hideInYaml } from "./yaml.ts";

const secretsIn = (environment: NodeJS.ProcessEnv, ...commands: string[][]) =>
  new Secrets({ folders: [], environment, commands });
const restorerIn = (environment: NodeJS.ProcessEnv) => new Restorer({ folders: [], environment });

test.each([
  ["STRIPE_SK", "sk_fake_51Habc", "[secret:STRIPE_SK]"],
  ["INNOCENT", "swordfish", "[secret:INNOCENT]"],
  ["DB_PASS", "ab12", "[secret:DB_PASS]"],
  ["GITHUB_TOKEN", "ghs_fake1234", "[secret:GITHUB_TOKEN]"],
  ["SIGNING", "/Fake9abc/Def+ghi==", "[secret:SIGNING]"],
  ["SENTRY_DSN", "https://fake12ab@o1.invalid/5", "[secret:SENTRY_DSN]"],
  ["HOOK", "https://hooks.invalid/services/Fake1abcd", "[secret:HOOK]"],
  ["DB_PASSWORD", "postgres", "postgres"],
  ["API_KEY", "1", "1"],
  ["GITHUB_JOB", "some-long-job", "some-long-job"],
  ["LEVEL", "debug", "debug"],
  ["PEERS", "db.invalid:5432,10.0.0.1:80", "db.invalid:5432,10.0.0.1:80"],
  ["API_URL", "http://localhost:3000/v1/orders", "http://localhost:3000/v1/orders"],
  ["DATA", import.meta.dirname, import.meta.dirname],
])("%s=%s is stored as %s", (name, value, stored) => {
  expect(secretsIn({ [name]: value }).hide(`has ${value}.`)).toBe(`has ${stored}.`);
});

const password = `Fake"pä ss/<w&rd>'99Zq`;
const base64 = (text: string) => Buffer.from(text).toString("base64");

test.each([
  ["JSON", JSON.stringify(JSON.stringify({ password }))],
  ["HTML", "Fake&quot;pä ss/&lt;w&amp;rd&gt;&#39;99Zq"],
  ["a URL", `/login?p=${encodeURIComponent(password)}`],
  ["a form", new URLSearchParams({ password }).toString()],
  ...["a:", "ab:", "abc:"].map((user) => ["Basic authentication", `Basic ${base64(user + password)}`]),
  ["hexadecimal", Buffer.from(password).toString("hex")],
  ["a text that is cut off", `it is ${password.slice(0, 6)}… and …${password.slice(-4)}`],
  ["the first chunk", `it is ${password.slice(0, 11)}`],
  ["the last chunk", `${password.slice(11)} it was`],
])("a secret in %s is hidden, and comes back", (_name, body) => {
  const hidden = secretsIn({ PW: password }).hideIn({ body });
  expect(hidden.body).toMatch(/\[secret:PW:/);
  // What is left is the test's own text, and in base64 the user's name.
  expect(hidden.body.replaceAll(/\[secret:.*?\]/g, "")).not.toMatch(/Fake|99Zq|ss\/|\w{11}/);
  expect(restorerIn({ PW: password }).require(hidden)).toEqual({ body });
});

test.each([
  ["postgres://me:postgres@db/app", "postgres://me:[secret:ADRIFT_SECRET_1]@db/app"],
  [
    "redis://:a@x,redis://:b@y,redis://:a@z",
    "redis://:[secret:ADRIFT_SECRET_1]@x,redis://:[secret:ADRIFT_SECRET_2]@y,redis://:[secret:ADRIFT_SECRET_1]@z",
  ],
  ["amqp://me:Fake1…", "amqp://me:[secret:ADRIFT_SECRET_1]…"],
  ["me:x@tcp(db:3306)/app", "me:[secret:ADRIFT_SECRET_1]@tcp(db:3306)/app"],
  ["host=db password='a b' user=me", "host=db password='[secret:ADRIFT_SECRET_1]' user=me"],
  ["Password=x;Server=db;", "Password=[secret:ADRIFT_SECRET_1];Server=db;"],
  ["jdbc:postgresql://db/app?password=x&ssl=1", "jdbc:postgresql://db/app?password=[secret:ADRIFT_SECRET_1]&ssl=1"],
  ["http://n0:8080/users/me@example.org"],
  ["user=me&password=generated17"],
  ['psql "postgres://me:$PW@db"'],
])("without any variable, %s is stored as it should be", (text, stored = text) => {
  expect(secretsIn({}).hide(text)).toBe(stored);
});

test.each([
  "PGPASSWORD=x psql -c 'delete from t'",
  "PGPASSWORD='x y' psql",
  "mysql -u me -px shop",
  "redis-cli -p 6380 -a x flushall",
  "curl -u me:x -X DELETE localhost",
  'curl -H "Authorization: Bearer x" localhost',
  "reset --db-password x",
  "STRIPE_SK=x1234567890abcdefghijk reset",
])("the password in the command %s is hidden, and a replay asks for it", (beforeEach) => {
  const commandLine = commandText(["adrift", "test", "--before-each", beforeEach]);
  const hidden = secretsIn({}, [beforeEach]).hideIn({ options: { beforeEach }, commandLine });
  expect(JSON.stringify(hidden)).not.toContain("x");
  expect(() => restorerIn({}).require(hidden)).toThrow(/Set ADRIFT_SECRET_1 .*\n.* stands for in: .*\[secret:ADRIFT/);
  const [value] = /x[\w ]*?(?='| [-psfr]|"|$)/.exec(beforeEach) ?? [];
  expect(restorerIn({ ADRIFT_SECRET_1: value }).require(hidden).options).toEqual({ beforeEach });
});

test.each(["message", "invalid", "write", "1000", "status"])(
  "the password %s changes only what a program has made",
  (word) => {
    const own = { kind: "message", verdict: "invalid", atUs: 1000, fingerprint: "a1000b", status: "status" };
    const body = { type: "write", message: 1000, status: 200 };
    const hidden = secretsIn({ PASSWORD: word }).hideIn({ ...own, body: { ...body, value: word } });
    expect(hidden).toEqual({ ...own, body: { ...body, value: "[secret:PASSWORD]" } });
    expect(secretsIn({ PASSWORD: word }).hide(`<p class="${word}">`, "syntax")).toBe(`<p class="${word}">`);
  },
);

test("a request with a secret as its path is still an HTTP request", () => {
  const request = { type: "GET /", method: "GET", path: "/Fake1Token" };
  const hidden = secretsIn({ TOKEN: "Fake1Token" }).hideIn({ request });
  expect(isHttpRequest(hidden.request)).toBe(true);
  expect(restorerIn({ TOKEN: "Fake1Token" }).require(hidden)).toEqual({ request });
});

test("any data comes back as it was, so different values stay different", async () => {
  const environment = { A_KEY: "Fake1Token", B_KEY: "Fake1Token22", C_KEY: "word", URL: "x://me:Fake%403@h/d" };
  const [secrets, restorer] = [secretsIn(environment), restorerIn(environment)];
  const parts = [
    ...Object.values(environment),
    "Fake@3",
    "Fake1",
    "oken22",
    "…",
    " ",
    "]",
    "[secret:",
    "[secret:A_KEY]",
  ];
  const text = fc.array(fc.constantFrom(...parts)).map((some) => some.join(""));
  await fc.assert(
    fc.property(fc.dictionary(text, text, { noNullPrototype: true }), (value) => {
      const hidden = secrets.hideIn({ body: { value } });
      expect(JSON.stringify(hidden)).not.toMatch(/Fake1Token|Fake%403/);
      expect(restorer.require(hidden)).toEqual({ body: { value } });
    }),
  );
});

test("a binary file keeps its length", () => {
  const hidden = secretsIn({ PW: "Fäke1234" }).hideInFile(Buffer.from("\0Fäke1234\0x://me:pw@h"));
  expect(hidden.toString()).toBe("\0*********\0x://me:**@h");
});

test("an experiment still parses, and a bench loses the password in its comment", () => {
  const text = "program: [node, s.js, duration]\nduration: 1s # community: fake\n";
  const hidden = hideInYaml(text, secretsIn({ PW: "duration" }));
  expect(parse(hidden)).toEqual({ program: ["node", "s.js", "[secret:PW]"], duration: "1s" });
  expect(hidden).toContain("# community: ***");
});

test("the variables of all files of a project count, even those that another source overrides", () => {
  const top = temporaryFolder();
  const files = {
    ".git/HEAD": "",
    ".env": "ABOVE=Fake0value",
    "app/.env": "\uFEFFexport A='Fake1value'\r\nB=Fake2#value",
    "app/.env.local": "A=Fake3value",
    "app/config/test.env": "C: Fake4value",
    "app/my settings": "D=Fake5value",
    "app/settings": "E=Fake6value",
    "app/package.json": '{ "scripts": { "start": "node --env-file settings ." } }',
    "app/.env.example": "F=your-key-here",
  };
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(top, name)), { recursive: true });
    writeFileSync(join(top, name), text);
  }
  const project = { folders: [join(top, "app")], commands: [["node", "--env-file=my settings"]], environment: {} };
  const line = "Fake0value Fake1value Fake2#value Fake3value Fake4value Fake5value Fake6value your-key-here";
  const hidden = new Secrets(project).hideIn({ line });
  expect(hidden.line).toBe(
    "[secret:ABOVE] [secret:A] [secret:B:.env] [secret:A:.env.local] [secret:C] [secret:D] [secret:E] your-key-here",
  );
  expect(new Restorer(project).require(hidden)).toEqual({ line });
  expect(restorerIn({ A: "other" }).require({ line: "[secret:A:.env.local]" })).toEqual({ line: "other" });
});

test("a value that a model has loaded with dotenv comes back without the model", () => {
  const folders = [temporaryFolder()];
  const value = String.raw`Fake \"1\" value`;
  writeFileSync(join(...folders, ".env"), `KEY="${value}"`);
  const hidden = new Secrets({ folders, environment: { KEY: value } }).hideIn({ value });
  expect(hidden.value).toBe("[secret:KEY:.env]");
  expect(new Restorer({ folders, environment: {} }).require(hidden)).toEqual({ value });
});
