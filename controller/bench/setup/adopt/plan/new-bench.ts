/** The `bench.yaml` for machines that have none, and the names and addresses of new boards. */

import { isIP, isIPv6 } from "node:net";
import { stringify } from "yaml";
import { defaultSecurePort } from "../../../cluster/access.ts";
import type { Machine } from "../machines/machine.ts";

/** The names of the bench's other parts and keys, and the words that experiments reserve. */
const reserved = /^(router|controller|client|authority|inbox-\d+|leader|follower|minority|majority|all)$/;

/** The parts of a bench's file. `settings` is YAML. */
export type BenchParts = {
  readonly settings: string;
  readonly boards: readonly object[];
  readonly brokers: readonly object[];
};

/** Describes the machines as boards on one router, with a broker on each. */
export function newBenchText(machines: readonly Machine[]): string {
  const own = machines.flatMap((machine) => ownNameOf(machine) ?? []);
  const names = new Set(own).size === machines.length ? own : machines.map((_, at) => `pi-${at + 1}`);
  return benchText(partsWithOwnBrokers("adopted", machines, names));
}

/** The parts for machines that each run a broker. @param names those of their boards */
export function partsWithOwnBrokers(bench: string, machines: readonly Machine[], names: readonly string[]): BenchParts {
  return {
    settings: `${stringify({ name: bench })}timing: sd-card # longer timeouts, because writes to an SD card can be slow\n`,
    boards: machines.map(({ host }, at) => ({ name: names[at], address: host })),
    brokers: machines.map((machine, at) => ({
      name: `inbox-${at + 1}`,
      board: names[at],
      address: brokerAddress(machine),
    })),
  };
}

/** The text of a bench on one router. */
export function benchText({ settings, boards, brokers }: BenchParts): string {
  return `# The bench. Each board has a cable to the router.
${settings}boards:
${boards.map(item).join("\n")}
brokers:
${brokers.map(item).join("\n")}
switches: [router]
cutter: hand # you pull the cables; with "firewall", the boards drop the packets instead
`;
}

/** The machine's own name; `null` if no board can have it. */
export function ownNameOf({ host, hostName }: Machine): string | null {
  const name = (isIP(host) === 0 ? host : hostName).replace(/\..*/, "");
  return /^[a-z][a-z0-9-]{0,31}$/.test(name) && !reserved.test(name) ? name : null;
}

/** A name such as `pi-4` that is not taken, with the lowest number from `first` on. */
export function freeName(prefix: string, first: number, taken: readonly string[]): string {
  let number = first;
  while (taken.includes(`${prefix}-${number}`)) number += 1;
  return `${prefix}-${number}`;
}

/** Needed only if another program, such as Mosquitto, has the usual port. */
export function brokerAddress({ host, usedPorts }: Machine): string | undefined {
  let port = defaultSecurePort;
  while (usedPorts.includes(port)) port += 1;
  return port === defaultSecurePort ? undefined : withPort(host, port);
}

/** A broker's address, as the bench's file has it. */
export function withPort(host: string, port: number | undefined): string {
  return `${isIPv6(host) ? `[${host}]` : host}${port === undefined ? "" : `:${port}`}`;
}

function item(fields: object): string {
  return `  - ${stringify(fields, { collectionStyle: "flow", lineWidth: 0 }).trim()}`;
}
