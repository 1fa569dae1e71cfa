/** Prints what `adrift adopt` will change. */

import { isIP } from "node:net";
import { printable } from "../../../device/printable.ts";
import { isOpenedByRelays } from "../../../hardware/bench.ts";
import type { Shell } from "../../base/shell.ts";
import { adminUser } from "../../bench/keys/ssh-logins.ts";
import { dataPath, type Machine } from "../../bench/setup/adopt/machine.ts";
import { nodeReleaseUrl } from "../../bench/setup/adopt/node-download.ts";
import type { Adoption, AdoptionPlan } from "../../bench/setup/adopt/plan.ts";

const installation = `On each machine:
  The service adrift is installed in /opt/adrift and /etc/adrift. It runs as the user adrift, and takes over the green LED.
  The account ${adminUser} is added for run, deploy and doctor. It may use sudo without a password.
  SSH admits that account with keys/ssh/controller.key, whatever AllowUsers and AllowGroups list. That key thus gives root access.
  A clock that is behind and not synchronized is set.
  The host name, network, existing accounts, host keys and your own Node stay as they are.
`;

/** Prints the plan and its warnings. @param archive the value of `--node` */
export function showAdoption({ out, err }: Shell, { bench, adoptions }: AdoptionPlan, archive?: string): void {
  out.write(`Boards of the bench ${bench.name}:\n`);
  for (const adoption of adoptions) {
    const { machine, board } = adoption;
    out.write(`  ${printable(machine.login)} → ${board.name}, at ${board.address}: ${roleOf(adoption)}\n`);
    out.write(`      Node: ${printable(archive ?? nodeOf(machine))}\n`);
  }
  out.write(installation);
  if (bench.cables.some((cable) => isOpenedByRelays(bench, cable))) {
    out.write("  As an exception, a link through a relay is limited to 100 Mb/s.\n");
  }
  if (adoptions.some(({ board }) => isIP(board.address ?? "") !== 0)) {
    out.write("The bench names IP addresses. If DHCP assigns them, reserve them in your router.\n");
  }
  if (bench.boards.length < 3)
    err.write("Warning: with fewer than three boards, any pulled cable stops the cluster.\n");
  for (const { board } of adoptions.filter(({ machine }) => machine.hasWifi)) {
    err.write(
      `Warning: ${board.name} is on Wi-Fi, which would bypass a pulled cable. Once it has a cable, switch Wi-Fi off there: ` +
        "sudo nmcli radio wifi off\n",
    );
  }
}

/** Prints the plan of `--remove`. */
export function showRemoval({ out }: Shell, machines: readonly Machine[]): void {
  out.write("Adrift will be removed from:\n");
  for (const { login, owner } of machines) {
    const what = owner === null ? "without a log" : `board ${owner.board} of the cluster ${owner.cluster}`;
    out.write(`  ${printable(`${login}, ${what}`)}\n`);
  }
  out.write(
    `This deletes the service, /opt/adrift, /etc/adrift and the account ${adminUser}.\n` +
      `The data stays in ${dataPath}, with its user adrift. The cluster still counts each board as a member.\n`,
  );
}

function roleOf({ machine, founds }: Adoption): string {
  if (founds) return "an initial member of a new cluster";
  return machine.data === "none" ? "joins the cluster, with an empty log" : "keeps its data, and is restarted";
}

function nodeOf({ node, platform, canInstallNode }: Machine): string {
  if (node !== null) return `${node.version}, in ${node.path}`;
  return `a download for ${platform} from ${nodeReleaseUrl()}${canInstallNode ? ", or else the package nodejs" : ""}`;
}
