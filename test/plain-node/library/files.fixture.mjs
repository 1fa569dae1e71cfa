/** File operations in each of Node's forms, and their effects on timestamps. */

import fs from "node:fs";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { finished } from "node:stream/promises";
import { promisify } from "node:util";
import { block, outcomeOf } from "./batch.fixture.mjs";

const paths = [".", "a", "b", "d", "d/c", "e", "e/f"];
const timestamps = ["mtime", "ctime", "birthtime"];
/** The kernel's clock for files lags behind, and a virtual machine can stall. */
const toleranceMs = 60_000;

/** @type {Record<string, (name: string, ...args: unknown[]) => unknown>} */
const forms = {
  sync: (name, ...args) => fs[`${name}Sync`](...args),
  callback: (name, ...args) => promisify(fs[name])(...args),
  promise: (name, ...args) => fs.promises[name](...args),
};

/** @type {Record<string, (form: string, path: string, ...args: string[]) => Promise<unknown>>} The operations that `fs` lacks. */
const operations = {
  size: async (form, path) => (await forms[form]("stat", path)).size,
  readFile: (form, path) => forms[form]("readFile", path, "utf8"),
  readdir: async (form, path) => (await forms[form]("readdir", path)).sort(),
  mkdir: async (form, ...args) => (await forms[form]("mkdir", ...args)) !== undefined,
  readStream: (_form, path) => text(fs.createReadStream(path)),
  writeStream: (_form, path, data, flags) => finished(fs.createWriteStream(path, { flags }).end(data)),
  writeOpen: async (form, path, data, flags) => {
    const file = await forms[form]("open", path, flags);
    const use = (name, ...args) => (form === "promise" ? file[name](...args) : forms[form](name, file, ...args));
    try {
      await use("write", data);
      await use("writev", [Buffer.from(data)]);
    } finally {
      await use("close");
    }
  },
};

let folders = 0;

/** Makes a new folder the working directory. */
export function createFolder() {
  const folder = join(process.env.ADRIFT_DATA, String(++folders));
  fs.mkdirSync(join(folder, "d"), { recursive: true });
  process.chdir(folder);
  fs.writeFileSync("a", "old");
  const seen = [];
  return { seen, call, contents, observe: async (operation) => seen.push(await observe(operation)) };
}

/** @type {(form: string, name: string, ...args: unknown[]) => Promise<unknown>} Returns the result or the error. */
async function call(form, name, ...args) {
  try {
    return (await (name in operations ? operations[name](form, ...args) : forms[form](name, ...args))) ?? "ok";
  } catch (error) {
    return outcomeOf(error);
  }
}

function contents() {
  const existing = paths.filter((path) => fs.existsSync(path));
  return existing.map((path) => (fs.statSync(path).isFile() ? [path, fs.readFileSync(path, "utf8")] : path));
}

/** @type {(operation: () => Promise<unknown>) => Promise<unknown[]>} Returns its result, and the timestamps that it has changed. */
async function observe(operation) {
  const before = readTimestamps();
  const startMs = awaitTick();
  const result = await operation();
  const changes = [...readTimestamps()]
    .filter(([name, timeMs]) => timeMs !== before.get(name))
    .map(([name, timeMs]) => {
      if (timeMs >= startMs && Math.abs(timeMs - Date.now()) < toleranceMs) return `${name}: now`;
      // A rename brings the timestamps of another path.
      return `${name}: ${Date.now() - timeMs < toleranceMs ? "earlier" : timeMs}`;
    });
  return [result, ...changes.filter((change) => !change.endsWith("earlier"))];
}

/** @returns {Map<string, number>} By path and field. */
function readTimestamps() {
  const entries = paths
    .filter((path) => fs.existsSync(path))
    .flatMap((path) => {
      const [stats, exact] = [fs.statSync(path), fs.lstatSync(path, { bigint: true })];
      return timestamps.map((field) => {
        const timeMs = stats[`${field}Ms`];
        const others = [stats[field], exact[field], exact[`${field}Ms`], exact[`${field}Ns`] / 1_000_000n];
        return [
          `${field} of ${path}`,
          others.every((each) => Math.abs(Number(each) - timeMs) <= 1) ? timeMs : Number.NaN,
        ];
      });
    });
  return new Map(entries);
}

/** @returns {number} A timestamp that is later than all so far, and not later than any that follows. */
function awaitTick() {
  const touch = () => {
    fs.writeFileSync("../clock", "x");
    return fs.statSync("../clock").mtimeMs;
  };
  const firstMs = touch();
  for (;;) {
    block(1);
    const timeMs = touch();
    if (timeMs > firstMs) return timeMs;
  }
}
