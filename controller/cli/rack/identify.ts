/** `adrift identify BOARD`: blinks the board's LED, so that a person finds it on the table. */

import { DefiniteError, IndefiniteError } from "../../../device/mqtt/client.ts";
import { unknownName } from "../../../hardware/suggestion.ts";
import { clientCommand } from "../../base/advice.ts";
import { BenchFailure } from "../../base/bench.ts";
import { type ExitStatus, exitStatus, type Shell, UserError } from "../../base/shell.ts";
import { capitalized } from "../../base/words.ts";
import { findCluster, withClient } from "../../bench/running/find-cluster.ts";
import type { ClientOptions } from "../client/options.ts";

/** The options of `adrift identify`. */
export type IdentifyOptions = ClientOptions & { readonly for: number };

/** Blinks the LED and prints for how long. Exits with `failed` if the board does not answer, or has no LED. */
export async function identify(shell: Shell, board: string, options: IdentifyOptions): Promise<ExitStatus> {
  const failure = await askToBlink(shell, board, options);
  if (options.json === true) {
    const document = failure === null ? { board, blinksForMs: options.for } : { board, error: failure };
    shell.out.write(`${JSON.stringify(document)}\n`);
  } else if (failure === null) shell.out.write(`${board} blinks for ${options.for / 1_000} s\n`);
  else shell.err.write(`${failure}\n`);
  return failure === null ? exitStatus.done : exitStatus.failed;
}

/** The reason why the board does not blink; `null` if it does. */
async function askToBlink(shell: Shell, board: string, options: IdentifyOptions): Promise<string | null> {
  const cluster = await findCluster(shell, options);
  const names = cluster.rack?.bench.boards.map(({ name }) => name);
  if (names !== undefined && !names.includes(board))
    throw new UserError(capitalized(unknownName("board", board, names)));
  try {
    const ask = { type: "identify", forMs: options.for } as const;
    await withClient(cluster, options, (client) => client.inquire({ board, ask }));
    return null;
  } catch (error) {
    if (error instanceof BenchFailure) return error.message;
    if (error instanceof DefiniteError || error instanceof IndefiniteError) return `${error.message} ${advice(board)}`;
    throw error;
  }
}

function advice(board: string): string {
  return `Check with "${clientCommand("status")}" whether ${board} is online, and that its board.yaml lists its LED under leds.`;
}
