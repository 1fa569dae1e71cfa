import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { lacks } from "../../../../test/parts.fixture.ts";
import { startAdrift } from "../../../base/adrift-process.fixture.ts";
import { reservePort } from "../../../base/ports.ts";
import { createTestShell } from "../../../base/shell.fixture.ts";
import { readPortAddresses, readUpFile } from "../../../bench/local/up-file.ts";

describe.skipIf(lacks("kcat"))("adrift topics on three boards with keys", () => {
  const shell = createTestShell();
  const cwd = shell.folder;
  const children: ChildProcess[] = [];

  async function adrift(line: string, ...more: readonly string[]): Promise<string> {
    const { status, out, err } = await shell.adrift([...line.split(" "), ...more]);
    return `${status} ${out}${err}`.replaceAll(/ +/g, " ").trimEnd();
  }

  function kcatArguments(line: string): readonly string[] {
    const files = { ca: "authority", certificate: "client", key: "client.key" };
    const keys = Object.entries(files).map(([kind, file]) => `-Xssl.${kind}.location=keys/${file}.pem`);
    return ["-b", readPortAddresses(cwd, "kafka").join(), "-Xsecurity.protocol=ssl", ...keys, ...line.split(" ")];
  }

  beforeAll(async () => {
    await adrift("init . --bench three-boards");
    const up = ["up", "--keys", "keys", "--port", String(await reservePort())];
    children.push(startAdrift(up, { cwd }).child);
    await vi.waitUntil(() => readUpFile(cwd), { timeout: 120_000 });
  });

  afterAll(async () => {
    for (const child of children.reverse()) if (child.kill("SIGINT")) await once(child, "exit");
    shell.remove();
  });

  test("it creates a topic once, and refuses more replicas than boards", async () => {
    await expect.poll(() => adrift("topics groups")).toBe("0 There are no groups.");
    const create = "topics create orders --partitions 2 --config retention.ms=1h --timeout 1m";
    expect(await adrift(create)).toBe("0 ok");
    expect(await adrift(create)).toBe("1 The topic was not created. Topic 'orders' already exists.");
    expect(await adrift("topics create big --replicas 4 --timeout 1m")).toMatch(/^1 .* from 1 to 3 in this cluster/);
    expect(await adrift("topics create t --config retention.ms=1MB --timeout 1m")).toMatch(
      /^1 .* must be a whole number/,
    );
    expect(await adrift("topics describe orders")).toContain("\nretention.ms 3600000 (not the default)\n");
    await expect.poll(() => adrift("topics")).toMatch(/^0 TOPIC .*\norders 2 3 0 0$/);
  });

  test("it shows a group's lag and members, and their names stay text", async () => {
    const produce = (input: string) => execFileSync("kcat", kcatArguments("-P -t orders -p 0"), { cwd, input });
    const consume = kcatArguments("-G a\u001b[2J\nb -Xclient.id=c\u001b[2J -Xauto.offset.reset=earliest -q orders");
    const lag = () => adrift("topics lag", "a\u001b[2J\nb");
    produce("tea\n");
    execFileSync("kcat", ["-e", ...consume], { cwd });
    produce("cake\nsoup\n");
    await expect.poll(() => adrift("topics groups")).toBe("0 GROUP STATE\na\\u001b[2J\\u000ab Empty");
    await expect.poll(lag).toMatch(/^0 .*: Empty, 0 members\n.*\norders 0 1 3 2 -\norders 1 - 0 - -$/);
    const consumer = spawn("kcat", ["-Xauto.commit.interval.ms=100", ...consume], { cwd, stdio: "ignore" });
    children.push(consumer);
    await expect.poll(lag, { interval: 500 }).toMatch(/Stable, 1 member\n.*\norders 0 3 3 0 c\\u001b\[2J\n/);
    consumer.kill("SIGKILL");
    await once(consumer, "exit");
  });

  test("when a partition's leader is cut off, it shows the next one; without a majority, one board's copy", async () => {
    const firstPartition = async () => {
      const { out } = await shell.adrift(["topics", "describe", "orders", "--json"]);
      return JSON.parse(out).result?.partitions[0];
    };
    const { leader, replicas } = await firstPartition();
    const others = replicas.filter((board: string) => board !== leader);
    await adrift(`cut ${leader} --for 10m`);
    await expect.poll(firstPartition).toMatchObject({ replicas, isr: others, start: 0, highWatermark: 3 });
    await adrift(`cut ${others[0]} --for 10m`);
    await expect
      .poll(() => adrift("topics describe orders --timeout 1s"))
      .toMatch(/^2 .* \? \?\n.*may be outdated\.$/s);
    await expect.poll(() => adrift("topics delete orders --timeout 1s")).toMatch(/^1 The topic was not deleted\./);
    await adrift("heal");
    await expect.poll(firstPartition).toMatchObject({ isr: replicas, highWatermark: 3 });
  });

  test("it deletes a topic", async () => {
    expect(await adrift("topics delete orders --timeout 1m")).toBe("0 ok");
    await expect.poll(() => adrift("topics --json")).toBe('0 {"op":"list","type":"ok","result":[],"unknown":[]}');
  });
});
