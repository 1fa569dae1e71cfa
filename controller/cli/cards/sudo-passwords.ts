/** Gets the passwords for `sudo` on other machines, from the terminal or from standard input. */

import { createInterface } from "node:readline";
import { text } from "node:stream/consumers";
import { ReadStream } from "node:tty";
import { printable } from "../../../device/printable.ts";
import { type Shell, UserError } from "../../base/shell.ts";
import type { AskPassword } from "../../bench/setup/adopt/machines/session.ts";

/** How to get the password of each login. */
export type SudoPasswords = (login: string) => AskPassword;

const attemptsMax = 3;

/** Reads one line for all logins, or one for each. @throws {UserError} for another number of lines */
export async function passwordsFromInput({ input }: Shell, logins: readonly string[]): Promise<SudoPasswords> {
  if (input instanceof ReadStream) {
    throw new UserError("A terminal would show the password. Omit --sudo-password-stdin to be asked for it.");
  }
  const lines = (await text(input)).replace(/\r?\n$/, "").split(/\r?\n/);
  if (lines.length !== 1 && lines.length !== logins.length) {
    throw new UserError(
      `Standard input has ${lines.length} lines. Give one password for all machines, or one for each.`,
    );
  }
  return (login) => (attempt) =>
    Promise.resolve(attempt === 0 ? (lines[logins.indexOf(login)] ?? lines[0] ?? null) : null);
}

/** Asks for each machine, so that none receives another's password unless the user wants that. */
export function passwordsFromTerminal({ input, err }: Shell): SudoPasswords {
  let last = "";
  return (login) => async (attempt) => {
    if (!(input instanceof ReadStream)) {
      throw new UserError(
        `${printable(login)}: sudo needs a password. Run this command in a terminal, or add --sudo-password-stdin.`,
      );
    }
    if (attempt === attemptsMax) return null;
    if (attempt > 0) err.write("Wrong password.\n");
    // The echo must be off before the prompt appears.
    const answer = readWithoutEcho(input);
    err.write(`sudo password for ${printable(login)}${attempt === 0 && last !== "" ? " (Enter for the same)" : ""}: `);
    last = (await answer.finally(() => err.write("\n"))) || last;
    return last;
  };
}

function readWithoutEcho(input: ReadStream): Promise<string> {
  const reader = createInterface({ input, terminal: true, historySize: 0 });
  return new Promise<string>((resolve, reject) => {
    reader.once("line", resolve);
    reader.once("close", () => reject(new UserError("Stopped. Nothing was changed.")));
  }).finally(() => reader.close());
}
