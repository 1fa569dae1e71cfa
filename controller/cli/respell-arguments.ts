/** Accepts commands and options in other letter case, and with the dashes and spaces that web pages put into them. */

import type { Command, Option } from "commander";
import { printable } from "../../device/printable.ts";
import { counterpartAdvice, keysMeantBy } from "../../device/spelling/foreign-words.ts";
import { findWord, plainText } from "../../device/spelling/words.ts";
import { UserError } from "../base/shell.ts";

/**
 * The arguments with the names of commands and options, and an option's choice, as commander expects them.
 *
 * @throws UserError at another system's word for an option or a choice.
 */
export function respellArguments(program: Command, args: readonly string[]): readonly string[] {
  const rest = [...args];
  const spelt: string[] = [];
  let command = program;
  for (let typed = rest.shift(); typed !== undefined; typed = rest.shift()) {
    if (typed === "--") return [...spelt, typed, ...rest];
    // A shell does not split at a no-break space.
    const [first = "", ...glued] = typed.split(/(?! )\p{Zs}/u);
    const subcommand = findCommand(command, first);
    const [, flag = "", value] = /^([^=]*)(?:=(.*))?$/s.exec(first) ?? [];
    const option = findOption(command, flag);
    if (subcommand !== undefined) {
      command = subcommand;
      spelt.push(command.name());
      rest.unshift(...glued);
    } else if (option?.long === undefined) {
      refuseForeignOption(command, flag);
      spelt.push(typed);
    } else if (value !== undefined) {
      spelt.push(`${option.long}=${choiceOf(option, typed.slice(flag.length + 1))}`);
    } else {
      rest.unshift(...glued);
      spelt.push(option.long, ...rest.splice(0, option.required ? 1 : 0).map((next) => choiceOf(option, next)));
    }
  }
  return spelt;
}

function findCommand({ commands }: Command, typed: string): Command | undefined {
  return commands.find((each) => findWord(typed, [each.name(), ...each.aliases()]) !== undefined);
}

function findOption(command: Command, typed: string): Option | undefined {
  const dashes = runsProgram(command) ? /^--/ : /^(?:-[\p{Pd}−]|(?!-)[\p{Pd}−]{1,2})/u;
  if (!dashes.test(typed)) return undefined;
  const name = plainText(typed.replace(dashes, ""));
  const options = command.createHelp().visibleOptions(command);
  return options.find(({ long }) => long !== undefined && findWord(name, [long.slice(2)]) !== undefined);
}

function refuseForeignOption(command: Command, flag: string): void {
  if (!flag.startsWith("--") || runsProgram(command)) return;
  const names = keysMeantBy(flag.slice(2)).map((word) => `--${word}`);
  const own = command.options.find(({ long = "" }) => names.includes(long));
  if (own === undefined) return;
  throw new UserError(`${command.name()} has no option ${printable(flag)}. Did you mean ${own.long}?`);
}

function choiceOf({ long, argChoices = [] }: Option, typed: string): string {
  const choice = findWord(typed, argChoices);
  const advice = choice === undefined ? counterpartAdvice(typed, argChoices) : "";
  if (advice === "") return choice ?? typed;
  throw new UserError(`${long} is "${printable(typed)}", but must be one of ${argChoices.join(", ")}.${advice}`);
}

/** An argument of such a command may belong to the program that it runs. */
function runsProgram({ registeredArguments }: Command): boolean {
  return registeredArguments.some((each) => each.variadic && /program|command/.test(each.name()));
}
