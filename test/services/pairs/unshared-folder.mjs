/**
 * A store with a file for each key in `./data`, which was written for one machine, and now runs on three.
 * Bug: each node serves its own folder, as if it were shared. A read at another node misses a write, without any fault.
 */

import fs from "node:fs";
import { basename } from "node:path";
import { ask, flush, isPrimary, isRepaired, primary, serve, valueResponse } from "../kit.mjs";

fs.mkdirSync("data", { recursive: true });
flush(".");
// After a crash, the last rename may still be unflushed, and reads must not depend on it.
flush("data");

function handle({ method, path, body }) {
  const file = `data/${basename(path)}`;
  if (method === "GET") return valueResponse(fs.existsSync(file) ? JSON.parse(fs.readFileSync(file, "utf8")) : null);
  fs.writeFileSync(`${file}.tmp`, JSON.stringify(body.value), { flush: true });
  fs.renameSync(`${file}.tmp`, file);
  flush("data");
  return { status: 204 };
}

serve((request) => (isRepaired && !isPrimary ? ask(primary, request) : handle(request)));
