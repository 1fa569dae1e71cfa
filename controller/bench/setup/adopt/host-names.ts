/**
 * Finds the host names on which a bench depends, and which will not survive a reboot. Raspberry Pi Imager gives the name to
 * cloud-init, which runs at every boot. The rules below are those of cloud-init 25.1.
 */

import { isIP } from "node:net";
import { parse } from "yaml";
import { z } from "zod";
import type { Bench } from "../../../../hardware/bench.ts";
import { commandText } from "../../../base/command-text.ts";
import { orElse } from "../../../base/file-system.ts";
import { listed } from "../../../base/words.ts";
import { splitAddress } from "../../cluster/access.ts";
import type { ConnectedMachine } from "./install.ts";

/** The files that decide a machine's names at its next boot. */
const paths = {
  hostName: "/etc/hostname",
  hosts: "/etc/hosts",
  hostsTemplate: "/etc/cloud/templates/hosts.debian.tmpl",
  system: "/etc/cloud/cloud.cfg /etc/cloud/cloud.cfg.d/*.cfg",
  kernel: "/boot/firmware/cmdline.txt",
  userData: "/boot/firmware/user-data",
  metaData: "/boot/firmware/meta-data",
  cachedUserData: "/var/lib/cloud/instance/cloud-config.txt",
  instance: "/var/lib/cloud/data/instance-id",
  lastSet: "/var/lib/cloud/data/set-hostname",
  lastUpdate: "/var/lib/cloud/data/previous-hostname",
} as const;

/** What a machine's next boot starts from. */
export type BootState = {
  readonly hasCloudInit: boolean;
  /** The texts of the files that exist. */
  readonly files: { readonly [Name in keyof typeof paths]?: readonly string[] };
};

const offSwitch = "/etc/cloud/cloud-init.disabled";
const word = z.coerce.string().optional();
const settingsSchema = z.object({
  hostname: word,
  fqdn: word,
  preserve_hostname: word,
  manage_etc_hosts: word,
  "local-hostname": word,
  "instance-id": word,
  cloud_init_modules: z.array(z.unknown()).optional(),
});
type Settings = z.infer<typeof settingsSchema>;

/** A warning for each name that the bench needs, and that this board's next boot takes away. */
export async function hostNameWarnings(
  bench: Bench,
  board: string,
  { login, session, hostName }: ConnectedMachine,
): Promise<readonly string[]> {
  const { own, others } = namesIn(bench, board);
  if (own.length + others.length === 0) return [];
  const state = parseBootState(await session.runAsRoot(["sh", "-c", readingScript()]));
  const name = shortName(hostName);
  const address = own.find((host) => shortName(host) === name);
  const next = nameAfterBoot(state);
  const lost = others.filter((host) => losesHostsEntry(state, host));
  const switchOff = `sudo touch ${offSwitch}`;
  const warnings: string[] = [];
  if (address !== undefined && next !== "" && next !== name) {
    const storeName = commandText(["sudo", "hostnamectl", "hostname", name], "linux");
    const isStored = shortName(textOf(state, "hostName")) === name;
    const isByCloudInit = nameAfterBoot({ ...state, files: { ...state.files, hostName: [name] } }) !== name;
    const cure = [...(isByCloudInit ? [switchOff] : []), ...(isStored ? [] : [storeName])];
    warnings.push(
      `Warning: ${login}: At its next boot, ${isByCloudInit ? "cloud-init" : "/etc/hostname"} changes its host name to ` +
        `${next}, and ${address} stops resolving. To keep the name, run there: ${cure.join(" && ")}`,
    );
  }
  if (lost.length > 0) {
    warnings.push(
      `Warning: ${login}: At its next boot, cloud-init removes ${listed(lost)} from its /etc/hosts. ` +
        `To keep that file, run there: ${switchOff}`,
    );
  }
  return warnings;
}

/** The host name after the next boot, without a domain; empty if nothing sets one. */
export function nameAfterBoot(state: BootState): string {
  const stored = shortName(textOf(state, "hostName"));
  const stages = stagesOf(state);
  if (stages === null) return stored;
  const { early, late } = stages;
  const first = nameFrom(early);
  const last = settingsIn(state.files.lastSet);
  // The early stage acts if its last result differs. Unless configured, the full name in that result follows the present name.
  const hasFullName = (early.fqdn ?? early["local-hostname"]) !== undefined || early.hostname?.includes(".") === true;
  const isSettled = shortName(last.hostname ?? "") === first && (hasFullName || shortName(last.fqdn ?? "") === stored);
  const name = first === null || isSettled ? stored : first;
  // The late stage replaces only a name of its own.
  const isOwn = name === shortName(textOf(state, "lastUpdate")) && runsModule(late, "update_hostname");
  return isOwn ? (nameFrom(late) ?? name) : name;
}

