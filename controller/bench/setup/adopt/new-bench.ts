/** The `bench.yaml` for machines that have none. */

import { isIP, isIPv6 } from "node:net";
import { stringify } from "yaml";
import { defaultSecurePort } from "../../cluster/access.ts";
import type { Machine } from "./machine.ts";

/** The names of the bench's other parts and keys. */
const reserved = /^(router|controller|client|authority|inbox-\d+)$/;

/** Describes the machines as boards on one router, with a broker on each. */
export function newBenchText(machines: readonly Machine[]): string {
  const own = machines.map(({ host, hostName }) => (isIP(host) === 0 ? host : hostName).replace(/\..*/, ""));
  const areUsable =
    new Set(own).size === own.length &&
    own.every((name) => /^[a-z][a-z0-9-]{0,31}$/.test(name) && !reserved.test(name));
  const names = areUsable ? own : own.map((_, at) => `pi-${at + 1}`);
  const boards = machines.map(({ host }, at) => item({ name: names[at], address: host }));
  const brokers = machines.map((machine, at) =>
    item({ name: `inbox-${at + 1}`, board: names[at], address: brokerAddress(machine) }),
  );
  return `# The bench. Each board has a cable to the router, and runs a broker.
name: adopted
timing: sd-card # longer timeouts, because writes to an SD card can be slow
boards:
${boards.join("\n")}
brokers:
${brokers.join("\n")}
switches: [router]
cutter: hand # you pull the cables; with "firewall", the boards drop the packets instead
`;
}

/** Needed only if another program, such as Mosquitto, has the usual port. */
function brokerAddress({ host, usedPorts }: Machine): string | undefined {
  let port = defaultSecurePort;
  while (usedPorts.includes(port)) port += 1;
  if (port === defaultSecurePort) return undefined;
  return isIPv6(host) ? `[${host}]:${port}` : `${host}:${port}`;
}

function item(fields: object): string {
  return `  - ${stringify(fields, { collectionStyle: "flow", lineWidth: 0 }).trim()}`;
}
