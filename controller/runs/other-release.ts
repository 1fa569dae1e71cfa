/** Stored runs of other releases. This one reads them, but does not keep their behaviour. */

import { printable } from "../../device/printable.ts";
import { commandText } from "../base/command-text.ts";
import { adrift } from "../base/invocation.ts";
import { UserError } from "../base/shell.ts";
import { version } from "../base/version.ts";
import { labels } from "./schemas.ts";

/** The part of `run.json` that names the release. */
export type Origin = {
  readonly kind: string;
  readonly format: number;
  readonly versions: { readonly adrift: string; readonly node: string };
};

/** Runs of own nodes always get the newest label, which tells a checkout from the release whose version it still has. */
export function isOfOtherRelease({ kind, format, versions }: Origin): boolean {
  return versions.adrift !== version || (kind === "program" && format !== labels.at(-1));
}

/** The error for a run that only its own release can repeat. @param options Those of `adrift replay`. */
export function needsItsRelease(path: string, origin: Origin, options: readonly string[] = []): UserError {
  return new UserError(
    `Adrift ${printable(origin.versions.adrift)} recorded this run, and this release cannot repeat it. Its verdict stands.\n` +
      releaseAdvice(path, origin, options),
  );
}

/** Says how to repeat a run with the release that recorded it, and how to view it with this one. */
export function releaseAdvice(path: string, { kind, versions }: Origin, options: readonly string[] = []): string {
  const command = commandText(["npx", "--no-install", "adrift", "replay", path, ...options]);
  const needsNode = kind === "program" && versions.node !== process.version;
  const node = needsNode ? ` For a Node.js program, also use Node ${printable(versions.node)}.` : "";
  return (
    `To repeat it, run this in a checkout or a project with Adrift ${printable(versions.adrift)}.${node}\n  ${command}\n` +
    `"${adrift} open ${commandText([path])}" shows the run as it was stored.`
  );
}
