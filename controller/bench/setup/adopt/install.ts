/** Runs the installer of the cards, `first-boot.sh`, on running machines. */

import { randomBytes } from "node:crypto";
import { readFileSync } from "node:fs";
import { controllerName } from "../../../../device/transport/topics.ts";
import { recordAdoptedLogin, sshKeyOf } from "../../keys/ssh-logins.ts";
import { findPrograms } from "../../local/programs.ts";
import { boardCard } from "../cards/board-card.ts";
import { adoptionFiles, readInstaller } from "../cards/board-files.ts";
import type { NodeArchive } from "../cards/node-archive.ts";
import { afterInstaller, type Machine } from "./machine.ts";
import type { AdoptionPlan } from "./plan.ts";
import type { Session } from "./session.ts";

/** A machine on which commands can run as root. */
export type ConnectedMachine = Machine & { readonly session: Session };

type Step = readonly ["check" | "start" | "remove"] | readonly ["adopt", folder: string];

/** @throws {BenchFailure} with the installer's output, if the step fails */
export async function runInstaller(session: Session, ...step: Step): Promise<void> {
  await session.runAsRoot([...afterInstaller, "sh", "-c", readInstaller(), "first-boot.sh", ...step]);
}

/**
 * Installs and starts one board at a time. Each is recorded after it has its log, and before it can vote. So after any
 * interruption, an initial member without a record has never voted, and one with a record never gets a second first log.
 *
 * @param archives Node for those machines that use neither their own nor that of apt
 */
export async function installBoards(
  { bench, folder, adoptions, founding }: AdoptionPlan<ConnectedMachine>,
  archives: ReadonlyMap<Machine, NodeArchive>,
  onProgress: (line: string) => void,
): Promise<void> {
  const paths = await findPrograms();
  const common = { program: readFileSync(paths.board), lua: readFileSync(paths.lua), ssh: null, now: new Date() };
  const { publicKey } = sshKeyOf(folder, controllerName);
  const prepared = adoptions.map(({ machine, board: { name }, founds }) => {
    const card = boardCard(bench, folder, name, founding.founders);
    const node = archives.get(machine) ?? null;
    const settings = { ...common, card, node, founds, id: randomBytes(16).toString("hex") };
    return { machine, name, files: adoptionFiles(settings, publicKey, machine.node?.path ?? null) };
  });
  for (const { machine, name, files } of prepared) {
    const { session, hostKeys, port } = machine;
    const bytes = files.reduce((sum, { content }) => sum + content.length, 0);
    onProgress(`${name}: copying ${Math.ceil(bytes / 1e6)} MB`);
    const uploaded = await session.upload(files);
    onProgress(`${name}: installing`);
    await runInstaller(session, "adopt", uploaded);
    founding.note(name, common.now);
    recordAdoptedLogin(folder, name, hostKeys, port);
    await runInstaller(session, "start");
    onProgress(`${name}: started`);
  }
}
