/**
 * Measures `adrift check` on Jepsen's registers: `npm run check:measure [-- --peer COMMAND --seconds N]`. The peer gets the path of a
 * `history.edn` as its last argument, and must exit with 0 for valid and 1 for invalid.
 */

import { spawnSync } from "node:child_process";
import { appendFileSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import { grouped } from "../../controller/base/words.ts";
import type { HistoryEvent } from "../../controller/check/history/history.ts";
import { randomHistory } from "../../controller/check/random-history.fixture.ts";
import { createRandom } from "../../device/random.ts";

/** Clients use one key after the other. With 0 values, all are unique. A stale read returns `nil` near the end. */
type Shape = readonly [
  operations: number,
  keys: number,
  clients: number,
  values: number,
  infoPercent: number,
  read?: "stale",
];

const shapes: readonly Shape[] = [
  [10, 1, 5, 5, 0],
  [10_000, 1, 5, 5, 2],
  [10_000, 1, 10, 5, 10],
  [10_000, 1, 30, 5, 0],
  [100_000, 1, 5, 5, 0],
  [1_000, 1, 5, 5, 2, "stale"],
  [1_000, 1, 50, 5, 0, "stale"],
  [10_000, 1, 50, 0, 10],
  [100_000, 500, 5, 5, 2],
  [1_000_000, 5_000, 5, 5, 2],
];

const { values: options } = parseArgs({
  options: { peer: { type: "string" }, seconds: { type: "string", default: "20" } },
});
const adrift = [process.execPath, fileURLToPath(new URL("../../bin/adrift.mjs", import.meta.url)), "check"];
const commands = options.peer === undefined ? [adrift] : [adrift, options.peer.split(" ")];
const folder = mkdtempSync(join(tmpdir(), "adrift-measure-"));
try {
  console.log(
    `| operations | keys | clients | values | info | verdict | Adrift |${commands.length > 1 ? " peer |" : ""}`,
  );
  for (const shape of shapes) {
    const [operations, keys, clients, values, infoPercent, read] = shape;
    const path = join(folder, `${shape.join("-")}.edn`);
    writeHistory(path, shape);
    const times = commands.map((command) => measure([...command, path], read === "stale" ? 1 : 0));
    const about = [grouped(operations), grouped(keys), clients, values || "unique", `${infoPercent} %`];
    console.log(`| ${[...about, read === "stale" ? "invalid" : "valid", ...times].join(" | ")} |`);
  }
} finally {
  rmSync(folder, { recursive: true });
}

function writeHistory(path: string, [operations, keys, clients, values, indefinitePercent, read]: Shape): void {
  const usual = { keys: 1, mix: { read: 1, write: 1, cas: 1 }, failPercent: 0, appendResults: false };
  const random = createRandom(1);
  for (let key = 0; key < keys; key += 1) {
    const events = randomHistory(random, {
      ...usual,
      operations: operations / keys,
      clients,
      values,
      indefinitePercent,
    });
    const stale = read && events.slice(0.95 * events.length).find(({ op, type }) => op === "read" && type === "ok");
    appendFileSync(
      path,
      events.map((event) => lineOf(event === stale ? { ...event, result: null } : event, key)).join(""),
    );
  }
}

/** As in Jepsen, a cas that does not swap fails. */
function lineOf({ process, type, op, value, result, atUs }: HistoryEvent, key: number): string {
  const pair = JSON.stringify([key, op === "read" ? result : value])
    .replaceAll(",", " ")
    .replaceAll("null", "nil");
  const [client = 0, generation = 0] = process.slice(1).split(".").map(Number);
  const rest = `:process ${client + 100 * generation}, :time ${(key * 1e6 + atUs) * 1e3}`;
  return `{:type :${result === false ? "fail" : type}, :f :${op}, :value ${pair}, ${rest}}\n`;
}

/** The wall time of the whole command. */
function measure([program = "", ...args]: readonly string[], wanted: number): string {
  const startedMs = performance.now();
  const { status, signal, error } = spawnSync(program, args, {
    timeout: Number(options.seconds) * 1_000,
    stdio: "ignore",
  });
  if (status === wanted) return `${((performance.now() - startedMs) / 1_000).toFixed(2)} s`;
  if (signal === "SIGTERM") return `over ${options.seconds} s`;
  process.exitCode = 1;
  return `FAILED: ${error?.message ?? signal ?? `status ${status}`}`;
}
