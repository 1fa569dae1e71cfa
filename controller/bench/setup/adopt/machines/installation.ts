/** Reads what Adrift has on a machine: its settings and its data. Changes nothing. */

import { recordsFolder } from "../../../../../device/backup/index.ts";
import type { BoardConfiguration } from "../../../../../device/board/configuration/configuration.ts";
import { defaultConfigurationPath } from "../../../../../device/board/configuration/read-configuration.ts";
import { incomingPrefix } from "../../../../../device/board/disk/data-folder.ts";
import type { ClusterIdentity } from "../../../../../device/cluster-identity.ts";
import { type BootRecord, bootFile } from "../../../../../device/storage/boot-record.ts";
import { type IdentifiedLog, identifyLog } from "../../../../../device/storage/identify.ts";
import { BenchFailure } from "../../../../base/bench.ts";
import { configurationIn } from "../../deploy/address-book.ts";

/** Which board a machine is, and of which cluster. */
export type Installation = {
  /** Differs between machines, even if their cards are copies. */
  readonly identity: string;
  /** `unused`: an initial member's log, with which no board has started. */
  readonly data: "none" | "unused" | "used";
  /** Why the cluster of its data is unknown; `null` if it is known, or there is no data. */
  readonly unreadable: string | null;
  /** Whose log it has; `null` without a readable one. */
  readonly owner: Pick<BootRecord, "cluster" | "board" | "member"> | null;
  /** What distinguishes its cluster from others of the same name; `null` if its log has none. */
  readonly founding: ClusterIdentity | null;
  /** Whether it has, or may have, stored an entry of the log. */
  readonly hasEntries: boolean;
  /** The number of the last start with this data, which that process reports in its statuses. */
  readonly boot: number | null;
  /** Its `board.yaml`, if that is valid. */
  readonly settings: Settings | null;
};

/** A board's `board.yaml`. */
export type Settings = { readonly text: string; readonly configuration: BoardConfiguration };

/** Runs a command as root on one machine, and returns its output. */
export type RunAsRoot = (command: readonly string[]) => Promise<string>;

/** Where the installer puts a board's data. */
export const dataPath = "/var/lib/adrift";

/** A machine without a board's data. */
export const noData = {
  data: "none",
  unreadable: null,
  owner: null,
  founding: null,
  hasEntries: false,
  boot: null,
} as const satisfies Partial<Installation>;

/** Prints the names in each folder that exists. One that cannot be listed, as behind a dangling link, must not look empty. */
const list = (path: string): string => `if [ -e ${path} ] || [ -L ${path} ]; then ls -A ${path}/ || echo /; fi`;

const commands = {
  identity: "cat /proc/sys/kernel/random/boot_id; readlink /proc/self/ns/net",
  settings: `cat ${defaultConfigurationPath}`,
  names: list(dataPath),
  logNames: list(`${dataPath}/log`),
  recordNames: list(`${dataPath}/${recordsFolder}`),
  bootRecord: `base64 ${dataPath}/log/${bootFile}`,
  lastSegment: `base64 ${dataPath}/log/"$(ls ${dataPath}/log/ | grep -xE 'log-[0-9]{16}' | sort | tail -n 1)"`,
  bootNumber: `tail -n 1 ${dataPath}/boot`,
} as const;

/** @throws what `run` throws */
export async function readInstallation(run: RunAsRoot): Promise<Installation> {
  const output = await askAll(run, commands);
  const names = output.names.filter((name) => name !== "lost+found" && name !== "first-log");
  const log = identifyData(output);
  const settings = parseSettings(output.settings.join("\n"));
  const general = { ...noData, identity: output.identity.join("\n"), settings };
  if (log.kind === "none" && output.recordNames.length === 0) return general;
  const used = { ...general, data: "used", boot: Number(output.bootNumber[0]) || null } as const;
  if (log.kind === "none") return used;
  if (log.kind === "unreadable") return { ...used, unreadable: log.reason, hasEntries: true };
  const { owner, founding, isEmpty } = log;
  // A board adds its boot number and its lock before it opens the log.
  const data = isEmpty && names.every((name) => name === "log") ? "unused" : "used";
  return { ...used, data, owner, founding, hasEntries: !isEmpty };
}

/** Runs shell commands in one round trip, and returns the lines that each has printed. Their errors are dropped. */
export async function askAll<Name extends string>(
  run: RunAsRoot,
  named: Readonly<Record<Name, string>>,
): Promise<Readonly<Record<Name, readonly string[]>>> {
  const script = Object.entries<string>(named).map(
    ([name, command]) => `{ ${command}; } 2>/dev/null | awk '{ print "${name}=" $0 }'`,
  );
  const lines = (await run(["sh", "-c", script.join("\n")])).split("\n");
  const outputOf = (name: string): readonly string[] =>
    lines.filter((line) => line.startsWith(`${name}=`)).map((line) => line.slice(name.length + 1));
  return Object.fromEntries(Object.keys(named).map((name) => [name, outputOf(name)])) as Record<Name, string[]>;
}

/** Returns `null` if the text is not a board's configuration. */
export function parseSettings(text: string): Settings | null {
  try {
    return { text, configuration: configurationIn(text) };
  } catch (error) {
    if (error instanceof BenchFailure) return null;
    throw error;
  }
}

/** The board whose data a machine has. Its settings stand in for a missing log. */
export function boardOnDisk({ data, owner, settings }: Installation): string | null {
  return data === "none" ? null : (owner?.board ?? settings?.configuration.board ?? null);
}

function identifyData(output: Readonly<Record<keyof typeof commands, readonly string[]>>): IdentifiedLog {
  const { names, logNames, recordNames, bootRecord, lastSegment } = output;
  if ([...names, ...logNames, ...recordNames].includes("/")) {
    return { kind: "unreadable", reason: `the files in ${dataPath} cannot be listed` };
  }
  if (names.some((name) => name.startsWith(incomingPrefix))) {
    return { kind: "unreadable", reason: "a restore or recovery was interrupted there, and must be repeated" };
  }
  const log = identifyLog(logNames, (file) => {
    const lines = file === bootFile ? bootRecord : lastSegment;
    return lines.length === 0 ? null : Buffer.from(lines.join(""), "base64");
  });
  // Its segments name their owner, but a board does not start without this file.
  const lacksBoot = log.kind === "known" && !logNames.includes(bootFile);
  return lacksBoot ? { kind: "unreadable", reason: `${bootFile}: the file is missing` } : log;
}
