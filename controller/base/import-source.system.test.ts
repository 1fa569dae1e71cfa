import { spawnSync } from "node:child_process";
import { cpSync, mkdirSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { beforeEach, describe, expect, test } from "vitest";
import { temporaryFolder } from "../../test/folders.fixture.ts";

const root = fileURLToPath(new URL("../..", import.meta.url));

describe("given a checkout whose command prints a word from another module", () => {
  let folder = "";
  let checkout = "";
  const writeWord = (code: string) => writeFileSync(join(checkout, "device/word.ts"), code);
  const adrift = (...options) =>
    spawnSync(process.execPath, [...options, join(checkout, "bin/adrift.mjs")], { encoding: "utf8" });

  beforeEach(() => {
    folder = temporaryFolder();
    checkout = join(folder, "checkout");
    for (const made of ["device", "controller/cli"]) mkdirSync(join(checkout, made), { recursive: true });
    for (const file of ["bin", "controller/base/import-source.mjs", "package.json"]) {
      cpSync(join(root, file), join(checkout, file), { recursive: true });
    }
    const main = 'import { word } from "../../device/word.ts";\nprocess.stdout.write(word);\n';
    writeFileSync(join(checkout, "controller/cli/main.ts"), main);
    writeWord('export const word: string = "one";');
    expect(adrift().stdout).toBe("one");
  });

  test("when the module changes, then the next command runs the new code", () => {
    writeWord('export const word: string = "two";');
    expect(adrift().stdout).toBe("two");
  });

  test.each([
    ["18.20.4", 64],
    ["25.9.0", 64],
    ["26.0.0", 0],
    ["27.0.0", 0],
  ])("when Node is %s, then the status is %i", (version, status) => {
    const pretend = `data:text/javascript,Object.defineProperty(process.versions, "node", { value: "${version}" })`;
    const refusal = { stdout: "", stderr: expect.stringMatching(/^Adrift needs Node 26/) };
    expect(adrift("--import", pretend)).toMatchObject({ status, ...(status === 0 ? { stdout: "one" } : refusal) });
  });

  test("when the command waits for something that cannot happen, then it does not report success", () => {
    writeWord("export const word = await new Promise(() => {});");
    expect(adrift().status).toBe(70);
  });

  test("when the cache cannot be written, then the command still runs", () => {
    rmSync(join(checkout, "node_modules"), { recursive: true });
    writeFileSync(join(checkout, "node_modules"), "");
    expect(adrift()).toMatchObject({ status: 0, stdout: "one", stderr: "" });
  });

  test("when the checkout is moved, then its modules find their files in the new place", () => {
    writeWord("export const word: string = import.meta.filename;");
    adrift();
    renameSync(checkout, join(folder, "moved here"));
    checkout = join(folder, "moved here");
    expect(adrift().stdout).toMatch(/moved here.device.word\.ts$/);
  });

  test("when the module gets a syntax error, then the command shows its line, and runs no old code", () => {
    writeWord("\nexport const word = ;");
    expect(adrift()).toMatchObject({ status: 70, stdout: "", stderr: expect.stringContaining("device/word.ts:2") });
  });
});
