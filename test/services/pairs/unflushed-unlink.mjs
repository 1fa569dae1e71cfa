/**
 * A job queue with a spool file for each job. A worker enters a job in the ledger, and then removes its file.
 * Bug: the removal is not flushed. A power cut brings files back, and their jobs are applied twice.
 */

import { randomUUID } from "node:crypto";
import fs from "node:fs";
import { data, flush, isRepaired, openLog, repeat, serve, valueResponse } from "../kit.mjs";

const totals = new Map();
const ledger = openLog(({ path, amount }) => totals.set(path, (totals.get(path) ?? 0) + amount));

function enqueue(job) {
  const file = `${data}/${randomUUID()}`;
  fs.writeFileSync(`${file}.tmp`, JSON.stringify(job), { flush: true });
  fs.renameSync(`${file}.tmp`, `${file}.job`);
  flush(data);
}

function remove(name) {
  fs.rmSync(`${data}/${name}`, { force: true });
  if (isRepaired) flush(data);
}

// The last process may have stopped between a job's entry and its removal.
if (ledger.records.length > 0) remove(ledger.records.at(-1).name);

repeat("worker", 500, () => {
  const names = fs.readdirSync(data).filter((name) => name.endsWith(".job"));
  for (const name of names) {
    ledger.append([{ name, ...JSON.parse(fs.readFileSync(`${data}/${name}`, "utf8")) }]);
    remove(name);
  }
  if (names.length > 0) console.log(`applied ${names.length} jobs`);
});

serve(({ method, path, body }) => {
  if (method === "GET") return valueResponse(totals.get(path) ?? 0);
  enqueue({ path, amount: body.amount });
  return { status: 204 };
});
