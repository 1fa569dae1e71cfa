/** Finds the programs of boards and brokers. */

import { join } from "node:path";
import { findBundle } from "../../base/bundled.ts";

/** The paths of the programs. A board starts `lua` as a thread, from its own folder. */
export type Programs = { readonly board: string; readonly lua: string; readonly broker: string };

/** Returns the programs: each is one file that runs without this package. */
export async function findPrograms(): Promise<Programs> {
  const files = ["board.mjs", "lua.mjs", "broker.mjs"] as const;
  const [board, lua, broker] = files;
  const folder = await findBundle({ script: "bundle.mjs", files, sources: ["device", "scripts"], folder: "" });
  return { board: join(folder, board), lua: join(folder, lua), broker: join(folder, broker) };
}
