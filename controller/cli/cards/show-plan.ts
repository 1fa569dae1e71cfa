/** Prints what `adrift flash` will write, and what that replaces. */

import { printable } from "../../../device/printable.ts";
import type { Shell } from "../../base/shell.ts";
import { copiesFolder } from "../../bench/setup/cards/board-files.ts";
import type { BootstrapDecision } from "../../bench/setup/cards/card-record.ts";
import { signsOfDisk } from "../../bench/setup/cards/drive-checks.ts";
import { describeDrive } from "../../bench/setup/cards/drives.ts";
import { changeSystem } from "../../bench/setup/cards/first-boot.ts";
import { downloadsNode, type FlashPlan, type PlannedCard } from "../../bench/setup/cards/flash-plan.ts";
import { settingFiles, titles, userOf } from "../../bench/setup/cards/system.ts";
import { cardPlatform } from "../../bench/setup/node/node-archive.ts";
import { nodeReleaseUrl } from "../../bench/setup/node/node-download.ts";

/** What `first-boot.sh` does to Raspberry Pi OS. The boot partition does not show which of it matters to the card's owner. */
const firstBoot = `At the first boot:
  Existing accounts, passwords and authorized keys stay. The user pi is added if it is missing, and may use sudo freely.
  The host name, the address on Ethernet, SSH's host key and the settings of an earlier board are replaced.
  SSH is switched on, cloud-init is switched off, and the journal is kept only in memory.
  Copies of the changed files are kept in /var/backups/adrift.
`;

/** Prints the plan, before any question. */
export function showPlan({ out, err }: Shell, plan: FlashPlan): void {
  const { bench, image, cards, ssh, decision } = plan;
  const from = image === null ? "the system that is on the card" : `${image.name} (${titles[image.system.kind]})`;
  out.write(`Cards of ${bench.name}, from ${from}:\n`);
  for (const card of cards) {
    const { board, destination } = card;
    const place = destination.kind === "drive" ? describeDrive(destination.drive) : destination.name;
    out.write(`  ${board.board} → ${place}\n`);
    for (const line of [
      ...warningsOf(card, decision),
      summaryOf(card, image !== null),
      ...changesOf(card, image !== null),
    ]) {
      out.write(`      ${printable(line)}\n`);
    }
  }
  out.write(`  Node: ${printable(nodeOf(plan))}\n`);
  const user = image === null ? "" : `user ${userOf(image.system)}, `;
  out.write(`  SSH: ${user}with keys/ssh/controller.key${ssh === null ? "" : ` and ${ssh.name}`}\n`);
  if (cards.some(({ system }) => system?.kind !== "adrift image")) out.write(firstBoot);
  if (decision.isAssumed) {
    out.write(
      "This folder has no record of earlier cards, so this bootstraps a new, empty cluster. To join an existing one, add --join.\n",
    );
  }
  if (decision.outdated.length === 0) return;
  err.write(
    `A new cluster needs new cards on all boards: those of ${decision.outdated.join(", ")} become invalid. Switch the boards on only ` +
      "when all cards are written: a board with an old card would mix the old cluster with the new one.\n",
  );
}

function nodeOf(plan: FlashPlan): string {
  if (downloadsNode(plan)) return `a download for ${cardPlatform} from ${nodeReleaseUrl()}`;
  return plan.node?.name ?? "that of Adrift's image";
}

function warningsOf(card: PlannedCard, decision: BootstrapDecision): readonly string[] {
  if (card.destination.kind !== "drive") return [];
  const { drive } = card.destination;
  const signs = signsOfDisk(drive).join("; ");
  const mounts = drive.mountPoints.join(", ");
  return [
    ...(signs === "" ? [] : [`This does not look like a card: ${signs}.`]),
    ...describeFormer(card, decision),
    ...(mounts === "" ? [] : [`It is mounted at ${mounts}, and will be unmounted.`]),
  ];
}

function describeFormer({ former, board }: PlannedCard, decision: BootstrapDecision): readonly string[] {
  if (former === null) return [];
  const whose = `This is the card of ${former.name}`;
  if (former.name === board.board) return [`${whose}.`];
  const question = decision.isUnused(former) ? " It has not run yet: did you forget to swap the cards?" : "";
  return [`${whose}, which will then need another one.${question}`];
}

function summaryOf({ board, bootstraps }: PlannedCard, hasImage: boolean): string {
  const joining = hasImage ? "joins the cluster, with an empty log" : "keeps its log, or joins the cluster without one";
  const role = bootstraps ? "bootstraps the cluster" : joining;
  return [board.address ?? "address by DHCP", role, ...(board.isSlow ? ["100 Mb/s"] : [])].join(", ");
}

function changesOf({ board, bootstraps, system }: PlannedCard, hasImage: boolean): readonly string[] {
  if (system === null) return ["The card cannot be read, so its system is not checked. Run the command with sudo."];
  const { texts, notices } = changeSystem(system, board, "");
  const changed = settingFiles.filter((name) => name in texts && name in system.files);
  const data =
    "The data of an earlier cluster moves to /var/backups/adrift. Without room for that, nothing is installed.";
  return [
    `Changes ${changed.join(", ")}; keeps copies in ${copiesFolder}/.`,
    ...notices,
    ...(bootstraps && !hasImage ? [data] : []),
  ];
}
