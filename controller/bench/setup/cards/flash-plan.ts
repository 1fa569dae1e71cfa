/** Plans the boards' cards, and checks all files and drives before anything is written. */

import { homedir } from "node:os";
import { basename, dirname, join, resolve } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { readTextFile } from "../../../../device/board/text-file.ts";
import { printableLines } from "../../../../device/printable.ts";
import { type Bench, parseBench } from "../../../../hardware/bench.ts";
import { unknownName } from "../../../../hardware/suggestion.ts";
import { realPath } from "../../../base/file-system.ts";
import { findBench, unreadable } from "../../../base/named-files.ts";
import { UserError } from "../../../base/shell.ts";
import { capitalized } from "../../../base/words.ts";
import { getBoardNode } from "../node/board-node.ts";
import { cardPlatform, type NodeArchive, readNodeArchive } from "../node/node-archive.ts";
import { checkAddresses } from "./addresses.ts";
import { type BoardCard, boardCard } from "./board-card.ts";
import { type BootstrapDecision, decideBootstrap } from "./card-record.ts";
import { refusalOf, signsOfDisk } from "./drive-checks.ts";
import { type Drive, type DriveList, describeDrive, probeDrive } from "./drives.ts";
import type { FormerBoard } from "./former-board.ts";
import { type ImageFile, openImage } from "./image-file.ts";
import { checkOutFile } from "./out-file.ts";
import type { StockSystem } from "./system.ts";
import { runTool } from "./tools.ts";
import { readDriveBoard, readDriveSystem } from "./write-card.ts";

/** The options of `adrift flash`. */
export type FlashOptions = {
  readonly image?: string;
  readonly drive?: readonly string[];
  readonly out?: readonly string[];
  readonly bench: string;
  readonly node?: string;
  readonly sshKey?: string;
  readonly found?: true;
  readonly join?: true;
  readonly yes?: true;
  readonly eraseDisk?: true;
  readonly dryRun?: true;
};

/** Where a card's content is written. */
export type Destination =
  | { readonly kind: "drive"; readonly drive: Drive }
  | {
      readonly kind: "file";
      readonly path: string;
      readonly name: string;
      /** Whether an existing file is replaced. */
      readonly replaces: boolean;
    };

/** Everything that the command will write. */
export type FlashPlan = {
  readonly bench: Bench;
  /** The folder of the bench's file. */
  readonly folder: string;
  /** `null` if the cards already have a system. */
  readonly image: ImageFile | null;
  readonly cards: readonly PlannedCard[];
  readonly decision: BootstrapDecision;
  /** The file of `--node`. */
  readonly node: (NodeArchive & { readonly name: string }) | null;
  readonly ssh: { readonly name: string; readonly key: string } | null;
};

/** One card of the plan. */
export type PlannedCard = {
  readonly board: BoardCard;
  readonly destination: Destination;
  readonly bootstraps: boolean;
  /** That of the image or of the card; `null` if the card cannot be read, as in a dry run without `sudo`. */
  readonly system: StockSystem | null;
  /** The board whose card is in the drive now. */
  readonly former: FormerBoard | null;
};

/** An upper bound for a board's files without Node. */
const boardBytesMax = 4 << 20;

/** @throws {UserError} for wrong arguments or files */
export async function planFlash(
  folder: string,
  boards: readonly string[],
  options: FlashOptions,
  listDrives: DriveList,
): Promise<FlashPlan> {
  const { name, text } = findBench(options.bench, folder);
  const bench = parseBench(text, name);
  const benchFolder = dirname(resolve(folder, options.bench));
  checkBoards(bench, boards);
  checkAddresses(bench);
  const places = pair(boards, options);
  if (options.found === true && options.join === true) {
    throw new UserError("--found starts a new cluster, --join joins the existing one. Give one of them.");
  }
  const intent = options.found === true ? "found" : options.join === true ? "join" : null;
  const decision = decideBootstrap(benchFolder, bench, boards, intent);
  const prepared = boards.map((board) => boardCard(bench, benchFolder, board, decision.founders));
  const node = options.node === undefined ? null : await readNode(folder, options.node);
  const ssh = await readSshKey(folder, options.sshKey);

  const sources = [options.image, options.node, options.bench].flatMap((name) =>
    name === undefined ? [] : [resolve(folder, name)],
  );
  const files = places.kind === "file" ? outFiles(folder, places.names, sources) : null;
  const image = options.image === undefined ? null : await openImage(resolve(folder, options.image), options.image);
  const destinations = files ?? (await findDrives(folder, places.names, image, listDrives));
  const cards: PlannedCard[] = [];
  for (const [at, board] of prepared.entries()) {
    const destination = destinations[at];
    if (destination === undefined) throw new Error("a board without a destination");
    const path = pathOf(destination);
    if (destination.kind === "drive") checkSources(destination.drive, sources);
    const former = destination.kind === "drive" ? await readDriveBoard(path) : null;
    const system = image?.system ?? (await readDriveSystem(path));
    const card = { board, destination, bootstraps: decision.bootstraps(board.board), system, former };
    checkRoom(card, image, node);
    cards.push(card);
  }
  return { bench, folder: benchFolder, image, cards, decision, node, ssh };
}

