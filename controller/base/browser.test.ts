import { readFileSync, statSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { temporaryFolder } from "../../test/folders.fixture.ts";
import { openBrowser } from "./browser.ts";

test.skipIf(process.platform === "win32")("the address is not on the command line, but in a private file", async () => {
  const folder = temporaryFolder();
  onTestFinished(() => void vi.unstubAllEnvs());
  for (const name of ["HOME", "TMPDIR"]) vi.stubEnv(name, folder);
  const opener = join(folder, "opener");
  writeFileSync(opener, '#!/bin/sh\nprintf %s "$*" >"$0.arguments"\n', { mode: 0o755 });
  const address = "http://127.0.0.1:2014/token-secret/labs.html#14";

  openBrowser(address, opener);

  const given = () => readFileSync(`${opener}.arguments`, "utf8");
  await expect.poll(given, { timeout: 60_000 }).toMatch(/\.html$/);
  expect(given()).not.toContain("secret");
  expect(readFileSync(given(), "utf8")).toContain(`url=${address}`);
  expect(statSync(dirname(given())).mode & 0o077).toBe(0);
});
