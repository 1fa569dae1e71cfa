/** What a command has done to the data of a backing service, as far as the command and its reply show it. */

import { commands as redisCommands } from "../../../../device/gateway/redis/commands/index.ts";
import type { BackingMessage } from "../../../experiment/programs/backing-messages.ts";

/** Redis commands that read one member of a key. */
const memberReads = /^(?:HGET|HEXISTS|SISMEMBER|ZSCORE)$/;
/** Redis commands whose `nil` or `0` does not mean that they had no effect. */
const blindWrites = /^(?:EVAL|FCALL|GETSET|HSET|ZADD|H?INCR|ZINCR|DECR)/;
const emptyReplies = ["nil", "0", "[]"];

/** Whether a command of this kind never changes data. */
export function isReadOnly(message: BackingMessage): boolean {
  const [name = ""] = tokensOf(message.command);
  if (message.type !== "redis") return !["create", "setData", "delete", "multi", "produce", "commit"].includes(name);
  const access = redisCommands.get(name.toLowerCase())?.access;
  return access === undefined ? !/^(?:EVAL|EVALSHA|FCALL|EXEC)$/.test(name) : access === "reads";
}

/** Whether the service has executed a command that can have changed data. A script counts, whatever it has done. */
export function mayHaveChanged(message: BackingMessage): boolean {
  const { type, command, reply, isMiss = false } = message;
  if (reply === undefined || isReadOnly(message)) return false;
  if (type !== "redis") return !isMiss;
  if (isMiss && !emptyReplies.includes(reply)) return false;
  const [name = "", ...rest] = tokensOf(command);
  const options = rest.slice(2).map((option) => option.toUpperCase());
  // With GET, the reply is the former value.
  if (name === "SET" && options.includes("GET"))
    return options.includes("NX") ? isMiss : !(isMiss && options.includes("XX"));
  return !isMiss || blindWrites.test(name);
}

/** Whether a command names the data that another has read: one of its keys, and its member if it has one. */
export function touches({ type, command, subject }: BackingMessage, read: BackingMessage): boolean {
  const named = [...tokensOf(subject), ...tokensOf(command).slice(1)];
  const [name = "", ...rest] = tokensOf(read.command);
  const isNamed = (token: string): boolean => named.includes(token);
  const isOfMember = memberReads.test(name) && !/^(?:DEL|UNLINK|EVAL)/.test(command ?? "");
  return type === read.type && (isOfMember ? rest.every(isNamed) : tokensOf(read.subject).some(isNamed));
}

function tokensOf(text = ""): readonly string[] {
  return text.match(/"[^"]*"|'[^']*'|[^\s();]+/g) ?? [];
}