/** Whether the plan needs a download: no file is given, and a card's system lacks Node. */
export function downloadsNode({ node, cards }: FlashPlan): boolean {
  return node === null && cards.some(lacksNode);
}

/**
 * Returns the archive of Node for each card, after a download if the plan needs one; `null` for a card that needs none.
 *
 * @throws {UserError} if the download fails, or does not fit on a card
 */
export async function nodeForCards(
  plan: FlashPlan,
  log: (line: string) => void,
): Promise<readonly (NodeArchive | null)[]> {
  const downloaded = downloadsNode(plan) ? await getBoardNode(cardPlatform, null, log) : null;
  return plan.cards.map((card) => {
    const node = plan.node ?? (lacksNode(card) ? downloaded : null);
    checkRoom(card, plan.image, node);
    return node;
  });
}

function lacksNode({ system }: PlannedCard): boolean {
  return system === null || system.node === null;
}

/** The drives that a plan writes. */
export function drivesOf({ cards }: FlashPlan): readonly Drive[] {
  return cards.flatMap(({ destination }) => (destination.kind === "drive" ? [destination.drive] : []));
}

/** Lists the plan's drives again: a card may be swapped or mounted while the question is open. @throws {UserError} */
export async function recheckDrives({ cards, image }: FlashPlan, listDrives: DriveList): Promise<readonly Drive[]> {
  const drives: Drive[] = [];
  for (const { destination, former } of cards) {
    if (destination.kind !== "drive") continue;
    const { path } = destination.drive;
    const listed = (await listDrives()).find((each) => each.path === path);
    const drive = listed && (await probeDrive(listed));
    const looksSame = drive !== undefined && describeDrive(drive) === describeDrive(destination.drive);
    if (!looksSame || !isDeepStrictEqual(await readDriveBoard(path), former)) {
      throw new UserError(`${path} has changed since the plan was shown. Run the command again.`);
    }
    checkDrive(drive, image);
    drives.push(drive);
  }
  return drives;
}

function checkDrive(drive: Drive, image: ImageFile | null): void {
  const refusal = refusalOf(drive, image?.sizeBytes ?? null);
  if (refusal === null) return;
  throw new UserError(drive.volumes.length === 0 ? refusal : `${refusal}\n  ${describeDrive(drive)}`);
}

function checkSources({ path, mountPoints }: Drive, sources: readonly string[]): void {
  const source = sources.find((file) => mountPoints.some((place) => realPath(file).startsWith(`${place}/`)));
  if (source === undefined) return;
  throw new UserError(`${path} holds ${source}, which this command reads. Name the card's drive, or move that file.`);
}

function checkRoom({ system, destination }: PlannedCard, image: ImageFile | null, node: NodeArchive | null): void {
  const neededBytes = boardBytesMax + (node?.content.length ?? 0);
  if (system === null || neededBytes <= system.roomBytes) return;
  const smaller = node?.packing === "gz" ? " Node's .tar.xz is half as large: give it with --node FILE." : "";
  const name = image?.name ?? pathOf(destination);
  throw new UserError(
    `The boot partition of ${name} is too full: the board's files need ${Math.ceil(neededBytes / 1e6)} MB, and ` +
      `${Math.floor(system.roomBytes / 1e6)} MB are free. Move your own files off it, or give --image an unmodified system.${smaller}`,
  );
}

function pathOf(destination: Destination): string {
  return destination.kind === "drive" ? destination.drive.path : destination.path;
}

function checkBoards(bench: Bench, boards: readonly string[]): void {
  const known = bench.boards.map(({ name }) => name);
  for (const [at, board] of boards.entries()) {
    if (!known.includes(board)) throw new UserError(capitalized(unknownName(`board of ${bench.name}`, board, known)));
    if (boards.indexOf(board) < at) throw new UserError(`${board} is named twice, but each board has one card.`);
  }
}

type Places = { readonly kind: "drive" | "file"; readonly names: readonly string[] };

