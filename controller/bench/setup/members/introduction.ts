/** Adds new boards to the `board.yaml` of a rack's members, over SSH. */

import type { Bench } from "../../../../hardware/bench.ts";
import { BenchFailure } from "../../../base/bench.ts";
import { UserError } from "../../../base/shell.ts";
import { listed } from "../../../base/words.ts";
import type { BrokerAddress } from "../../cluster/access.ts";
import type { Hosts } from "../../cutters/hosts/command-host.ts";
import { withBoards } from "../deploy/address-book.ts";
import { BoardProgram } from "../deploy/board-program.ts";
import { deploy, type RestartParts } from "../deploy/deploy.ts";
import { whyNotWithout } from "../deploy/order.ts";
import { boardsIn, type Remarks, type Survey } from "./plan.ts";

/** How to reach a rack's boards and brokers. */
export type Rack = { readonly bench: Bench; readonly brokers: readonly BrokerAddress[]; readonly hosts: Hosts };

/** The restarts after which all members and new boards list each other. */
export type Introduction = Remarks & {
  /** @throws {BenchFailure} at the first board that fails */
  carryOut(parts: RestartParts): Promise<void>;
};

/** Reads the boards' files, and changes nothing. @throws {UserError} if the bench lacks a board */
export async function planIntroduction(
  { bench, brokers, hosts }: Rack,
  survey: Survey,
  added: readonly string[],
): Promise<Introduction> {
  const members = boardsIn(survey);
  const names = [...new Set([...members, ...added])];
  const missing = names.filter((name) => bench.boards.every((board) => board.name !== name));
  if (missing.length > 0)
    throw new UserError(`The bench's file must list all members and new boards. Add ${listed(missing)} there.`);
  // The bench's other boards stay out, since a listed board joins by itself.
  const boards = bench.boards.filter(({ name }) => names.includes(name));
  const programs = new Map<string, BoardProgram>();
  const obstacles: string[] = [];
  for (const name of names) {
    try {
      const program = new BoardProgram(hosts.hostOf(name), (text) => withBoards(boards, brokers, text));
      if ((await program.otherSettings()).length > 0) programs.set(name, program);
    } catch (error) {
      if (!(error instanceof BenchFailure)) throw error;
      const advice = members.includes(name) ? " If it is gone for good, remove it first." : "";
      obstacles.push(`The settings of ${name} cannot be checked. ${error.message}${advice}`);
    }
  }
  // A board that takes no part can restart at any time.
  const rolling = boardsIn(survey, ({ board, isUp }) => isUp && programs.has(board));
  const mayPause = survey.leader.voters.length <= 2;
  const [shortage] = mayPause ? [] : rolling.flatMap((name) => whyNotWithout(name, survey.statuses) ?? []);
  if (shortage !== undefined) obstacles.push(`${shortage} First start or remove the boards that are down.`);
  const pause = mayPause ? " With so few voters, the cluster pauses at each restart." : "";
  const note = `${listed([...programs.keys()])} will restart with a longer list of boards, one at a time.${pause}`;
  return {
    notes: programs.size > 0 ? [note] : [],
    obstacles,
    async carryOut(parts) {
      for (const [name, program] of programs) {
        if (rolling.includes(name)) continue;
        await program.copy(null);
        await program.change();
      }
      const outcomes = await deploy(rolling, { ...parts, program: null, programs, mayPause });
      const failed = outcomes.find(({ detail }) => detail !== "");
      if (failed !== undefined) throw new BenchFailure(`${failed.board}: ${failed.detail}`);
    },
  };
}
