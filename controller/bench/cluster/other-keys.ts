/** Finds the machines of a rack whose brokers answer with other keys than those of its folder. */

import { join } from "node:path";
import { readTextFileOrNull } from "../../../device/board/text-file.ts";
import { foreignNameAt } from "../../../device/mqtt/other-keys.ts";
import { keyFiles } from "../../../device/mqtt/read-keys.ts";
import { otherKeysCure, otherKeysText } from "../../../device/replica/data-directory/obstacles.ts";
import { controllerName } from "../../../device/transport/topics.ts";
import type { Bench } from "../../../hardware/bench.ts";
import { benchCommand } from "../../base/advice.ts";
import { patient } from "../../base/patience.ts";
import { brokerPlace, urlOf } from "./access.ts";

/** How long a broker may take for a TLS handshake, once its name is resolved. */
export const handshakeMsMax = 3_000;

/**
 * The boards at whose address a broker presents that board's certificate from another authority.
 *
 * @param folder that of the bench's file. If it has no keys, all keys are other keys.
 */
export async function boardsWithOtherKeys(bench: Bench, folder: string): Promise<readonly string[]> {
  const machines = await machinesWithOtherKeys(bench, folder);
  return bench.boards.map(({ name }) => name).filter((board) => machines.includes(board));
}

/** The same for boards and standalone brokers. */
export async function machinesWithOtherKeys(bench: Bench, folder: string): Promise<readonly string[]> {
  const authority = readTextFileOrNull(keyFiles(join(folder, "keys"), controllerName).authority);
  const found = bench.brokers.map(async (broker) => {
    const place = brokerPlace(bench, broker);
    if (place === null) return [];
    const name = await foreignNameAt(urlOf(place, true), authority, patient(handshakeMsMax));
    return name === broker.node ? [name] : [];
  });
  return [...new Set((await Promise.all(found)).flat())];
}

/** The sentences about machines that answer with other keys. */
export function otherKeysAdvice(machines: readonly string[]): string {
  return `${otherKeysText(machines)}. ${otherKeysCure(benchCommand)}`;
}
