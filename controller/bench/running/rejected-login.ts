/** Recognizes a board with other keys by its SSH server, which answers even if no broker runs there. */

import { existsSync } from "node:fs";
import { patient } from "../../base/patience.ts";
import { type BoardRow, isLeading } from "../cluster/board-table.ts";
import { CutterFailure } from "../cutters/cutter.ts";
import { openHost } from "../cutters/hosts/command-host.ts";
import { sessionOverSsh } from "../cutters/hosts/ssh.ts";
import { findSshLogin, isUninstalled } from "../keys/ssh-logins.ts";
import type { Rack } from "./find-rack.ts";

type RackFolder = Pick<Rack, "bench" | "folder">;

const loginMsMax = 3_000;

/** Marks the boards that only SSH shows to have other keys. That takes seconds for a board that is off, so it tries few. */
export function withLoginsTried<Row extends Pick<BoardRow, "board" | "presence" | "status" | "hasOtherKeys">>(
  rows: readonly Row[],
  rack: RackFolder,
): Promise<readonly Row[]> {
  // A leader has the latest keys, and so has each board that its brokers have reported.
  const hasLeader = rows.some(isLeading);
  const tried = rows.map(async (row) => {
    const isInDoubt = !row.hasOtherKeys && (row.presence === "unknown" || (row.presence === "offline" && !hasLeader));
    return isInDoubt && (await rejectsLogin(rack, row.board)) ? { ...row, hasOtherKeys: true } : row;
  });
  return Promise.all(tried);
}

/** Whether the board proves itself by its recorded host key, and rejects the folder's `controller.key`. */
export async function rejectsLogin({ bench, folder }: RackFolder, board: string): Promise<boolean> {
  const host = bench.boards.find(({ name }) => name === board)?.address ?? null;
  const login = findSshLogin(folder, board);
  if (host === null || login === null || !existsSync(login.identityFile) || isUninstalled(folder, board)) return false;
  try {
    // A shared connection may have been opened with another folder's key.
    const command = sessionOverSsh({ kind: "ssh", host, user: null, login }, ["true"]);
    const { err } = await openHost(board, { kind: "here" }).run(command, "", AbortSignal.timeout(patient(loginMsMax)));
    // SSH is also denied if it could not load the key.
    return /Permission denied \(/.test(err) && !/Load key/.test(err);
  } catch (error) {
    if (error instanceof CutterFailure) return false;
    throw error;
  }
}
