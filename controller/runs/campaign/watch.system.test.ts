import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, onTestFinished, test } from "vitest";
import { builtCommand } from "../../base/command.fixture.ts";

const root = fileURLToPath(new URL("../../..", import.meta.url));

/** A checkout whose sources a test may change. It has its own cache of compiled modules. */
function copyCheckout() {
  const checkout = mkdtempSync(join(tmpdir(), "adrift-watch-"));
  onTestFinished(() => rmSync(checkout, { recursive: true, force: true, maxRetries: 5 }));
  for (const part of ["device", "hardware", "sim", "controller", "bin", "package.json", "tsconfig.json"]) {
    cpSync(join(root, part), join(checkout, part), { recursive: true });
  }
  mkdirSync(join(checkout, "node_modules"));
  for (const name of readdirSync(join(root, "node_modules")).filter((name) => !name.startsWith("."))) {
    symlinkSync(join(root, "node_modules", name), join(checkout, "node_modules", name), "junction");
  }
  return checkout;
}

test("each save gets a verdict on the new code, also after a syntax error, and Ctrl-C keeps the last status", async () => {
  const checkout = copyCheckout();
  const rules = join(checkout, "device/raft/rules.ts");
  const right = readFileSync(rules, "utf8");
  const options = ["--watch", "--from", "4", "--seeds", "1"];
  const watch = spawn(process.execPath, ["bin/adrift.mjs", "fuzz", ...options], { cwd: checkout });
  onTestFinished(() => void watch.kill());
  let printed = "";
  for (const stream of [watch.stdout, watch.stderr]) stream.on("data", (text) => (printed += text));

  async function nextVerdict() {
    await expect.poll(() => printed).toContain("Save a file in device/ to run again.");
    const verdict = printed;
    printed = "";
    return verdict;
  }

  expect(await nextVerdict()).toMatch(/^CLEAN {2}1 seed, from 4 to 4/);
  writeFileSync(rules, `${right}export const = ;`);
  expect(await nextVerdict()).toContain("device/raft/rules.ts:");
  writeFileSync(rules, right.replace(/(function majorityOf.*\n).*/, "$1  return 1;"));
  expect(await nextVerdict()).toMatch(/^1 FAILED/m);
  watch.kill("SIGINT");
  expect(await once(watch, "exit")).toEqual([1, null]);
});

test("given an installed package, then the error says that watching needs a clone", async () => {
  const { status, stderr } = spawnSync(process.execPath, [await builtCommand(), "fuzz", "--watch"], {
    encoding: "utf8",
  });
  expect({ status, stderr }).toEqual({ status: 64, stderr: expect.stringContaining("in a clone") });
});