/** Checks that there is one drive or file for each board. They are paired in order. */
function pair(boards: readonly string[], { drive = [], out = [], image }: FlashOptions): Places {
  if (drive.length > 0 && out.length > 0) {
    throw new UserError("--drive writes cards, --out writes image files. Give one of them.");
  }
  if (out.length > 0 && image === undefined) {
    throw new UserError("--out needs --image FILE, the system to which the board's files are added.");
  }
  const kind = out.length > 0 ? "file" : "drive";
  const names = kind === "file" ? out : drive;
  if (names.length === 0) {
    throw new UserError(
      `Where is the card of ${boards[0]}? Give its drive, as in --drive /dev/sdb ("lsblk" lists the drives: the card's appears ` +
        "when you plug it in), or --out FILE for an image file.",
    );
  }
  if (names.length !== boards.length) {
    const example = boards.map(
      (_, at) => `--${kind === "file" ? `out card-${at + 1}.img` : `drive /dev/sd${"bcdefgh"[at] ?? "x"}`}`,
    );
    throw new UserError(
      `${boards.length} boards (${boards.join(", ")}), but ${names.length} destinations (${names.join(", ")}): each board needs one, in the ` +
        `same order, as in: ${boards.join(" ")} ${example.join(" ")}`,
    );
  }
  const twice = names.find((name, at) => names.indexOf(name) < at);
  if (twice !== undefined) throw new UserError(`${twice} is named twice: each board needs a card of its own.`);
  return { kind, names };
}

function outFiles(folder: string, names: readonly string[], sources: readonly string[]): readonly Destination[] {
  const files = names.map((name) => {
    const { path, exists } = checkOutFile(resolve(folder, name), name, sources);
    return { kind: "file", name, path, replaces: exists } as const;
  });
  const twice = files.find((one, at) => files.findIndex(({ path }) => path === one.path) < at);
  if (twice !== undefined) throw new UserError(`${twice.name} is named twice: each board needs an image of its own.`);
  return files;
}

async function findDrives(
  folder: string,
  names: readonly string[],
  image: ImageFile | null,
  listDrives: DriveList,
): Promise<readonly Destination[]> {
  const drives = await listDrives();
  const found: Drive[] = [];
  for (const name of names) {
    const path = realPath(resolve(folder, name));
    const listed = drives.find((each) => each.path === path);
    if (listed === undefined) throw new UserError(noSuchDrive(name, drives));
    if (found.some((each) => each.path === path)) {
      throw new UserError(`${path} is named twice: each board needs a card of its own.`);
    }
    const drive = await probeDrive(listed);
    checkDrive(drive, image);
    found.push(drive);
  }
  return found.map((drive) => ({ kind: "drive", drive }));
}

function noSuchDrive(name: string, drives: readonly Drive[]): string {
  const cards = drives
    .filter((drive) => refusalOf(drive, null) === null && signsOfDisk(drive).length === 0)
    .map(({ path }) => path);
  const hint = cards.length === 0 ? "No card is plugged in." : `These could be cards: ${cards.join(", ")}.`;
  return `${name} is not a drive of this machine. ${hint}`;
}

async function readNode(folder: string, given: string): Promise<FlashPlan["node"]> {
  return { ...(await readNodeArchive(resolve(folder, given), given, cardPlatform)), name: basename(given) };
}

/** Reads the given public key, or the default one if it exists. Rejects private keys. */
async function readSshKey(folder: string, given: string | undefined): Promise<FlashPlan["ssh"]> {
  const name = given ?? join(await callersHome(), ".ssh", "id_ed25519.pub");
  let key: string;
  try {
    key = readTextFile(resolve(folder, name));
  } catch (error) {
    if (given === undefined) return null;
    throw unreadable(name, error);
  }
  const line = key.split(/\r?\n/).findIndex((each) => printableLines(each) !== each) + 1;
  if (line > 0) {
    throw new UserError(
      `${name}:${line}: a public SSH key has no control characters. Name the .pub file, as ssh-keygen wrote it.`,
    );
  }
  if (/^(ssh-|ecdsa-|sk-)\S+ [A-Za-z0-9+/=]+/m.test(key) && !/PRIVATE KEY/.test(key)) return { name, key };
  throw new UserError(
    `${name} contains no public SSH key (a line that begins with ssh-ed25519 or similar). Name the .pub file.`,
  );
}

/** The home directory of the user who typed the command. `sudo` and `doas` set `HOME` to root's. */
async function callersHome(): Promise<string> {
  const { SUDO_USER, DOAS_USER } = process.env;
  const caller = SUDO_USER ?? DOAS_USER;
  if (caller === undefined || process.getuid?.() !== 0) return homedir();
  // macOS has no getent, but its sudo keeps HOME.
  const account = await runTool(["getent", "passwd", caller]).catch(() => "");
  return account.split(":")[5] ?? homedir();
}
