/** Finds the user's own servers in the environment. */

import { lookup } from "node:dns/promises";
import { realpathSync } from "node:fs";
import type { NamedServer } from "../../../../device/program/protocol/guard.ts";
import { orElse } from "../../../base/file-system.ts";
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

/** The servers with all addresses at which a program may find them. */
export function namedServersOf(variables: readonly OutsideVariable[]): Promise<readonly NamedServer[]> {
  const all = variables.flatMap(({ servers }) => servers);
  return Promise.all(
    all.map(async ({ host, port, path }) => {
      if (path !== undefined) return { hosts: [path, orElse(() => realpathSync(path), path)], port };
      const found = await lookup(host, { all: true }).catch(() => []);
      return { hosts: [host.toLowerCase(), ...found.map(({ address }) => address)], port };
    }),
  );
}
