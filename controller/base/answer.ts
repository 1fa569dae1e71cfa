/** Reads the user's answer to a question. */

import { type Shell, UserError } from "./shell.ts";

/** Input without a line break may have no end. */
const charactersMax = 4_096;

/** Asks whether to continue. Throws as `readAnswer` does. */
export async function confirms({ err, input }: Shell): Promise<boolean> {
  err.write('Type "yes" to continue: ');
  return (await readAnswer(input)) === "yes";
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
