/** Finds the user's own servers in the environment. */

import { lookup } from "node:dns/promises";
import type { NamedServer } from "../../../../device/program/protocol/guard.ts";
import { UserError } from "../../../base/shell.ts";
import { BadAddress, parseServerAddress, type ServerAddress } from "./server-address.ts";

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

/**
 * The servers that a program may also reach without its forwarders, with all their addresses. Any other program that went there
 * directly would have its address from elsewhere, such as `.env`, and so perhaps the name of another database too.
 */
export function namedServersOf(variables: readonly OutsideVariable[]): Promise<readonly NamedServer[]> {
  const advertised = variables.flatMap(({ servers, mayAdvertise }) => (mayAdvertise ? servers : []));
  return Promise.all(
    advertised.map(async ({ host, port }) => {
      const found = await lookup(host, { all: true }).catch(() => []);
      return { hosts: [host.toLowerCase(), ...found.map(({ address }) => address)], port };
    }),
  );
}
