import { expect, test } from "vitest";
import { findInvocation, type Start } from "./find-invocation.ts";

const byNpx = { npm_command: "exec", PATH: "/project/node_modules/.bin:/usr/bin" };
const windows = { platform: "win32", folder: "C:\\project" } as const;

test.each<[string, string, Partial<Start> & { script: string }]>([
  ["a global installation", "adrift", { script: "/usr/bin/adrift" }],
  ["a global installation in a script of npm", "adrift", { script: "/usr/bin/adrift", environment: byNpx }],
  ["npx in a project", "npx adrift", { script: "/project/node_modules/.bin/adrift", environment: byNpx }],
  [
    "npx in a checkout, which links it into its cache",
    "npx adrift",
    {
      script: "/cache/_npx/1f/node_modules/.bin/adrift",
      realScript: "/project/bin/adrift.mjs",
      environment: { ...byNpx, PATH: "/cache/_npx/1f/node_modules/.bin" },
    },
  ],
  [
    "npx without a project",
    "npx adrift-raft",
    { script: "/cache/_npx/1f/node_modules/.bin/adrift", environment: byNpx },
  ],
  [
    "npm start in a checkout",
    "npx adrift",
    { script: "/project/bin/adrift.mjs", environment: { npm_command: "start", npm_package_name: "adrift-raft" } },
  ],
  ["the link of a project", "./node_modules/.bin/adrift", { script: "/project/node_modules/.bin/adrift" }],
  ["node in a checkout", "node bin/adrift.mjs", { script: "/project/bin/adrift.mjs" }],
  ["node with a checkout elsewhere", "node '/a b/bin/adrift.mjs'", { script: "/a b/bin/adrift.mjs" }],
  [
    "a global installation on Windows",
    "adrift",
    {
      ...windows,
      script: "C:\\npm\\node_modules\\adrift-raft\\bin\\adrift.mjs",
      environment: { PATH: "C:\\Windows;c:\\NPM\\" },
    },
  ],
  [
    "npx in a project on Windows",
    "npx adrift",
    {
      ...windows,
      script: "C:\\project\\node_modules\\adrift-raft\\bin\\adrift.mjs",
      environment: { ...byNpx, PATH: "C:\\project\\node_modules\\.bin" },
    },
  ],
  ["node on Windows", 'node "D:\\a b\\bin\\adrift.mjs"', { ...windows, script: "D:\\a b\\bin\\adrift.mjs" }],
])("given %s, then hints begin with %s", (_, words, start) => {
  const usual = { folder: "/project", environment: { PATH: "/usr/bin" }, platform: "linux" } as const;
  expect(findInvocation({ ...usual, realScript: start.script, ...start })).toBe(words);
});
