/** Prints what `adrift adopt` will change, and what it has changed. */

import { isIP } from "node:net";
import { printable } from "../../../device/printable.ts";
import { isOpenedByRelays } from "../../../hardware/bench.ts";
import { commandWith, rackCommand } from "../../base/advice.ts";
import type { Shell } from "../../base/shell.ts";
import { listed } from "../../base/words.ts";
import { adminUser } from "../../bench/keys/ssh-logins.ts";
import { wifiOffCommand } from "../../bench/rack/find-bypasses.ts";
import type { AdoptionRequest } from "../../bench/setup/adopt/adopt.ts";
import { dataPath } from "../../bench/setup/adopt/machines/installation.ts";
import type { Machine } from "../../bench/setup/adopt/machines/machine.ts";
import type { Adoption, Plan } from "../../bench/setup/adopt/plan/steps.ts";
import { nodeReleaseUrl } from "../../bench/setup/node/node-download.ts";

const installation = `On each machine:
  The service adrift is installed in /opt/adrift and /etc/adrift. It runs as the user adrift, and takes over the green LED.
  The account ${adminUser} is added for run, deploy and doctor. It may use sudo without a password.
  SSH admits that account with keys/ssh/controller.key, whatever AllowUsers and AllowGroups list. That key thus gives root access.
  A clock that is behind and not synchronized is set.
  The host name, network, existing accounts, host keys and your own Node stay as they are.
`;

const roles: Readonly<Record<Adoption["role"], string>> = {
  bootstraps: "an initial member of a new cluster",
  continues: "keeps its data, and is restarted",
  replaces: "replaces that member, and copies the data from the others",
  joins: "joins the cluster, and becomes a voter",
};

/** Prints the plan and its warnings. The losses come last, next to the question. */
export function showAdoption(shell: Shell, plan: Plan, request: AdoptionRequest): void {
  const { out, err } = shell;
  const { bench, steps } = plan;
  const adoptions = steps.filter((step) => step.kind === "install");
  const addressOf = (board: string): string => bench.boards.find(({ name }) => name === board)?.address ?? "";
  out.write(`Boards of the bench "${bench.name}":\n`);
  for (const { machine, board, role, setsAside } of adoptions) {
    const change = `${roles[role]}${setsAside ? "; its present data is set aside" : ""}`;
    out.write(`  ${printable(machine.login)} → ${board}, at ${addressOf(board)}: ${change}\n`);
    showDetails(shell, [...(plan.changes.get(board) ?? []), `Node: ${request.node ?? nodeOf(machine)}`]);
  }
  showConfigured(shell, plan);
  out.write(installation);
  if (bench.cables.some((cable) => isOpenedByRelays(bench, cable))) {
    out.write("  As an exception, a link through a relay is limited to 100 Mb/s.\n");
  }
  const isRenewed = steps.some(({ kind }) => kind === "renewKeys");
  out.write(`Here: ${fileChange(plan, request)}, and ${isRenewed ? "all" : "missing"} keys are created.\n`);
  if (adoptions.some(({ board }) => isIP(addressOf(board)) !== 0)) {
    out.write("The bench names IP addresses. If DHCP assigns them, reserve them in your router.\n");
  }
  if (bench.boards.length < 3)
    err.write("Warning: with fewer than three boards, any pulled cable stops the cluster.\n");
  for (const { board } of adoptions.filter(({ machine }) => machine.hasWifi)) {
    err.write(
      `Warning: ${board} is on Wi-Fi, which would bypass a pulled cable. Once it has a cable, switch Wi-Fi off there: ` +
        `${wifiOffCommand}\n`,
    );
  }
  showLines(shell, [...plan.notes, ...plan.afterwards, ...plan.losses]);
}

/** Prints the result of an adoption, and what to do next. */
export function showAdopted(shell: Shell, { steps, afterwards }: Plan, { bench }: AdoptionRequest): void {
  const boards = steps.filter((step) => step.kind === "install").map(({ board }) => board);
  const run = commandWith(["run", "cut-leader"], { bench: `rack:${bench}` });
  shell.out.write(`\nAdrift runs on ${listed(boards.toSorted())}.\n`);
  showLines(shell, afterwards);
  shell.out.write(`Check the cluster with "${rackCommand("doctor")}". Then pull a cable: "${run}".\n`);
}

/** Prints the plan of `--remove`. */
export function showRemoval(shell: Shell, plan: Plan, request: AdoptionRequest): void {
  const { out } = shell;
  out.write("Adrift will be removed from:\n");
  for (const { login, owner } of uninstalled(plan)) {
    const what = owner === null ? "without a log" : `board ${owner.board} of the cluster ${owner.cluster}`;
    out.write(`  ${printable(`${login}, ${what}`)}\n`);
  }
  out.write(
    `This deletes the service, /opt/adrift, /etc/adrift and the account ${adminUser}.\n` +
      `The data stays in ${dataPath}, with its user adrift.\n`,
  );
  if (plan.changes.size > 0) out.write("Boards that stay:\n");
  showConfigured(shell, plan);
  if (plan.steps.some(({ kind }) => kind === "writeBench")) out.write(`Here: ${fileChange(plan, request)}.\n`);
  showLines(shell, [...plan.notes, ...plan.afterwards, ...plan.losses]);
}

/** Prints the result of `--remove`. */
export function showRemoved(shell: Shell, plan: Plan): void {
  showLines(shell, [...uninstalled(plan).map(({ login }) => `${login}: Adrift is removed.`), ...plan.afterwards]);
}

/** Prints the boards that are not named, but get a new list of boards. */
function showConfigured(shell: Shell, { steps, changes }: Plan): void {
  for (const { board } of steps.filter((step) => step.kind === "configure")) {
    shell.out.write(`  ${board}: keeps its data, version, ports and quota, and is restarted\n`);
    showDetails(shell, changes.get(board) ?? []);
  }
}

function showDetails(shell: Shell, lines: readonly string[]): void {
  showLines(
    shell,
    lines.map((line) => `      ${line}`),
  );
}

function showLines({ out }: Shell, lines: readonly string[]): void {
  for (const line of lines) out.write(`${printable(line)}\n`);
}

function uninstalled({ steps }: Plan): readonly Machine[] {
  return steps.filter((step) => step.kind === "uninstall").map(({ machine }) => machine);
}

function fileChange({ steps }: Plan, { bench }: AdoptionRequest): string {
  const writing = steps.find((step) => step.kind === "writeBench");
  if (writing === undefined) return `${printable(bench)} stays`;
  return `${printable(bench)} is ${writing.before === null ? "written" : "edited"}`;
}

function nodeOf({ node, platform }: Machine): string {
  if (node !== null) return `${node}, already installed`;
  return `a download for ${platform} from ${nodeReleaseUrl()}`;
}
