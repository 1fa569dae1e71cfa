/** Reads the user's answer to a question. */

import { ReadStream } from "node:tty";
import { onEndSignals } from "./interruption.ts";
import { type Shell, UserError } from "./shell.ts";

/** Input without a line break may have no end. */
const charactersMax = 4_096;

/** Asks whether to continue. Throws as `readAnswer` does. */
export async function confirms({ err, input }: Shell): Promise<boolean> {
  err.write('Type "yes" to continue: ');
  return (await readAnswer(input)) === "yes";
}

/**
 * Asks in a terminal whether to take a risk.
 *
 * @param refusal A sentence on what has not happened.
 * @throws {UserError} unless the user agrees, and so always in a script
 */
export async function requireConsent({ input, err }: Shell, risk: string, refusal: string): Promise<void> {
  if (!(input instanceof ReadStream && err.isTerminal))
    throw new UserError(`${risk}\n${refusal} To continue anyway, add --yes.`);
  // The command handles Ctrl-C itself, so that alone would not end the wait.
  const stopListening = onEndSignals(() => input.destroy());
  err.write(`${risk}\nContinue? [y/N] `);
  const answer = await readAnswer(input).catch(() => "");
  stopListening();
  if (!/^y(?:es)?$/i.test(answer)) throw new UserError(`${refusal} To continue anyway, answer y or add --yes.`);
}

/** The first line of input, trimmed. @throws {UserError} if the input is empty */
export async function readAnswer(input: AsyncIterable<Uint8Array>): Promise<string> {
  let text = "";
  for await (const chunk of input) {
    text += Buffer.from(chunk).toString("utf8");
    if (text.includes("\n") || text.length > charactersMax) break;
  }
  if (text === "") throw new UserError("\nNo answer on standard input. In a script, add --yes.");
  return (text.split("\n")[0] ?? "").trim();
}
