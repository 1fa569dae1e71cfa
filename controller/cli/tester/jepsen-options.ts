/** The options that Maelstrom inherits from Jepsen, and that have no counterpart here. */

import { type Command, Option } from "commander";
import { adrift } from "../../base/invocation.ts";
import { UserError } from "../../base/shell.ts";

const withoutSsh = "nodes are processes of this machine, and no SSH is used. Leave it out.";

const refusals = {
  "--username <user>": withoutSsh,
  "--password <password>": withoutSsh,
  "--ssh-private-key <file>": withoutSsh,
  "--strict-host-key-checking": withoutSsh,
  "--leave-db-running": `nodes end with the run. "${adrift} replay latest --node n0" runs one of them again, also in a debugger.`,
  "--logging-json": "--json prints the result as JSON, and runs/latest/events.jsonl has every event.",
} as const;

/** Accepts `--no-ssh`, which always holds, and refuses the others with the reason. None of them appears in the help. */
export function addJepsenOptions(command: Command): void {
  command.addOption(new Option("--no-ssh").hideHelp());
  for (const [flags, reason] of Object.entries(refusals)) {
    const option = new Option(flags).hideHelp();
    command.addOption(
      option.argParser(() => {
        throw new UserError(`Maelstrom's option ${option.long} is not supported: ${reason}`);
      }),
    );
  }
}
