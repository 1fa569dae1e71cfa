/** A line of a node's log as a walkthrough shows it. */

import { isObject, isText, parseJson } from "../../../../device/json.ts";
import { parseExact, stringifyExact } from "../../../../device/node/exact-json.ts";
import { printable } from "../../../../device/printable.ts";
import { shortened } from "../../../base/words.ts";

const lengthMax = 500;
/** The page shows the time and the node of each line anyway. */
const redundantFields = ["time", "timestamp", "pid", "hostname"];
const leadingFields = ["level", "msg", "message"];

/** Without colours. A line of JSON, as pino and winston write it, begins with its message and loses its quotes. */
export function logText(line: string): string {
  const plain = line.replaceAll(/\p{Cc}\[[\d;]*m/gu, "").replaceAll("\t", "  ");
  return shortened(printable(withMessageFirst(plain)), lengthMax);
}

function withMessageFirst(line: string): string {
  const entry = line.startsWith("{") && isObject(parseJson(line)) ? parseExact(line) : null;
  if (!isObject(entry) || !isText(entry["msg"] ?? entry["message"])) return line;
  const leading = leadingFields.filter((name) => isText(entry[name]));
  const others = Object.keys(entry).filter((name) => !leading.includes(name) && !redundantFields.includes(name));
  const textOf = (value: unknown): string => (isText(value) && /^\S+$/.test(value) ? value : stringifyExact(value));
  return [...leading.map((name) => entry[name]), ...others.map((name) => `${name}=${textOf(entry[name])}`)].join(" ");
}
