/** Runs the installer of the cards, `first-boot.sh`, on running machines. */

import { randomBytes } from "node:crypto";
import { readFileSync } from "node:fs";
import { recordsFolder } from "../../../../device/backup/index.ts";
import { adoptionNote } from "../../../../device/board/adoption.ts";
import { asideName, incomingPrefix } from "../../../../device/board/disk/data-folder.ts";
import { controllerName } from "../../../../device/transport/topics.ts";
import type { Bench } from "../../../../hardware/bench.ts";
import { recordAdoptedLogin, sshKeyOf } from "../../keys/ssh-logins.ts";
import { findPrograms } from "../../local/programs.ts";
import { boardCard } from "../cards/board-card.ts";
import { adoptionFiles, readInstaller } from "../cards/board-files.ts";
import type { BootstrapDecision } from "../cards/card-record.ts";
import type { NodeArchive } from "../node/node-archive.ts";
import { dataPath } from "./machines/installation.ts";
import { afterInstaller, type Machine } from "./machines/machine.ts";
import type { Session } from "./machines/session.ts";
import type { Adoption } from "./plan/steps.ts";

/** A machine on which commands can run as root. */
export type ConnectedMachine = Machine & { readonly session: Session };

/** What all installations of one adoption share. */
export type Installer = {
  readonly bench: Bench;
  /** The folder of the bench's file. */
  readonly folder: string;
  /** Node for the machines that get one, by their identities. */
  readonly archives: ReadonlyMap<string, NodeArchive>;
  readonly record: BootstrapDecision["note"];
  readonly log: (line: string) => void;
};

type InstallerStep = readonly ["check" | "start" | "remove"] | readonly ["adopt", folder: string];

/** @throws {BenchFailure} with the installer's output, if the step fails */
export async function runInstaller(session: Session, ...step: InstallerStep): Promise<void> {
  await session.runAsRoot([...afterInstaller, "sh", "-c", readInstaller(), "first-boot.sh", ...step]);
}

/**
 * Copies a board's files to its machine, and returns the function that installs and starts it. A board is recorded after it has its
 * log, and before it can vote. So after any interruption, an initial member without a record has never voted, and one with a record
 * never gets a second first log.
 */
export async function stageBoard(
  { machine, board, role, founders, setsAside, runningCluster }: Adoption<ConnectedMachine>,
  { bench, folder, archives, record, log }: Installer,
): Promise<() => Promise<void>> {
  const { session, hostKeys, port } = machine;
  const paths = await findPrograms();
  const settings = {
    card: boardCard(bench, folder, board, founders),
    program: readFileSync(paths.board),
    lua: readFileSync(paths.lua),
    node: archives.get(machine.identity) ?? null,
    bootstraps: role === "bootstraps",
    ssh: null,
    id: randomBytes(16).toString("hex"),
    now: new Date(),
  };
  const files = adoptionFiles(settings, sshKeyOf(folder, controllerName).publicKey);
  const bytes = files.reduce((sum, { content }) => sum + content.length, 0);
  log(`${board}: copying ${Math.ceil(bytes / 1e6)} MB`);
  const uploaded = await session.upload(files);
  return async () => {
    if (setsAside) log(`${board}: its former data is now in ${await setDataAside(session, settings.id)}`);
    log(`${board}: installing`);
    // Before the new keys, with which the board could meet another cluster.
    await leaveAdoptionNote(session, runningCluster);
    await runInstaller(session, "adopt", uploaded);
    record(board, settings.now);
    recordAdoptedLogin(folder, board, hostKeys, port);
    await runInstaller(session, "start");
    log(`${board}: started`);
  };
}

/** Moves the data to where a restore would, and returns that path. The log goes last, so that a repeat still recognizes the rest. */
async function setDataAside(session: Session, id: string): Promise<string> {
  const aside = `${dataPath}/${asideName}/${new Date().toISOString().slice(0, 10)}-${id.slice(0, 14)}`;
  const script = `
    if [ -f /etc/systemd/system/adrift.service ]; then systemctl --quiet disable adrift.service; systemctl stop adrift.service; fi
    cd ${dataPath}/
    mkdir -p "$0"
    chown -h --reference=. "$0" "$0/.."
    for name in ${recordsFolder} ${incomingPrefix}* log; do
      if [ -e "$name" ]; then mv "$name" "$0/"; sync; fi
    done`;
  await session.runAsRoot([...afterInstaller, "sh", "-ec", script, aside]);
  return aside;
}

/** Makes the board compare its data with the running cluster at its next start. A machine without a log needs no such check. */
async function leaveAdoptionNote(session: Session, runningCluster: string | null): Promise<void> {
  const script = `[ ! -d "$0" ] || { echo "$1" | install -m 644 /dev/stdin "$0/${adoptionNote}"; sync; }`;
  await session.runAsRoot(["sh", "-ec", script, `${dataPath}/log`, runningCluster ?? ""]);
}
