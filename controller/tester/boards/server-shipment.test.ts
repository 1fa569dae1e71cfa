import { mkdirSync, realpathSync, symlinkSync, truncateSync } from "node:fs";
import { join } from "node:path";
import { expect, test, vi } from "vitest";
import { temporaryFolder } from "../../../test/folders.fixture.ts";
import { writeProject } from "../programs/project.fixture.ts";
import { packServer } from "./server-shipment.ts";

function project(files: { readonly [path: string]: string }): string {
  const folder = realpathSync(temporaryFolder());
  writeProject(folder, files);
  return folder;
}

async function shipped(words: readonly string[], folder: string, warn = vi.fn()): Promise<readonly string[]> {
  const { files } = await packServer(words, folder, false, warn);
  return files.map(({ path, link }) => (link === undefined ? path : `${path} -> ${link}`)).toSorted();
}

test("a server gets the files of its folder, without results, hidden files and secrets", async () => {
  const folder = project({ "server.py": "", "pages/a.html": "", ".env": "", "tls.pem": "", "runs/1/run.json": "" });
  expect(await shipped(["python3", "server.py"], folder)).toEqual(["pages/a.html", "server.py"]);
});

test("it gets the packages that it imports or depends on, but not those for development", async () => {
  const folder = project({
    "package.json": '{ "dependencies": { "declared": "1" }, "devDependencies": { "linter": "1" } }',
    "server.mjs": 'import "imported";',
    "node_modules/imported/package.json": '{ "dependencies": { "indirect": "1" } }',
    ...Object.fromEntries(
      ["imported", "indirect", "declared", "linter"].map((name) => [`node_modules/${name}/index.js`, ""]),
    ),
  });
  expect(await shipped(["node", "server.mjs"], folder)).toEqual([
    "node_modules/declared/index.js",
    "node_modules/imported/index.js",
    "node_modules/imported/package.json",
    "node_modules/indirect/index.js",
    "package.json",
    "server.mjs",
  ]);
});

test("modules and packages above its folder keep their places", async () => {
  const folder = project({
    "api/server.js": 'require("../shared/log.js"); require("hoisted");',
    "shared/log.js": "",
    "other/server.js": "",
    "node_modules/hoisted/index.js": "",
  });
  const paths = ["api/server.js", "node_modules/hoisted/index.js", "shared/log.js"];
  expect(await shipped(["node", "server.js"], join(folder, "api"))).toEqual(paths);
});

test("the script of `npm start` brings the commands and packages that it names", async () => {
  const folder = project({
    "package.json": JSON.stringify({ scripts: { start: "npm run serve", serve: "run --import=hook/all server.ts" } }),
    "server.ts": "",
    "node_modules/runner/cli.js": "",
    "node_modules/hook/all.js": "",
  });
  mkdirSync(join(folder, "node_modules/.bin"));
  symlinkSync("../runner/cli.js", join(folder, "node_modules/.bin/run"));
  expect(await shipped(["npm", "start"], folder)).toEqual([
    "node_modules/.bin/run -> ../runner/cli.js",
    "node_modules/hook/all.js",
    "node_modules/runner/cli.js",
    "package.json",
    "server.ts",
  ]);
});

test("a server with a syntax error is sent, and reports that itself", async () => {
  expect(await shipped(["node", "server.js"], project({ "server.js": "(" }))).toEqual(["server.js"]);
});

test("too much in its folder is a warning, and too much in its command an error", async () => {
  const folder = project({ "server.js": "", "large.jar": "" });
  truncateSync(join(folder, "large.jar"), 65 << 20);
  const warn = vi.fn();
  expect(await shipped(["node", "server.js"], folder, warn)).toEqual(["server.js"]);
  expect(warn).toHaveBeenCalledWith(expect.stringContaining("runs without the other files in its folder"));
  await expect(shipped(["java", "-jar", "large.jar"], folder)).rejects.toThrow("with 65 MiB, but boards accept");
  const { files } = await packServer(["java", "-jar", "large.jar"], folder, true, warn);
  expect(files).toMatchObject([{ path: "server.js" }, { path: "large.jar", source: join(folder, "large.jar") }]);
});
