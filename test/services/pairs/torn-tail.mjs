/**
 * A store that flushes each write to a log, and replays the log up to the first damaged record.
 * Bug: it does not truncate the damage, and appends behind it. After a power cut has torn a write, the next restart loses all later ones.
 */

import fs from "node:fs";
import { appendWhole, data, isRepaired, lineOf, serve, valueResponse } from "../kit.mjs";

const file = fs.openSync(`${data}/log`, "a+");
const values = new Map();

/** Returns the length of the intact records in bytes. */
function replay() {
  let length = 0;
  for (const line of fs.readFileSync(file, "utf8").split("\n").slice(0, -1)) {
    try {
      values.set(...JSON.parse(line));
    } catch {
      console.error(`the record at byte ${length} is damaged`);
      break;
    }
    length += Buffer.byteLength(line) + 1;
  }
  return length;
}

const intactLength = replay();
if (isRepaired) fs.ftruncateSync(file, intactLength);
fs.fsyncSync(file);
console.log(`recovered ${values.size} keys`);

serve(({ method, path, body }) => {
  if (method === "GET") return valueResponse(values.get(path));
  appendWhole(file, lineOf([path, body.value]));
  fs.fsyncSync(file);
  values.set(path, body.value);
  return { status: 204 };
});
