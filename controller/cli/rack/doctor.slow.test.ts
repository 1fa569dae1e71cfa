import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { usePatientClock } from "../../../device/mqtt/patient-clock.fixture.ts";
import { startStandIns } from "../../../test/client/stand-in.fixture.ts";
import { createTestShell, type TestShell } from "../../base/shell.fixture.ts";

usePatientClock();

let shell: TestShell;

beforeEach(() => {
  shell = createTestShell();
  // Tests must not see cuts that are recorded on this machine.
  vi.stubEnv("XDG_STATE_HOME", join(shell.folder, "state"));
});
afterEach(() => {
  vi.unstubAllEnvs();
  shell.remove();
});

describe("adrift doctor", () => {
  it("given an empty folder, then only this machine is checked", async () => {
    const { status, out } = await shell.adrift(["doctor"]);
    expect(out).toMatch(/^this machine +ok +Node: v/);
    expect(out).toMatch(/\nNothing is wrong\./);
    expect(status).toBe(0);
  });

  it("given a bench without addresses, then the rack is reported as not checked", async () => {
    const { status, out } = await shell.adrift(["doctor", "--bench", "five-boards"]);
    expect(out).toMatch(/brokers +not checked +.*no rack\s+to\s+check/);
    expect(status).toBe(0);
  });

  it("given an invalid bench file, then each problem has its line, and this machine is checked anyway", async () => {
    writeFileSync(join(shell.folder, "bench.yaml"), "boards: 2\ntiming: soon\n");
    const { status, out } = await shell.adrift(["doctor"]);
    expect(out).toMatch(/wrong +\.\/bench\.yaml:2:\d+: /);
    expect(out).toMatch(/Node: v/);
    expect(status).toBe(1);
  });

  it("given --report and a wrong bench with passwords, then the report has the bench and the findings, but no password", async () => {
    const bench = "name: room-12 # admin / hunter1\npassword: hunter2\npasswordFile: switch.txt\ntiming: hunter3\n";
    writeFileSync(join(shell.folder, "bench.yaml"), bench);
    writeFileSync(join(shell.folder, "switch.txt"), "hunter3\r\n");
    for (const _ of ["creates", "replaces"]) {
      const { status, out } = await shell.adrift(["doctor", "--json", "--report", "report.md"]);
      expect([status, JSON.parse(out).bench]).toEqual([1, null]);
    }
    const report = readFileSync(join(shell.folder, "report.md"), "utf8");
    expect(report).toMatch(/Adrift \d.*Node v.*bench\.yaml:2.*name: room-12\n/s);
    expect(report).not.toContain("hunter");
    for (const name of ["bench.yaml", ".", "missing/report.md"]) {
      expect(await shell.adrift(["doctor", "--report", name])).toMatchObject({ status: 64, out: "" });
    }
    expect(readFileSync(join(shell.folder, "bench.yaml"), "utf8")).toBe(bench);
  });

  it("given a missing file, then the status is 64", async () => {
    const { status, err } = await shell.adrift(["doctor", "--bench", "./rack.yaml"]);
    expect({ status, err }).toEqual({ status: 64, err: "./rack.yaml: there is no such file.\n" });
  });

  it("given relays, then it warns before it opens them that this heals their cables", async () => {
    const relays = "{ name: relays, driver: relay, serialPort: /dev/no-such-port, firmware: adrift }";
    const cable = '{ name: pi-1, ends: [pi-1, "switch:1"], cutter: "relays:1" }';
    writeFileSync(join(shell.folder, "relays.yaml"), `boards: 1\ncutters: [${relays}]\ncables: [${cable}]\n`);
    const { err } = await shell.adrift(["doctor", "--bench", "relays.yaml"]);
    expect(err).toBe("Opening relays heals all cables there, except those that a run uses.\n");
  });

  it("given a damaged ledger of cuts, then it reports a problem", async () => {
    const ledger = join(shell.folder, "state", "adrift", "cuts");
    mkdirSync(ledger, { recursive: true });
    writeFileSync(join(ledger, "cable-pi-1-00.cut"), "half of an ent");
    const { status, out } = await shell.adrift(["doctor", "--json"]);
    expect(JSON.parse(out)).toMatchObject({ bench: null, wrong: 1, groups: [{ name: "this machine" }] });
    expect(status).toBe(1);
  });

  it("given a rack with a broker but a missing board, then the board is wrong, and everything else is ok", async () => {
    const standIns = await startStandIns(["pi-1"]);
    try {
      const address = new URL(standIns.urls[0] ?? "").host;
      const rack = `
name: table
cluster: ${standIns.cluster}
boards: 2
brokers: [{ name: broker, address: "${address}" }]
cutter: hand
`;
      writeFileSync(join(shell.folder, "rack.yaml"), rack);
      const { status, out } = await shell.adrift(["doctor", "--bench", "rack:./rack.yaml", "--json"]);
      const { groups }: { groups: { name: string; findings: { condition: string; where: string }[] }[] } =
        JSON.parse(out);
      const found = (name: string) => groups.find((group) => group.name === name)?.findings ?? [];
      expect(found("brokers")).toMatchObject([{ condition: "ok", where: `broker (mqtt://${address})` }]);
      expect(found("boards")).toContainEqual(expect.objectContaining({ condition: "wrong", where: "pi-2" }));
      expect(found("cutters")).toMatchObject([{ condition: "ok", where: "hand" }]);
      expect(found("cables")).toMatchObject([{ condition: "ok" }]);
      expect(status).toBe(1);
    } finally {
      await standIns.close();
    }
  });
});
