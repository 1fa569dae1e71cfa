import { X509Certificate } from "node:crypto";
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join, sep } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { parseBench } from "../../../hardware/bench.ts";
import { createTestShell, type TestShell } from "../../base/shell.fixture.ts";
import { recordSshLogin } from "../../bench/keys/ssh-logins.ts";
import { decideBootstrap } from "../../bench/setup/cards/card-record.ts";

let shell: TestShell;
beforeEach(() => {
  shell = createTestShell();
});
afterEach(() => shell.remove());

function textOf(path: string): string {
  return readFileSync(join(shell.folder, path), "utf8");
}

describe("adrift init", () => {
  it("given an empty folder, then it creates a bench with all keys, and prints the next step", async () => {
    const { status, out, err } = await shell.adrift(["init", "rack", "--bench", "three-boards"]);
    expect({ status, err }).toEqual({ status: 0, err: "" });
    expect(out).toContain("new: authority, pi-1, pi-2, pi-3, broker, controller, client\n");
    expect(out).toContain("Next: npx adrift up --bench rack/bench.yaml --keys rack/keys\n".replaceAll("/", sep));
    expect(textOf("rack/bench.yaml")).toContain("name: three-boards");
    expect(textOf("rack/.gitignore")).toBe("keys/\nruns/\n.adrift/\n");
    expect(readdirSync(join(shell.folder, "rack/keys"))).toHaveLength(14);
  });

  it("given boards on a home router, then it prints all commands up to the first run, which work from this folder", async () => {
    const { out } = await shell.adrift(["init", "home", "--bench", "three-pis"]);
    const file = join("home", "bench.yaml");
    expect(out.match(/(?<=^ {2}npx adrift ).*/gm)).toEqual([
      ...[1, 2, 3].map((number) => `flash pi-${number} --bench ${file} --image FILE --drive DRIVE`),
      `adopt USER@pi-1.local USER@pi-2.local USER@pi-3.local --bench ${file}`,
      `run cut-leader --bench rack:${file}`,
    ]);
    expect(await shell.adrift(["run", "cut-leader", "--bench", `rack:${file}`, "--dry-run"])).toMatchObject({
      status: 0,
    });
  });

  it("given a bench with addresses, then certificates include them, also after a change, and the next step is the cards", async () => {
    const bench = (address: string): void =>
      writeFileSync(
        join(shell.folder, "bench.yaml"),
        `name: lab\nboards: [{ name: pi-1, address: 192.168.7.11 }, pi-2]\nbrokers: [{ name: broker, address: ${address} }]\n`,
      );
    bench("192.168.7.2");
    const first = await shell.adrift(["init"]);
    expect(first.out).toContain("Next: npx adrift flash pi-1 --bench bench.yaml --image FILE");
    expect(first.out).not.toContain("adrift up");
    expect(first.out).toContain(
      "copy only bench.yaml, keys/authority.pem, keys/broker.pem, keys/broker.key.pem to it.\n".replaceAll("/", sep),
    );
    const key = textOf("keys/broker.key.pem");
    bench("192.168.7.3:8884");
    const second = await shell.adrift(["init"]);
    expect(second).toMatchObject({ status: 0, err: "" });
    expect(second.out).toContain("  new certificate: broker\n");
    expect(textOf("keys/broker.key.pem")).toBe(key);
    expect(new X509Certificate(textOf("keys/broker.pem")).checkIP("192.168.7.3")).toBe("192.168.7.3");
    bench("192.168.7.300");
    expect(await shell.adrift(["init"])).toMatchObject({ status: 64, err: expect.stringContaining("192.168.7.300") });
  });

  it("given a bench, when init runs again for a client, then only the client's key is new", async () => {
    await shell.adrift(["init", "rack"]);
    const key = textOf("rack/keys/pi-1.key.pem");
    const { out } = await shell.adrift(["init", "rack", "--client", "anna", "--json"]);
    expect(JSON.parse(out)).toMatchObject({
      bench: "five-boards",
      keys: { made: ["anna"], certified: [], warnings: [] },
    });
    expect(textOf("rack/keys/pi-1.key.pem")).toBe(key);
  });

  it("given a rack, when init runs for a client, then it names that client's files, and advises no cards", async () => {
    await shell.adrift(["init", "rack", "--bench", "three-pis"]);
    const { out } = await shell.adrift(["init", "rack", "--client", "anna"]);
    const files = "rack/bench.yaml, rack/keys/authority.pem, rack/keys/anna.pem, rack/keys/anna.key.pem";
    expect(out).toContain(`Give anna only these files: ${files.replaceAll("/", sep)}\n`);
    expect(out).toContain("npx adrift open --bench rack\n");
    expect(out).not.toMatch(/card|flash/);
  });

  it("given a rack whose boards were flashed or adopted, then it advises cards only for the others", async () => {
    await shell.adrift(["init", "--bench", "three-pis"]);
    const bench = parseBench(textOf("bench.yaml"), "bench.yaml");
    decideBootstrap(shell.folder, bench, ["pi-1"], null).note("pi-1", new Date());
    recordSshLogin(shell.folder, "pi-2", "pi");
    expect((await shell.adrift(["init"])).out.match(/flash \S+/g)).toEqual(["flash pi-3"]);
    recordSshLogin(shell.folder, "pi-3", "pi");
    expect((await shell.adrift(["init"])).out).toMatch(/\nNext: npx adrift doctor\n$/);
    rmSync(join(shell.folder, "keys"), { recursive: true });
    expect((await shell.adrift(["init"])).out).toMatch(/\nNext: give the boards the new keys/);
  });

  it("given an existing bench.yaml and .gitignore, then only missing lines are added", async () => {
    writeFileSync(join(shell.folder, "bench.yaml"), "name: mine\nboards: [ada, bob, cleo]\n");
    writeFileSync(join(shell.folder, ".gitignore"), "/runs/\nnotes.txt");
    const { status, out } = await shell.adrift(["init"]);
    expect(status).toBe(0);
    expect(out).toContain("bench.yaml  mine, 3 boards, unchanged");
    expect(textOf("bench.yaml")).toBe("name: mine\nboards: [ada, bob, cleo]\n");
    expect(textOf(".gitignore")).toBe("/runs/\nnotes.txt\nkeys/\n.adrift/\n");
  });

  it("given a folder with another bench, then nothing is changed", async () => {
    writeFileSync(join(shell.folder, "bench.yaml"), "boards: 3\n");
    const { status, err } = await shell.adrift(["init", "--bench", "two-switches"]);
    expect(status).toBe(64);
    expect(err).toMatch(/^bench\.yaml already describes a bench\. Leave out --bench/);
    expect(existsSync(join(shell.folder, "keys"))).toBe(false);
  });

  it("given a file instead of a folder or the reverse, then the error names it", async () => {
    writeFileSync(join(shell.folder, "file"), "");
    expect((await shell.adrift(["init", "file"])).err).toMatch(/^file: this is a file/);
    mkdirSync(join(shell.folder, "rack", "bench.yaml"), { recursive: true });
    expect((await shell.adrift(["init", "rack"])).err).toMatch(/^rack[/\\]bench\.yaml: this is a folder/);
    mkdirSync(join(shell.folder, "other"));
    writeFileSync(join(shell.folder, "other", "keys"), "");
    expect((await shell.adrift(["init", "other"])).err).toMatch(/keys: the name is taken/);
  });

  it("given invalid arguments, then the status is 64, and nothing is created", async () => {
    for (const args of [
      ["--days", "0"],
      ["--bench", "five-bords"],
      ["--client", "pi-1"],
      ["--host", "a b"],
    ]) {
      expect({ args, status: (await shell.adrift(["init", "rack", ...args])).status }).toEqual({ args, status: 64 });
    }
    expect(existsSync(join(shell.folder, "rack", "bench.yaml"))).toBe(false);
  });
});
