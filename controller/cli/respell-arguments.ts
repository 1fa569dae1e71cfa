/** Accepts commands and options in other letter case, and with the dashes and spaces that web pages put into them. */

import type { Command, Option } from "commander";
import { findWord, plainText } from "../../device/spelling/words.ts";

/** The arguments with the names of commands and options, and an option's choice, as commander expects them. */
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
  // An argument of such a command may belong to the program that it runs.
  const runsProgram = command.registeredArguments.some((each) => each.variadic && /program|command/.test(each.name()));
  const dashes = runsProgram ? /^--/ : /^(?:-[\p{Pd}−]|(?!-)[\p{Pd}−]{1,2})/u;
  if (!dashes.test(typed)) return undefined;
  const name = plainText(typed.replace(dashes, ""));
  const options = command.createHelp().visibleOptions(command);
  return options.find(({ long }) => long !== undefined && findWord(name, [long.slice(2)]) !== undefined);
}

function choiceOf({ argChoices = [] }: Option, typed: string): string {
  return findWord(typed, argChoices) ?? typed;
}
