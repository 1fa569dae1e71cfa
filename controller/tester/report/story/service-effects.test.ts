import { expect, test } from "vitest";
import type { BackingMessage } from "../../../experiment/programs/backing-messages.ts";
import { mayHaveChanged, touches } from "./service-effects.ts";

function redis(command: string, reply = "OK"): BackingMessage {
  const isMiss = /^(?:nil|0|ERR .*)$/.test(reply);
  return { type: "redis", command, reply, subject: command.split(" ")[1] ?? "", ...(isMiss && { isMiss }) };
}

test.each([
  ["GET a", '"1"', false],
  ["SET a 1", "OK", true],
  ["SET a 1 NX", "nil", false],
  ["SET a 1 NX GET", "nil", true],
  ["SET a 1 NX GET", '"0"', false],
  ["SET a 1 XX GET", "nil", false],
  ["SET a GET", "OK", true],
  ["DEL a", "0", false],
  ["DECR a", "0", true],
  ["HSET a b 1", "0", true],
  ["INCR a", "ERR value is not an integer", false],
  ['EVAL "return" 1 a', "nil", true],
  ["PUBLISH a b", "1", false],
])("whether %s → %s can have changed data: %s", (command, reply, expected) => {
  expect(mayHaveChanged(redis(command, reply))).toBe(expected);
});

test.each([
  ["DEL b a", "GET a", true],
  ["SET lock:a 1", "GET a", false],
  ["HSET seats a 1", "HGET seats a", true],
  ["HSET seats b 1", "HGET seats a", false],
  ["HSET seats b 1", "HGETALL seats", true],
  ["DEL seats", "HGET seats a", true],
])("whether %s touches what %s reads: %s", (command, read, expected) => {
  expect(touches(redis(command), redis(read))).toBe(expected);
});
