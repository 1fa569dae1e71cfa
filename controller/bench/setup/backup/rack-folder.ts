/** The data folder of a rack's board, over SSH. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync } from "node:fs";
import { join, posix } from "node:path";
import { text } from "node:stream/consumers";
import { pipeline } from "node:stream/promises";
import { messageOf } from "../../../../device/errors.ts";
import { benchCommand } from "../../../base/advice.ts";
import { BenchFailure } from "../../../base/bench.ts";
import { removePath } from "../../../base/file-system.ts";
import type { CommandHost } from "../../cutters/cutter-context.ts";
import { abortedAfter } from "../../cutters/deadline.ts";
import { asRoot } from "../../cutters/hosts/as-root.ts";
import { commandAt } from "../../cutters/hosts/command-host.ts";
import { labelMaxOf } from "../deploy/releases.ts";
import { dataFolderIn } from "../deploy/settings.ts";
import { storageProblemOf } from "../deploy/storage-problem.ts";
import type { BoardFolder } from "./site.ts";

const commandMsMax = 120_000;
/** Tests set `ADRIFT_ROOT`. */
const root = `"\${ADRIFT_ROOT:-}"`;

/**
 * Connects to a board. This and all methods throw a `BenchFailure` if a command fails.
 *
 * @param scratch a folder on this machine for copies, which the caller removes
 */
export async function openRackFolder(board: string, host: CommandHost, scratch: string): Promise<BoardFolder> {
  const execute = async (command: readonly string[]): Promise<string> => {
    const { status, out, err } = await host.run(command, "", abortedAfter(commandMsMax));
    if (status !== 0) throw new BenchFailure(`${host.name}: ${err.trim() || `a command ended with status ${status}`}`);
    return out;
  };
  const unfitStorage = await storageProblemOf((script) => execute(asRoot(["sh", "-c", script])));
  if (unfitStorage !== null) throw new BenchFailure(`${host.name}: ${unfitStorage}`);
  const data = dataFolderIn(await execute(asRoot(["sh", "-c", `cat ${root}/etc/adrift/board.yaml`])));
  // Paths are arguments, so that no shell interprets them.
  const inData = (script: string, ...paths: readonly string[]) =>
    asRoot(["sh", "-euc", `umask 077; cd "$0"; ${script}`, data, ...paths]);
  const run = async (script: string, ...paths: readonly string[]) => void (await execute(inData(script, ...paths)));
  const list = async (path: string) =>
    (await execute(inData('[ ! -d "$1" ] || ls "$1"', path))).split("\n").filter((name) => name !== "");
  let isStopped = false;
  return {
    board,
    place: `${data} on ${host.name}`,
    list,
    async requireFormat(label) {
      const line = await execute(inData(`sed -n '/^.. adrift-label-max /p' ${root}/opt/adrift/board.mjs`));
      if (labelMaxOf(line) >= label) return;
      throw new BenchFailure(
        `${board} runs a release that cannot read format ${label}. Update it with "${benchCommand("deploy")}". Without a ` +
          `majority, use "${benchCommand("flash", board)} --drive DRIVE --join", which keeps its data.`,
      );
    },
    async stop() {
      await run("systemctl stop adrift.service");
      isStopped = true;
    },
    async start() {
      isStopped = false;
      await run("systemctl start --no-block adrift.service");
    },
    async fetch(paths) {
      const copy = join(scratch, board);
      removePath(copy);
      mkdirSync(copy);
      const found: string[] = [];
      for (const path of paths) if ((await list(posix.dirname(path))).includes(posix.basename(path))) found.push(path);
      // GNU tar ends with status 1 if a file changes while it is read.
      const script = isStopped ? 'tar -cf - "$@"' : 'tar -cf - "$@" || [ $? = 1 ]';
      const pack = commandAt(host.place, inData(script, ...found));
      if (found.length > 0) await pipe(host, copy, pack, ["tar", "-xf", "-"]);
      return copy;
    },
    async create(path, fill) {
      const copy = mkdtempSync(join(scratch, `${board}-`));
      await fill(copy);
      const unpack =
        'mkdir "$1"; tar -xmf - -C "$1" --no-same-permissions; chown -R --reference=. "$1"; find "$1" -exec sync . {} +';
      await pipe(host, copy, ["tar", "-cf", "-", "."], commandAt(host.place, inData(unpack, path)));
      removePath(copy);
    },
    move: (from, to) => run('mkdir -p "$(dirname "$2")"; mv -T "$1" "$2"; sync "$2/.." "$(dirname "$1")" .', from, to),
    remove: (path) => run('rm -rf "$1"; sync .', path),
  };
}

/** Runs two commands in a folder, with the output of one as the input of the other. It takes as long as the link needs. */
async function pipe(host: CommandHost, cwd: string, from: readonly string[], to: readonly string[]): Promise<void> {
  // Otherwise the tar of macOS adds a file with the attributes of each file.
  const env = { ...process.env, COPYFILE_DISABLE: "1" };
  const start = ([program = "", ...words]: readonly string[]) => spawn(program, words, { cwd, env });
  const [sender, receiver] = [start(from), start(to)];
  sender.stdin.end();
  const problems = [sender, receiver].map(async (child) => {
    const [errors] = await Promise.all([text(child.stderr), once(child, "close")]).catch((error) => [messageOf(error)]);
    return child.exitCode === 0 ? [] : [errors?.trim().split("\n")[0] || `${child.spawnfile} failed`];
  });
  // The exit statuses show whether a broken pipe matters.
  await pipeline(sender.stdout, receiver.stdin).catch(() => undefined);
  const found = (await Promise.all(problems)).flat();
  if (found.length > 0) throw new BenchFailure(`${host.name}: the data cannot be copied (${found.join("; ")}).`);
}
