/** Checks the systemd units of a board with systemd-analyze, which needs no running systemd. */

import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { lacks } from "../../../test/parts.fixture.ts";

const images = fileURLToPath(new URL("../../../hardware/image/", import.meta.url));

let folder: string;
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), "adrift-units-"));
  for (const unit of ["adrift.service", "adrift-first-boot.service"]) {
    // The path of Node differs on this machine, and a missing program is an error.
    const text = readFileSync(join(images, unit), "utf8").replaceAll("/opt/adrift/bin/node", process.execPath);
    writeFileSync(join(folder, unit), text);
  }
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

function analyze(args: readonly string[]): { readonly status: number | null; readonly text: string } {
  const { status, stdout, stderr } = spawnSync("systemd-analyze", args, { encoding: "utf8", cwd: folder });
  return { status, text: stdout + stderr };
}

describe.skipIf(lacks("systemd-analyze"))("the units of a board", () => {
  it.each(["adrift.service", "adrift-first-boot.service"])("%s is valid", (unit) => {
    expect(analyze(["verify", "--man=no", join(folder, unit)])).toEqual({ status: 0, text: "" });
  });

  it("have an exposure of at most 2.0 of 10", () => {
    const { text } = analyze(["security", "--offline=true", "--no-pager", join(folder, "adrift.service")]);
    const score = Number(/exposure level for adrift\.service: ([\d.]+)/.exec(text)?.[1] ?? Number.NaN);
    console.log(`adrift.service: exposure ${score} of 10`);
    expect(score).toBeLessThanOrEqual(2);
  });
});
