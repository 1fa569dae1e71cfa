/** The messages with which `restore` and `recover` refuse. */

import type { Refusal } from "../../../../device/backup/index.ts";
import { otherKeysCure, otherKeysText } from "../../../../device/replica/data-directory/obstacles.ts";
import { boardOf } from "../../../../device/transport/message-codec.ts";
import { benchCommand } from "../../../base/advice.ts";
import { BenchFailure } from "../../../base/bench.ts";
import { listed } from "../../../base/words.ts";

const rejoinAdvice = "A board with an empty data directory rejoins by itself.";

/** @throws {BenchFailure} if a check has returned a refusal */
export function enforce(refusal: Refusal | null): void {
  if (refusal !== null) throw new BenchFailure(refusalText(refusal));
}

function refusalText(refusal: Refusal): string {
  switch (refusal.kind) {
    case "otherKeys":
      return (
        `${otherKeysText(refusal.machines)}, so the cluster may be serving there. Nothing was changed.\n` +
        `${otherKeysCure(benchCommand)}\n` +
        "If you have removed Adrift from such a Pi, adopt it again, or switch it off."
      );
    case "workingMajority": {
      const { member, strangers } = refusal.leader;
      const advice =
        strangers === undefined
          ? rejoinAdvice
          : `If the data is on ${listed(strangers)} instead, name such a board with --from.`;
      return `${boardOf(member)} leads a working majority, so nothing was changed. ${advice}`;
    }
    case "otherCluster": {
      const { name, boot } = refusal.best;
      return `The data of ${name} belongs to ${boot.cluster}, not to ${refusal.expected}. Check --bench or --config. To use it anyway, add --from ${boot.board}.`;
    }
    case "replaced":
      return `The cluster of ${refusal.by} has replaced that of ${refusal.best.name}, so nothing was changed. To go back to the replaced data, without the other cluster's writes, add --from ${refusal.best.boot.board}.`;
    case "intactMajority":
      return `A majority still has its data, so nothing was changed. Start and connect ${listed(refusal.members.map(boardOf))}. ${rejoinAdvice}`;
    case "doubtedMajority":
      return `Nothing was changed. If ${refusal.best.name} has a spare disk or missed a restore, start the other boards without it. To continue from it, add --from ${refusal.best.boot.board}.`;
    case "possibleMajority":
      return `A majority may still have its data, so nothing was changed. ${withoutAdvice(refusal.unknown)}`;
    case "betterLog": {
      const { member, lastTerm } = refusal.board;
      return `${boardOf(member)} ${lastTerm === undefined ? "may have" : "has"} a more recent log. Stop it, and name a copy of its data directory in this command.`;
    }
    case "secondCluster":
      return `${listed(refusal.members)} would go on as a second cluster. Include these boards, or stop them and move their data away.`;
    case "possibleSecondCluster":
      return `The other boards could go on as a second cluster. ${withoutAdvice(refusal.unknown)}`;
  }
}

function withoutAdvice(unknown: readonly string[]): string {
  const flags = unknown.map((board) => `--without ${board}`).join(" ");
  return `Add the --config of ${listed(unknown)}. For boards that are gone for good, or whose data you have moved away, add ${flags}.`;
}