/** Whether `/etc/hosts` has this name now, but not after the next boot. */
export function losesHostsEntry(state: BootState, host: string): boolean {
  const late = stagesOf(state)?.late;
  if (late === undefined || !runsModule(late, "update_etc_hosts")) return false;
  const isIn = (file: "hosts" | "hostsTemplate"): boolean =>
    textOf(state, file).replaceAll(/#.*/g, "").toLowerCase().split(/\s+/).includes(host);
  return (
    (isOn(late.manage_etc_hosts) || late.manage_etc_hosts === "template") && isIn("hosts") && !isIn("hostsTemplate")
  );
}

/** The settings before and after cloud-init reads the user-data of the card; `null` if it will not run. */
function stagesOf(state: BootState): { readonly early: Settings; readonly late: Settings } | null {
  const { system, cachedUserData, userData, metaData } = state.files;
  const kernel = textOf(state, "kernel");
  if (!state.hasCloudInit || /(^|\s)cloud-init=disabled(\s|$)/.test(kernel)) return null;
  const meta = settingsIn(metaData);
  const kernelInstance = /\bds=nocloud\S*;(?:i|instance-id)=([^;\s]+)/.exec(kernel)?.[1];
  const instance = kernelInstance ?? meta["instance-id"];
  const isNewInstance = instance !== undefined && instance !== textOf(state, "instance");
  const cached = { ...meta, ...settingsIn(system), ...settingsIn(cachedUserData) };
  const isReadable = textOf(state, "userData").startsWith("#cloud-config");
  const onCard = isReadable ? { ...meta, ...settingsIn(system), ...settingsIn(userData) } : cached;
  if (isNewInstance) return { early: onCard, late: onCard };
  // If the kernel's command line confirms the instance, cloud-init trusts its cache, and ignores edits of the card.
  return { early: cached, late: kernelInstance === undefined ? onCard : cached };
}

function nameFrom(settings: Settings): string | null {
  const name = settings.hostname ?? settings.fqdn ?? settings["local-hostname"];
  return name === undefined || isOn(settings.preserve_hostname) ? null : shortName(name);
}

function runsModule({ cloud_init_modules: modules = [] }: Settings, name: string): boolean {
  return modules.flat().some((each) => String(each).replaceAll("-", "_") === name);
}

function isOn(value: string | undefined): boolean {
  return /^(true|yes|on|1)$/i.test(value ?? "");
}

/** Later files override earlier ones. Like cloud-init, this skips what is not valid. */
function settingsIn(texts: readonly string[] = []): Settings {
  const read = (text: string): Settings => settingsSchema.parse(parse(text, { uniqueKeys: false, logLevel: "error" }));
  return Object.assign({}, ...texts.map((text) => orElse(() => read(text), {})));
}

/** The names in the addresses of a board and its broker, and those of the other brokers, which it must resolve. */
function namesIn({ boards, brokers }: Bench, board: string) {
  const addressOf = (node: string): string | null => boards.find(({ name }) => name === node)?.address ?? null;
  const namesAmong = (addresses: readonly (string | null)[]): readonly string[] =>
    addresses
      .flatMap((address) => (address === null ? [] : [splitAddress(address).host.toLowerCase()]))
      .filter((host) => isIP(host) === 0);
  const served = brokers.filter(({ node }) => node === board);
  const others = brokers.filter(({ node }) => node !== board);
  return {
    own: namesAmong([addressOf(board), ...served.map(({ address }) => address)]),
    others: namesAmong(others.map(({ address, node }) => address ?? addressOf(node))),
  };
}

function readingScript(): string {
  const readings = Object.entries(paths).map(
    ([name, pattern]) => `for file in ${pattern}; do [ ! -f "$file" ] || echo "${name}=$(base64 -w 0 "$file")"; done`,
  );
  const check = `[ -e ${offSwitch} ] || ! systemctl --quiet is-enabled cloud-init-local.service || echo enabled`;
  return [...readings, check].join("\n");
}

function parseBootState(output: string): BootState {
  const lines = output.split("\n");
  const textsOf = (name: string): readonly string[] =>
    lines
      .filter((line) => line.startsWith(`${name}=`))
      .map((line) => Buffer.from(line.slice(name.length + 1), "base64").toString());
  return {
    hasCloudInit: lines.includes("enabled"),
    files: Object.fromEntries(Object.keys(paths).map((name) => [name, textsOf(name)])),
  };
}

function textOf({ files }: BootState, name: keyof typeof paths): string {
  return (files[name]?.[0] ?? "").trim();
}

function shortName(name: string): string {
  return name.replace(/\..*/s, "").toLowerCase();
}
