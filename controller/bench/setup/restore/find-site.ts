/** Finds the boards that the options of `restore` and `recover` name. */

import { existsSync, mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { checkSameKeys } from "../../../../device/backup/index.ts";
import type { BoardConfiguration } from "../../../../device/board/configuration/configuration.ts";
import { readBoardConfiguration } from "../../../../device/board/configuration/read-configuration.ts";
import { readTextFile } from "../../../../device/board/text-file.ts";
import { messageOf } from "../../../../device/errors.ts";
import { ConnectError, connect, type Keys } from "../../../../device/mqtt/client.ts";
import { foreignNameAt } from "../../../../device/mqtt/other-keys.ts";
import { parseBench } from "../../../../hardware/bench.ts";
import { BenchFailure } from "../../../base/bench.ts";
import { orElse, realPath, removePath } from "../../../base/file-system.ts";
import { adrift } from "../../../base/invocation.ts";
import { findBenchHere } from "../../../base/named-files.ts";
import { patient } from "../../../base/patience.ts";
import { UserError } from "../../../base/shell.ts";
import { listed } from "../../../base/words.ts";
import { type RackAccess, rackAccess } from "../../cluster/access.ts";
import type { BoardStatuses } from "../../cluster/agreement.ts";
import { handshakeMsMax, machinesWithOtherKeys } from "../../cluster/other-keys.ts";
import { askStatus } from "../../cluster/questions.ts";
import { rackHosts } from "../../cutters/hosts/command-host.ts";
import { readUpFile } from "../../local/up-file.ts";
import { type Rack, rackHere, readRack } from "../../running/find-rack.ts";
import { rejectsLogin } from "../../running/rejected-login.ts";
import { dataFoldersIn, LocalFolder } from "../backup/folders.ts";
import { openRackFolder } from "../backup/rack-folder.ts";
import type { BoardFolder, Site } from "../backup/site.ts";
import { enforce } from "./refusals.ts";

/** The options of both commands. */
export type RestoreOptions = {
  readonly data?: string;
  readonly bench?: string;
  readonly config?: readonly string[];
  readonly without?: readonly string[];
  readonly from?: string;
  readonly above?: number;
  readonly abandon?: true;
  readonly partial?: true;
  readonly dryRun?: true;
  readonly yes?: true;
};

/** Options that name no boards mean the folder's rack, unless a local bench runs there or has crashed. */
export async function withFolderRack(base: string, options: RestoreOptions): Promise<RestoreOptions> {
  const isOpen = (options.data ?? options.bench ?? options.config) === undefined && readUpFile(base) === null;
  const rack = isOpen ? await rackHere(base) : null;
  return rack === null ? options : { ...options, bench: rack.benchFile.name };
}

/** The caller must close the result. @throws {UserError} if the options are wrong, or a board is out of reach */
export async function findSite(base: string, { data, bench, config, without = [] }: RestoreOptions): Promise<Site> {
  if (data !== undefined) return await siteOfUp(base, resolve(base, data), bench);
  if (bench !== undefined) return await siteOfRack(base, bench, without);
  return siteByHand(
    (config ?? []).map((file) => resolve(base, file)),
    without,
  );
}

async function siteOfUp(base: string, data: string, file: string | undefined): Promise<Site> {
  const { name, text } = findBenchHere(file, base);
  const { cluster, boards } = parseBench(text, name);
  const names = boards.map((board) => board.name);
  if (existsSync(join(data, "log")))
    throw new UserError(`${data} is the folder of one board. Name its board.yaml with --config.`);
  const whole = new LocalFolder(`"${adrift} up"`, data);
  await whole.stop();
  const folderOf = (board: string) => new LocalFolder(board, join(data, board));
  return {
    cluster,
    founders: names.map(folderOf),
    former: dataFoldersIn(data)
      .filter((board) => !names.includes(board))
      .map(folderOf),
    absent: [],
    statuses: async () => new Map(),
    // The next start records the new initial members.
    onInstalled: () => whole.remove("bench.json"),
    close: () => whole.start(),
  };
}

async function siteOfRack(base: string, file: string, without: readonly string[]): Promise<Site> {
  const rack = await readRack(file, base);
  const { bench, benchFile, folder } = rack;
  if (bench.boards.every(({ address }) => address === null)) {
    throw new UserError(
      `The boards of ${benchFile.name} have no addresses. Add --data for a local cluster, or --config for boards that you start by hand.`,
    );
  }
  const names = bench.boards.map((board) => board.name);
  const present = boardsWithout(names, without);
  const access = rackAccess(bench, folder);
  const hosts = rackHosts(bench, folder);
  const scratch = mkdtempSync(join(tmpdir(), "adrift-restore-"));
  const close = () => hosts.close().finally(() => removePath(scratch));
  const founders: BoardFolder[] = [];
  for (const board of present) {
    try {
      founders.push(await openRackFolder(board, hosts.hostOf(board), scratch));
    } catch (error) {
      await close();
      const opened = founders.map((each) => each.board);
      const absent = names.filter((name) => !opened.includes(name));
      enforce(checkSameKeys({ founders: opened, absent, otherKeys: await otherKeysOnRack(rack, absent) }));
      throw new BenchFailure(
        `${messageOf(error)}\nNothing was changed. If ${board} is off or gone, add --without ${board}.`,
      );
    }
  }
  const { cluster } = bench;
  const absent = names.filter((board) => !present.includes(board));
  return {
    cluster,
    founders,
    former: [],
    absent,
    stopsBoards: true,
    statuses: () => askAll(cluster, names, access),
    ...(absent.length > 0 && { otherKeys: () => otherKeysOnRack(rack, absent) }),
    close,
  };
}

/** Asks all brokers, and the SSH servers of the absent boards. */
async function otherKeysOnRack(rack: Rack, absent: readonly string[]): Promise<readonly string[]> {
  const byBroker = await machinesWithOtherKeys(rack.bench, rack.folder);
  const byLogin = absent.map(async (board) =>
    !byBroker.includes(board) && (await rejectsLogin(rack, board)) ? [board] : [],
  );
  return [...byBroker, ...(await Promise.all(byLogin)).flat()];
}

function siteByHand(files: readonly string[], without: readonly string[]): Site {
  const all = files.map(readConfiguration);
  const [first] = all;
  if (first === undefined) {
    throw new UserError(
      "Name the boards: --data DIR for a local cluster, --bench FILE for a rack, or --config FILE for each board that you start by hand.",
    );
  }
  const { cluster, brokers, keys: paths } = first;
  for (const [place, own] of all.entries()) {
    const isTwice = all
      .slice(0, place)
      .some(({ board, data }) => board === own.board || realPath(data) === realPath(own.data));
    if (isTwice || without.includes(own.board))
      throw new UserError(`${files[place]}: its board or its folder is named twice.`);
    if (own.cluster !== cluster || !all.every(({ board }) => own.boards.some(({ name }) => name === board))) {
      throw new UserError(
        `${files[place]}: all files must have the same "cluster", and list each other under "boards".`,
      );
    }
  }
  const names = first.boards.map(({ name }) => name);
  boardsWithout(names, without);
  const absent = names.filter((name) => !all.some(({ board }) => board === name));
  const readKeys = (): Keys | null =>
    paths && {
      authority: readTextFile(paths.authority),
      certificate: readTextFile(paths.certificate),
      privateKey: readTextFile(paths.privateKey),
    };
  return {
    cluster,
    founders: all.map(({ board, data }) => new LocalFolder(board, data)),
    former: [],
    absent,
    statuses: () => askAll(cluster, names, { brokers, keys: orElse(readKeys, null) }),
    ...(absent.length > 0 && { otherKeys: () => otherKeysByHand(first) }),
    close: async () => {},
  };
}

/** Asks the brokers that a board's configuration lists. */
async function otherKeysByHand({ boards, brokers, keys }: BoardConfiguration): Promise<readonly string[]> {
  const authority = keys && orElse(() => readTextFile(keys.authority), null);
  if (authority === null) return [];
  const found = brokers.map(async ({ name: broker, url }) => {
    const name = await foreignNameAt(url, authority, patient(handshakeMsMax));
    const owners = [broker, ...boards.filter(({ inbox }) => inbox === broker).map((board) => board.name)];
    return owners.filter((owner) => owner === name);
  });
  return [...new Set((await Promise.all(found)).flat())];
}

function readConfiguration(file: string) {
  try {
    return readBoardConfiguration(file, process.env);
  } catch (error) {
    throw new UserError(messageOf(error));
  }
}

function boardsWithout(names: readonly string[], without: readonly string[]): readonly string[] {
  const unknown = without.find((board) => !names.includes(board));
  if (unknown !== undefined) throw new UserError(`--without: there is no board ${unknown}, but ${listed(names)}.`);
  const rest = names.filter((board) => !without.includes(board));
  if (rest.length === 0) throw new UserError("--without names all boards. At least one must get the data.");
  return rest;
}

async function askAll(
  cluster: string,
  boards: readonly string[],
  { brokers, keys }: RackAccess,
): Promise<BoardStatuses> {
  try {
    const client = await connect({ cluster, brokers: brokers.map(({ url }) => url), ...(keys && { keys }) });
    const answers = await Promise.all(boards.map(async (board) => ({ board, status: await askStatus(client, board) })));
    await client.close();
    return new Map(answers.flatMap(({ board, status }) => (status === null ? [] : [[board, status]])));
  } catch (error) {
    if (error instanceof ConnectError) return new Map();
    throw error;
  }
}
