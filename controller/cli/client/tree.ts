/** `adrift tree`: reads, sets, deletes and watches nodes of the tree. */

import { setTimeout as pause } from "node:timers/promises";
import { ChangesLostError, DefiniteError, type TreeChange } from "../../../device/mqtt/client.ts";
import { printable } from "../../../device/printable.ts";
import { clientCommand } from "../../base/advice.ts";
import { BenchFailure } from "../../base/bench.ts";
import { type ExitStatus, exitStatus, type Shell, UserError } from "../../base/shell.ts";
import { asData } from "../../base/terminal.ts";
import { findCluster, withClient } from "../../bench/running/find-cluster.ts";
import { execute, outcomeStatus } from "./operate.ts";
import type { ClientOptions } from "./options.ts";
import { typedText } from "./typed.ts";

/** The options of this command. `after` is the last change that a watch need not print. */
export type TreeOptions = ClientOptions & { readonly after?: number; readonly recursive?: true };

/** The arguments of this command, as they were typed. */
export type TreeArguments = {
  readonly action: string;
  readonly path: string;
  readonly data: string | undefined;
};

/** Executes the action and prints the result. Exits with `failed` if there is no such node. */
export async function tree(shell: Shell, given: TreeArguments, options: TreeOptions): Promise<ExitStatus> {
  const { action, data } = given;
  const path = typedText(given.path);
  if (!path.startsWith("/")) throw new UserError(`A path of the tree begins with "/": try /${path}.`);
  if ((action === "set") !== (data !== undefined)) {
    throw new UserError(
      data === undefined
        ? `Add the data: ${clientCommand("tree", "set", "PATH", "DATA")}, with "" for none.`
        : "Only set needs data.",
    );
  }
  if (options.recursive === true && action !== "delete") throw new UserError("Only delete has the option --recursive.");
  if (action === "watch") return await watch(shell, path, options);
  const text = data === undefined ? "" : typedText(data);
  let printed = "ok\n";
  const outcome = await execute(
    async ({ tree: nodes }) => {
      if (action === "set") {
        await nodes.set(path, text);
        return null;
      }
      if (action === "delete") {
        await (options.recursive === true ? nodes.deleteAll(path) : nodes.delete(path));
        return null;
      }
      if (action === "ls") {
        const names = existing(path, await nodes.list(path));
        printed = names.map((name) => `${printable(name)}\n`).join("");
        return names;
      }
      const node = existing(path, await nodes.get(path));
      printed = `${asData(String(node.data), shell.out)}\n`;
      return node;
    },
    shell,
    options,
  );
  if (options.json === true) shell.out.write(`${JSON.stringify({ op: action, path, ...outcome })}\n`);
  else if (outcome.type === "ok") shell.out.write(printed);
  else shell.err.write(`${printable(outcome.error)}\n`);
  return outcomeStatus[outcome.type];
}

function existing<Found>(path: string, found: Found | null): Found {
  if (found === null) throw new DefiniteError(`There is no node ${path}.`);
  return found;
}

/** Prints each change until Ctrl-C, or until the reader of the output closes it. */
async function watch(shell: Shell, path: string, { after, ...options }: TreeOptions): Promise<ExitStatus> {
  const cluster = await findCluster(shell, options);
  const interruption = shell.noteInterruption();
  return await withClient(cluster, options, async (client) => {
    let hasEnded = false;
    const untilStopped = async (): Promise<void> => {
      while (!(hasEnded || interruption.isRequested || shell.out.isClosed)) await pause(50);
      await client.close();
    };
    const stopped = untilStopped();
    try {
      for await (const change of client.tree.watch(path, after === undefined ? {} : { after })) {
        shell.out.write(`${options.json === true ? JSON.stringify(change) : lineOf(change)}\n`);
      }
      return exitStatus.done;
    } catch (error) {
      throw error instanceof ChangesLostError ? new BenchFailure(error.message) : error;
    } finally {
      hasEnded = true;
      await stopped;
    }
  });
}

function lineOf({ zxid, kind, path }: TreeChange): string {
  return `${zxid}  ${kind.padEnd(7)}  ${printable(path)}`;
}
