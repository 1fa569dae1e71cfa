/** The commands of the guide "Real servers" and of lab 20, with Debian's servers. */

import { cpSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import { startAdrift } from "../controller/base/adrift-process.fixture.ts";
import { netnsParts } from "../controller/bench/netns/requirements.fixture.ts";
import { repeatAfterStall, stallIn } from "../controller/bench/stalls.fixture.ts";
import { blocksOf, readDocument, root } from "./documents.ts";
import { useTemporaryFolder } from "./folders.fixture.ts";
import { lacks } from "./parts.fixture.ts";

const clients = ["kazoo", "redis", "psycopg2"].map((name) => `/usr/lib/python3/dist-packages/${name}`);
const servers = ["etcd", "redis-server", "/usr/share/java/zookeeper.jar", "/usr/lib/postgresql"];
const guide = commandsIn("docs/guide/real-servers.md");
const lab = commandsIn("docs/labs/20-the-real-thing/README.md");
const labFolder = "my-labs/20-the-real-thing";
const statuses: Readonly<Record<string, number>> = { valid: 0, invalid: 1, unknown: 2 };

function commandsIn(path: string): readonly string[] {
  const lines = blocksOf(readDocument(path)).flatMap(({ text }) => text.trim().split("\n"));
  return lines.map((line) => line.replace(/^sudo npx .*?adrift /, ""));
}

describe.skipIf(lacks(...netnsParts, "python3", ...servers, ...clients))("real servers on a netns bench", () => {
  const folder = useTemporaryFolder();
  const readLatest = (name: string) => readFileSync(join(folder, "runs/latest", name), "utf8");
  beforeAll(async () => {
    cpSync(join(root, "device/program/adapters"), folder, { recursive: true });
    await adrift("lab 20 --once");
    cpSync(join(folder, "master-cut.yaml"), join(folder, labFolder, "master-cut.yaml"));
  });

  async function adrift(line: string): Promise<{ status: number | null; text: string }> {
    const { status, out, err } = await startAdrift(line.split(" "), { cwd: folder }).ended;
    return { status, text: out + err };
  }

  /**
   * Runs the guide's command with this ending, or the lab's, which differs only in its folder. An invalid run is never repeated.
   * A stall may leave one undecided, or take the time in which a weak setting does its damage.
   */
  async function verdictOf(ending: string, expected: "valid" | "invalid") {
    const shown = guide.find((line) => line.endsWith(ending)) ?? "";
    const line = lab.find((each) => each.replace(`${labFolder}/`, "") === shown) ?? shown;
    return await repeatAfterStall(
      async () => {
        const { status, text } = await adrift(line);
        expect(text).toContain("report.html");
        const document = JSON.parse(readLatest("verdict.json"));
        expect(status, text).toBe(statuses[document.verdict]);
        if (expected === "valid") expect(document.verdict, text).not.toBe("invalid");
        return { ...document, text };
      },
      ({ verdict, promises, caveats }) => {
        const reasons = promises.map(({ reason }: { reason: string }) => reason).join(" ");
        return verdict === expected
          ? null
          : { what: `${ending} is ${verdict}. ${reasons}`, stall: stallIn(...caveats) };
      },
    );
  }

  test("etcd is linearizable under all faults, and its leaders and logs are in the run", async () => {
    const { faults, text } = await verdictOf("etcd.py", "valid");
    expect(faults.map(({ kind }: { kind: string }) => kind)).toEqual(
      expect.arrayContaining(["partition", "power-cut", "noise"]),
    );
    expect(text).toMatch(/█ leads[\s\S]* n\d leads\./);
    expect(readFileSync(join(folder, "etcd.xml"), "utf8")).toContain('failures="0" errors="0"');
    expect(readLatest("n0.log")).toContain("etcdserver");
    expect(JSON.parse(readLatest("run.json")).format).toBe(11);
  });

  test("ZooKeeper is linearizable with reads through its log", async () => {
    expect((await verdictOf("zookeeper.py", "valid")).promises[0].name).toBe("linearizable");
  });

  test.each(["etcd.py serializable", "zookeeper.py local"])("%s returns a stale value", async (adapter) => {
    const [{ name, verdict, calls }] = (await verdictOf(adapter, "invalid")).promises;
    expect([name, verdict]).toEqual(["linearizable", "invalid"]);
    expect(calls).toContainEqual(expect.objectContaining({ request: expect.objectContaining({ type: "read" }) }));
  });

  test("Redis loses what its master acknowledged during the cut, and the loss is counted", async () => {
    const { promises, advice } = await verdictOf("master-cut.yaml --bench netns", "invalid");
    expect([promises[0].reason, advice]).toEqual([
      expect.stringMatching(/\d+ elements are lost: no node has them/),
      null,
    ]);
  });

  test("after these runs, lab 20 is passed [labs/20-the-real-thing/checks.ts]", async () => {
    const { status, text } = await adrift("lab 20 --once");
    expect(status, text).toBe(0);
    expect(text).toMatch(/^ +Redis +\d+ elements are lost[\s\S]*✓ real ZooKeeper/m);
  });

  test("PostgreSQL is serializable at that level", async () => {
    expect((await verdictOf("postgres.py serializable", "valid")).figures.ok).toBeGreaterThan(20);
  });

  test("at read committed, its anomaly is named", async () => {
    expect((await verdictOf("postgres.py read-committed", "invalid")).promises[0].reason).toMatch(
      /G-single|G2|G1|lost update|internal/i,
    );
  });
});
