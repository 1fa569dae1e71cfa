/**
 * A store in one JSON file, which each write replaces by a rename.
 * Bug: neither the new file nor its name is flushed. A power cut loses confirmed writes, or the whole file.
 */

import fs from "node:fs";
import express from "express";
import { data, flush, isRepaired, port } from "../kit.mjs";

const file = `${data}/values.json`;
let values = load();

function load() {
  // After a crash, the last rename may still be unflushed, and reads must not depend on it.
  if (isRepaired) flush(data);
  try {
    return JSON.parse(fs.readFileSync(file, "utf8"));
  } catch (error) {
    console.log(`starting empty: ${error.code ?? error.name}`);
    return {};
  }
}

function save(next) {
  fs.writeFileSync(`${file}.tmp`, JSON.stringify(next), { flush: isRepaired });
  fs.renameSync(`${file}.tmp`, file);
  if (isRepaired) flush(data);
  values = next;
}

const app = express().use(express.json());
app.get("/keys/:key", ({ params }, response) => response.json({ value: values[params.key] ?? null }));
app.put("/keys/:key", ({ params, body }, response) => {
  save({ ...values, [params.key]: body.value });
  response.status(204).end();
});
app.listen(port, () => console.log(`listening with ${Object.keys(values).length} keys`));
