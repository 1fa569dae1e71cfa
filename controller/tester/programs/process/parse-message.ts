/** Parses what a learner's program prints. */

import { parseExact } from "../../../../device/node/exact-json.ts";
import type { Message } from "../../../../device/node/message.ts";
import type { ProgramCommand } from "../command.ts";
import { NodeFailure } from "../failures.ts";
import { excerpt, missingLineBreak } from "./line-break.ts";

/** Parses a line of standard output. Returns an explanation if it is not a message. */
export function parseMessage(node: string, line: string, command: ProgramCommand): Message | NodeFailure {
  let message: unknown;
  try {
    message = parseExact(line);
  } catch {
    const unended = missingLineBreak(node, line);
    if (unended !== null) return new NodeFailure(unended);
    const number = /^\{.*?[:,[]\s*(NaN|-?Infinity)\s*[,}\]]/.exec(line)?.[1];
    if (number !== undefined) {
      return new NodeFailure(
        `${node} printed the number ${number}, which JSON does not have: ${excerpt(line)}. For "never", use null.`,
      );
    }
    const way = wayToDebug(command);
    const how = way === null ? "" : `, as with ${way}`;
    return new NodeFailure(
      `${node} printed \`${excerpt(line)}\`, which is not a message. Print debug output to standard error${how}.`,
    );
  }
  const missing = missingPart(message);
  if (missing === null) return message as Message;
  const example = `{"src":"${node}","dest":"c1","body":{"type":"echo_ok","in_reply_to":1}}`;
  return new NodeFailure(
    `${node} printed a message without ${missing}: ${excerpt(line)}. A message looks like ${example}.`,
  );
}

function missingPart(message: unknown): string | null {
  const { src, dest, body } = (message ?? {}) as { readonly [field: string]: unknown };
  if (typeof src !== "string") return '"src", the name of this node';
  if (typeof dest !== "string") return '"dest", the name of the receiver';
  return typeof body === "object" && body !== null && !Array.isArray(body) ? null : '"body", an object';
}

/** The usual way to print debug output in the program's language, guessed from its command. */
function wayToDebug({ file, args }: ProgramCommand): string | null {
  const command = [file, ...args].join(" ");
  const ways: readonly (readonly [language: RegExp, way: string])[] = [
    [/\.[cm]?[jt]s\b/, "console.error(…)"],
    [/python|\.py\b/, "print(…, file=sys.stderr)"],
    [/\.adrift-go\b/, "log.Println(…)"],
    [/ruby|\.rb\b/, "warn(…)"],
  ];
  return ways.find(([language]) => language.test(command))?.[1] ?? null;
}
