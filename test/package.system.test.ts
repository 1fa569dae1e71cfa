import { execFileSync, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readdirSync, readFileSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterAll, beforeAll, describe, expect, inject, test } from "vitest";
import { cutCableAt, lacksBrowser } from "./browser.fixture.ts";

const root = fileURLToPath(new URL("..", import.meta.url));
const folder = realpathSync(mkdtempSync(join(tmpdir(), "adrift-package-")));
const installed = join(folder, "node_modules/adrift-raft");

beforeAll(() => {
  run("npm", ["pack", "--pack-destination", folder], root);
  const tarball = readdirSync(folder).find((file) => file.endsWith(".tgz")) ?? "no tarball";
  write("package.json", JSON.stringify({ private: true, type: "module" }));
  run("npm", ["install", "--prefer-offline", "--no-audit", "--no-fund", `./${tarball}`]);
});

afterAll(() => rmSync(folder, { recursive: true, force: true }));

describe("given the package, packed and installed in an empty folder", () => {
  test("then the command prints its help", () => {
    expect(run(join(folder, "node_modules/.bin/adrift"), ["--help"])).toContain("Usage: adrift");
  });

  test("then it contains the command's files, but no sources or tests", () => {
    const files = readdirSync(installed, { recursive: true, encoding: "utf8" });
    expect(files).toEqual(
      expect.arrayContaining(["README.md", "LICENSE", "CHANGELOG.md", "dist/hardware/benches/five-boards.yaml"]),
    );
    expect(files.filter((file) => /^dist\/controller\/experiment\/ready\/.+\.yaml$/.test(file))).not.toEqual([]);
    // Labs are files that the learner changes.
    const sources = files.filter((file) => /\.(?:test|suite)\.|(?<!\.d)\.ts$|\.tgz$/.test(file));
    expect(sources.filter((file) => !file.startsWith("dist/docs/labs/"))).toEqual([]);
    expect(files.filter((file) => /release|page\/tab\//.test(file))).toEqual([]);
  });

  test("then the simulator needs only four packages and theirs", () => {
    const packages = readdirSync(join(folder, "node_modules")).filter((name) => !name.startsWith("."));
    const ofCrossSpawn = ["cross-spawn", "isexe", "path-key", "shebang-command", "shebang-regex", "which"];
    expect(packages).toEqual(["adrift-raft", "commander", "yaml", "zod", ...ofCrossSpawn].sort());
    expect(run(process.execPath, [join(installed, "bin/adrift.mjs"), "run", "cut-leader"])).toContain("VALID");
  });

  test("then a command that needs another package names it and says how to install it", () => {
    const up = spawnSync(join(folder, "node_modules/.bin/adrift"), ["up"], { cwd: folder, encoding: "utf8" });
    expect(up.stderr).toContain("This needs the package mqtt, which is not installed");
    expect(up.stderr).toMatch(/npm install --ignore-scripts mqtt@5 aedes@1 /);
    expect(up.status).toBe(1);
  });

  const entrances = ["adrift-raft", "adrift-raft/raft", "adrift-raft/check"];

  test.each(entrances)("then %s can be imported", (entrance) => {
    const names: unknown = JSON.parse(
      run(process.execPath, [
        "--input-type=module",
        "--eval",
        `console.log(JSON.stringify(Object.keys(await import("${entrance}"))));`,
      ]),
    );
    expect(names).not.toEqual([]);
  });

  test("given mqtt beside it, then the client library can be imported", () => {
    run("npm", ["install", "--prefer-offline", "--no-audit", "--no-fund", "--ignore-scripts", "mqtt@5"]);
    expect(run(process.execPath, ["--input-type=module", "--eval", 'await import("adrift-raft/client");'])).toBe("");
  });

  test("then its types are valid in a strict project", () => {
    write("user.ts", 'export * as sim from "adrift-raft";\nexport * as raft from "adrift-raft/raft";\n');
    write("user-check.ts", 'export * as check from "adrift-raft/check";\n');
    write("user-client.ts", 'export * as client from "adrift-raft/client";\n');
    const options = ["--noEmit", "--strict", "--module", "nodenext", "--target", "es2023", "--types", ""];
    const tsc = join(root, "node_modules/typescript/lib/tsc.js");
    expect(run(process.execPath, [tsc, ...options, "user.ts", "user-check.ts", "user-client.ts"])).toBe("");
  });
});

describe.skipIf(lacksBrowser)("given the page of the installed package, in a browser", () => {
  const adrift = join(folder, "node_modules/.bin/adrift");

  test("when `adrift open` serves it, then a click cuts a cable, and Ctrl-C ends the server", async () => {
    const server = spawn(adrift, ["open", "--no-browser"], { cwd: folder, stdio: ["ignore", "pipe", "inherit"] });
    const ended = once(server, "exit");
    const [printed] = await once(server.stdout, "data");
    const [address = ""] = /http:\S+/.exec(String(printed)) ?? [];
    expect(await cutCableAt(address)).toEqual([]);
    server.kill("SIGINT");
    expect(await ended).toEqual([0, null]);
  });

  test("when another web server serves the exported files below a path, then it works too", async () => {
    run(adrift, ["open", "--export", "site/raft"]);
    const server = createServer((request, response) => {
      const path = request.url?.endsWith("/") ? `${request.url}index.html` : request.url;
      response.end(readFileSync(join(folder, `site${path}`)));
    }).listen(0, "127.0.0.1");
    await once(server, "listening");
    const { port } = server.address() as AddressInfo;
    expect(await cutCableAt(`http://127.0.0.1:${port}/raft/`)).toEqual([]);
    server.close();
  });
});

function write(file: string, text: string): void {
  writeFileSync(join(folder, file), text);
}

/** Runs a program and returns its standard output. If it fails, the error contains all output. */
function run(command: string, options: readonly string[], cwd = folder): string {
  try {
    const env = { ...process.env, NODE_EXTRA_CA_CERTS: inject("extraCertificates") };
    return execFileSync(command, options, { cwd, env, encoding: "utf8", stdio: "pipe" });
  } catch (error) {
    const { stdout = "", stderr = "" } = error as { stdout?: string; stderr?: string };
    throw new Error(`${command} ${options.join(" ")} failed:\n${stdout}${stderr}`, { cause: error });
  }
}
