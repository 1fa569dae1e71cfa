/** The file of `adrift doctor --report`: what a maintainer needs to understand a problem without the rack. */

import { arch, release, type } from "node:os";
import { printableLines } from "../../../../device/printable.ts";
import type { FlightRecord } from "../../../../device/transport/envelope.ts";
import { painter } from "../../../base/paint.ts";
import { version } from "../../../base/version.ts";
import { readHappening } from "../../../experiment/analysis/flight-events.ts";
import type { Evidence } from "./checkup.ts";
import type { Group } from "./examine.ts";
import { secretsOf, withoutComments, withoutSecrets, withoutValues } from "./redaction.ts";
import { doctorText } from "./text.ts";

/** What a report is made of. */
export type Problem = {
  readonly groups: readonly Group[];
  /** The bench's file, also if it is not valid. Empty without one. */
  readonly file: { readonly text: string; readonly folder: string };
  readonly evidence: Evidence | null;
  /** The logs of the processes of `adrift up`, by the names of their files. */
  readonly localLogs: ReadonlyMap<string, string>;
};

/** The first line of each report. */
export const reportTitle = "# Adrift: report of a problem";

const linesMax = 200;

type Section = readonly [title: string, text: string];

/** The report as Markdown. */
export function problemReport({ groups, file, evidence, localLogs }: Problem): string {
  const secrets = secretsOf(file.text, file.folder);
  const sections: readonly Section[] = [
    ["Versions", `Adrift ${version}\nNode ${process.version}\n${type()} ${release()} ${arch()}`],
    // Without line breaks, which could split a secret.
    ["Findings", doctorText(groups, { columns: Number.MAX_SAFE_INTEGER, paint: painter(false) })],
    ["The bench's file, without comments", withoutComments(file.text)],
    ...(evidence === null ? [] : boardSections(evidence)),
    ...Array.from(localLogs, ([name, log]): Section => [name, recent(log)]),
  ];
  const texts = sections.flatMap(([title, text]) => {
    const lines = withoutSecrets(text.replaceAll("\r\n", "\n"), secrets).trimEnd();
    return lines === "" ? [] : [`## ${title}\n\n${lines.replaceAll(/^(?=.)/gm, "    ")}\n`];
  });
  const note = `Written at ${new Date().toISOString()}. It names boards and addresses, but no keys, passwords or stored values.`;
  return printableLines([`${reportTitle}\n\n${note}\n`, ...texts].join("\n"));
}

function boardSections({ boards, systems }: Evidence): readonly Section[] {
  return [...new Set([...boards.keys(), ...systems.keys()])].flatMap((name): readonly Section[] => {
    const { presence = "unknown", status = null, records = [] } = boards.get(name) ?? {};
    const facts = systems.get(name);
    const state = [facts?.model, facts?.versions, facts?.throttled, facts?.space, facts?.mounts, facts?.kernel];
    return [
      [`${name}: status`, `${presence} ${JSON.stringify(status)}`],
      [`${name}: system`, state.filter(Boolean).join("\n")],
      [`${name}: log`, facts === undefined ? "Not read: this needs an address and SSH." : recent(facts.journal)],
      [`${name}: flight recorder, without commits`, recent(records.flatMap(lineOf).join("\n"))],
    ];
  });
}

function lineOf({ wallUs, happening }: FlightRecord): readonly string[] {
  const read = readHappening(happening);
  if (read?.kind === "replica" && read.event.type === "committed") return [];
  return [
    `${new Date(wallUs / 1_000).toISOString()} ${JSON.stringify(read?.kind === "replica" ? read.event : happening)}`,
  ];
}

function recent(log: string): string {
  return log.trimEnd().split("\n").slice(-linesMax).map(withoutValues).join("\n");
}
