/** Finds the user's own servers in the environment. */

import { orElse } from "../../../base/file-system.ts";
import { UserError } from "../../../base/shell.ts";
import { BadAddress, databasePorts, parseServerAddress, type ServerAddress } from "./server-address.ts";

/** A variable of `--outside`. */
export type OutsideVariable = ServerAddress & { readonly name: string };

/** @throws {UserError} unless each variable has an address that a forwarder can replace */
export function readOutsideVariables(
  names: readonly string[],
  environment: NodeJS.ProcessEnv,
): readonly OutsideVariable[] {
  return names.map((name) => {
    const text = environment[name]?.trim() ?? "";
    if (text === "") {
      throw new UserError(
        `--outside names ${name}, which is not set. Set it for this command, as in ${name}=postgres://user@localhost:5432/db. ` +
          "Adrift reads no .env file.",
      );
    }
    try {
      return { name, ...parseServerAddress(text, environment) };
    } catch (error) {
      throw error instanceof BadAddress ? new UserError(`--outside: ${name} ${error.message}.`) : error;
    }
  });
}

/** The ports at which a program may find a database: the usual ones, and those in its environment, except for the web's. */
export function likelyDatabasePorts(environment: NodeJS.ProcessEnv): readonly number[] {
  const named = Object.entries(environment).flatMap(([name, text = ""]) => {
    if (/.PORT$/.test(name)) return Number(text);
    return /^https?:/.test(text) ? [] : orElse(() => parseServerAddress(text).servers.map(({ port }) => port), []);
  });
  return [...new Set([...databasePorts.values(), ...named])];
}
