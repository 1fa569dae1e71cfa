/** Asks before `adrift flash` destroys data: on a drive, in an existing file, or because other boards' cards become invalid. */

import { readAnswer } from "../../base/answer.ts";
import { type Shell, UserError } from "../../base/shell.ts";
import { signsOfDisk } from "../../bench/setup/cards/drive-checks.ts";
import { drivesOf, type FlashOptions, type FlashPlan } from "../../bench/setup/cards/flash-plan.ts";

/** Whether the user accepts the plan. @throws {UserError} without an answer, or if `--yes` is not enough */
export async function confirmsPlan({ err, input }: Shell, plan: FlashPlan, options: FlashOptions): Promise<boolean> {
  const { image, cards, decision } = plan;
  const erased = image === null || options.eraseDisk === true ? [] : drivesOf(plan);
  const disk = erased.find((drive) => signsOfDisk(drive).length > 0);
  if (options.yes === true) {
    if (disk === undefined) return true;
    throw new UserError(
      `${disk.path} does not look like a card, so --yes is not enough. If it is the right drive, add --erase-disk.`,
    );
  }
  const drives = drivesOf(plan).map(({ path }) => path);
  const files = cards.flatMap(({ destination }) =>
    destination.kind === "file" && destination.replaces ? [destination.name] : [],
  );
  const names = [...drives, ...files].join(" ");
  if (names === "" && decision.outdated.length === 0) return true;
  if (drives.length > 0) {
    err.write(image === null ? `The boot files on ${names} will be changed. ` : `All data on ${names} will be lost. `);
  }
  if (files.length > 0) err.write(`${names} will be replaced. `);
  if (disk !== undefined) err.write(`${disk.path} does not look like a card. `);
  const answers = [...(names === "" ? [] : [names]), ...(disk === undefined ? ["yes"] : [])];
  err.write(`Type ${answers.map((answer) => `"${answer}"`).join(" or ")} to continue: `);
  return answers.includes(await readAnswer(input));
}
