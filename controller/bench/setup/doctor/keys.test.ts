import { chmodSync, cpSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, beforeEach, describe, expect, it } from "vitest";
import { platform } from "../../../../device/board/platform.ts";
import { keyFiles } from "../../../../device/mqtt/read-keys.ts";
import { parseBench } from "../../../../hardware/bench.ts";
import { temporaryFolder, useTemporaryFolder } from "../../../../test/folders.fixture.ts";
import { certify, validityFrom } from "../../keys/certificates.ts";
import { fillKeyFolder } from "../../keys/key-folder.ts";
import { authorityFile, rosterOf } from "../../keys/roster.ts";
import type { Finding } from "./finding.ts";
import { checkKeys } from "./keys.ts";

const bench = parseBench("boards: 2\n", "bench.yaml");
const dayMs = 86_400_000;
/** Keys that are valid for long, made once. */
const good = useTemporaryFolder();
let base = "";
let folder = "";

beforeAll(async () => {
  await fill(good, 800);
});

beforeEach(() => {
  base = temporaryFolder();
  folder = join(base, "keys");
});

describe("the keys beside a bench", () => {
  it("given a folder made by adrift init, then all keys are ok, and their expiry is reported", () => {
    cpSync(good, folder, { recursive: true });
    expect(findingsOf()).toMatchObject([
      { condition: "ok", what: expect.stringMatching(/^4 names, valid until 20\d\d-/) },
    ]);
  });

  it("given a certificate that starts after its authority, then a board that is behind would reject it", async () => {
    cpSync(good, folder, { recursive: true });
    const read = (file: string): string => readFileSync(file, "utf8");
    const [own, files] = [keyFiles(folder, authorityFile), keyFiles(folder, "broker")];
    const authority = { certificate: read(own.certificate), privateKey: read(own.privateKey) };
    const validity = { ...validityFrom(new Date(), 800), notBefore: new Date("2024-05-06") };
    const subject = { name: "broker", servesAt: ["localhost"] };
    writeFileSync(files.certificate, await certify(authority, subject, read(files.privateKey), validity));
    expect(findingsOf()).toMatchObject([
      { condition: "warning", where: "broker", what: expect.stringContaining("before 2024-05-06 rejects") },
    ]);
  });

  it("given certificates that expire within a month, then each is reported with its date", async () => {
    await fill(folder, 20);
    const findings = findingsOf();
    expect(findings.map(({ condition, where }) => `${condition} ${where}`)).toEqual(
      ["pi-1", "pi-2", "broker", "controller"].map((name) => `warning ${name}`),
    );
    expect(findings[0]?.advice).toMatch(/Delete .*pi-1\.pem, keep .*pi-1\.key\.pem, run "npx adrift init"/);
  });

  it.runIf(platform.hasFileModes)(
    "given a private key that others may read, then that is wrong, the authority's too",
    () => {
      cpSync(good, folder, { recursive: true });
      chmodSync(keyFiles(folder, "pi-2").privateKey, 0o644);
      chmodSync(keyFiles(folder, "authority").privateKey, 0o640);
      expect(findingsOf()).toMatchObject([
        { condition: "wrong", where: "pi-2", what: expect.stringContaining("chmod 600") },
        { condition: "wrong", where: "authority", advice: expect.stringContaining("chmod 600") },
      ]);
    },
  );

  it("given a board without keys here, then it may have them on its card; a controller needs them here", () => {
    cpSync(good, folder, { recursive: true });
    for (const name of ["pi-1", "controller"]) {
      rmSync(keyFiles(folder, name).certificate);
      rmSync(keyFiles(folder, name).privateKey);
    }
    expect(findingsOf()).toMatchObject([
      { condition: "warning", where: "pi-1" },
      { condition: "wrong", where: "controller" },
    ]);
  });

  it("given a folder without its authority, then only that is reported", () => {
    cpSync(good, folder, { recursive: true });
    rmSync(keyFiles(folder, "authority").certificate);
    expect(findingsOf()).toMatchObject([{ condition: "wrong", where: "authority" }]);
  });

  it("given no keys at all, then it matters whether others reach the brokers", () => {
    expect(findingsOf()).toMatchObject([{ condition: "ok" }]);
    expect(findingsOf(true)).toMatchObject([{ condition: "warning", advice: expect.stringContaining("adrift init") }]);
  });
});

function findingsOf(isOpenToOthers = false): readonly Finding[] {
  return checkKeys(bench, folder, { now: new Date(), isOpenToOthers });
}

async function fill(folder: string, days: number): Promise<void> {
  const subjects = rosterOf(bench, { clients: [], hosts: [] });
  const now = new Date(Date.now() - dayMs);
  await fillKeyFolder(folder, { authorityName: "authority of a test", subjects, days, now });
}
