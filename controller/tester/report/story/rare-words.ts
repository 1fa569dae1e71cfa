/** Finds the keys and values by which messages can be related to a call, whatever the service's protocol is. */

import type { Body } from "../../../../device/node/message.ts";
import type { Call } from "../../../check/workloads/calls.ts";

/** A word in more than this share of the requests, such as a route's name, relates nothing. */
const shareMax = 0.25;
/** In fewer requests, every word has a large share, so only those in all of them are left out. */
const requestsMin = 20;

/** The words of these calls that few of all requests have. */
export function rareWordsOf(calls: readonly Call[], all: readonly Call[]): ReadonlySet<string> {
  const words = new Set(calls.flatMap(({ request, answer }) => [...wordsOf(request), ...wordsOf(answer ?? {})]));
  const countMax = all.length < requestsMin ? all.length - 1 : shareMax * all.length;
  const counts = new Map<string, number>();
  for (const { request } of all) for (const word of wordsOf(request)) counts.set(word, (counts.get(word) ?? 0) + 1);
  return new Set([...words].filter((word) => (counts.get(word) ?? 0) <= countMax));
}

/** The distinct words, numbers and paths in the values of a message. The end of its own path is often a key. */
export function wordsOf(body: Body): readonly string[] {
  const values = Object.entries(body).flatMap(([field, value]) => (envelope.has(field) ? [] : leavesOf(value)));
  const { path } = body;
  const ofPath = typeof path === "string" ? [path, path.replace(/\?.*/s, "").replace(/.*\//s, "")] : [];
  return [...new Set([...ofPath, ...(values.join(" ").match(/[\p{L}\p{N}_/-]+/gu) ?? [])])];
}

const envelope = new Set(["type", "msg_id", "in_reply_to", "method", "path", "status", "bytes", "headers"]);

function leavesOf(value: unknown): readonly string[] {
  return typeof value === "object" && value !== null ? Object.values(value).flatMap(leavesOf) : [String(value)];
}
