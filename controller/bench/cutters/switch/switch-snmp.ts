/** Manages the ports of a switch over SNMP, with the interfaces table of IF-MIB (RFC 2863). */

import { isIPv6 } from "node:net";
import type { SwitchManagement } from "../../../../hardware/bench.ts";
import { CutterFailure } from "../cutter.ts";
import type { ManagedSwitch, SwitchPort, SwitchSession } from "./managed-switch.ts";
import { feedsOf, listOutlets, outletsOfPort } from "./poe-snmp.ts";
import { prepareSnmpAgent, productOf, type SnmpSession, type SnmpValue } from "./snmp.ts";

const sysName = "1.3.6.1.2.1.1.5.0";
const ifName = "1.3.6.1.2.1.31.1.1.1.1";
/** The labels of switches without `ifName`. */
const ifDescr = "1.3.6.1.2.1.2.2.1.2";
const ifAdminStatus = "1.3.6.1.2.1.2.2.1.7";
const ifOperStatus = "1.3.6.1.2.1.2.2.1.8";
/** The interface of an IPv4 address, indexed by the address (RFC 1213). */
const ipAdEntIfIndex = "1.3.6.1.2.1.4.20.1.2";
/** The interface of any IP address (RFC 4293), indexed by the address type, length and bytes. */
const ipAddressIfIndex = "1.3.6.1.2.1.4.34.1.3";

/** Values of both statuses. Other values count as closed: such a port forwards nothing. */
const statusUp = 1;
const statusDown = 2;

/** The labels of ports by `ifIndex`, and their column. */
export type Labels = { readonly column: string; readonly rows: ReadonlyMap<string, SnmpValue> };

/** Sends nothing to the switch yet. @throws {CutterFailure} if the host name or the secrets are invalid */
export async function openSnmpSwitch(management: SwitchManagement, folder: string): Promise<ManagedSwitch> {
  const agent = await prepareSnmpAgent(management, folder);
  const { name, ipAddress } = agent;
  /** Where each label was last found. It is checked at every access: a switch may renumber its ports when it restarts. */
  const known = new Map<string, { readonly column: string; readonly id: string }>();
  /** The PoE outlets, as of the latest `identify`. */
  let outlets: readonly string[] = [];

  async function search(session: SnmpSession, label: string) {
    const { column, rows } = await readLabels(session, name);
    const [id, ...others] = [...rows].flatMap(([index, text]) => (String(text) === label ? [index] : []));
    if (id !== undefined && others.length === 0) return { column, id };
    const what = id === undefined ? `no port ${label}` : `several ports ${label}`;
    throw new CutterFailure(`${name} has ${what}. Its ports: ${[...rows.values()].join(", ")}.`);
  }

  /** The port in this row; `null` if the row now belongs to another port. */
  async function readRow(session: SnmpSession, { column, id }: { column: string; id: string }, label: string) {
    const oids = [column, ifAdminStatus, ifOperStatus].map((oid) => `${oid}.${id}`);
    const [text, admin, oper] = await session.get(...oids);
    return String(text) === label ? { label, id, isOpen: admin === statusUp, hasLink: oper === statusUp } : null;
  }

  async function findIn(session: SnmpSession, label: string): Promise<SwitchPort> {
    const row = known.get(label);
    const port = row === undefined ? null : await readRow(session, row, label);
    if (port !== null) return port;
    const found = await search(session, label);
    known.set(label, found);
    const again = await readRow(session, found, label);
    if (again !== null) return again;
    throw new CutterFailure(`${name} renumbered its port ${label} during the request. Try again.`);
  }

  /** The `ifIndex` of the interface with the switch's address; `null` if the switch does not report it. */
  async function managementInterface(session: SnmpSession): Promise<string | null> {
    const bytes = isIPv6(ipAddress) ? ipv6Bytes(ipAddress) : ipAddress.split(".").map(Number);
    const kind = bytes.length === 16 ? 2 : 1;
    const [old, present] = await session.get(
      `${ipAdEntIfIndex}.${bytes.slice(0, 4).join(".")}`,
      `${ipAddressIfIndex}.${kind}.${bytes.length}.${bytes.join(".")}`,
    );
    const ifIndex = kind === 1 ? (old ?? present) : present;
    return typeof ifIndex === "number" ? String(ifIndex) : null;
  }

  const sessionOver = (session: SnmpSession): SwitchSession => ({
    find: (label) => findIn(session, label),
    async links(labels) {
      const links = new Map<string, boolean>();
      for (const label of labels) {
        const port = await findIn(session, label).catch(() => null);
        if (port !== null) links.set(label, port.hasLink);
      }
      return links;
    },
    feeds: (port, outlet) => feedsOf(session, outletsOfPort(outlets, port, outlet)),
    async setOpen({ id, label }, open) {
      const what = `${open ? "open" : "close"} the port ${label}`;
      await session.setInteger(`${ifAdminStatus}.${id}`, open ? statusUp : statusDown, what);
    },
    isManagedOver: async ({ id }) => (await managementInterface(session)) === id,
    async identify() {
      const [own] = await session.get(sysName);
      const { rows } = await readLabels(session, name);
      const management = await managementInterface(session);
      outlets = await listOutlets(session);
      return {
        device: `${own ?? "a switch"} at ${ipAddress}: ${await productOf(session)}`,
        labels: [...rows.values()].map(String),
        managementLabel: management === null ? null : String(rows.get(management) ?? management),
        remarks: agent.remarks(),
      };
    },
  });
  return {
    name,
    connect: (signal, use) => agent.withSession(signal, (session) => use(sessionOver(session))),
    close: () => undefined,
  };
}

/** @param name the switch in messages. @throws {CutterFailure} if it lists no ports */
export async function readLabels(session: SnmpSession, name: string): Promise<Labels> {
  for (const column of [ifName, ifDescr]) {
    const rows = await session.column(column);
    if (rows.size > 0) return { column, rows };
  }
  throw new CutterFailure(
    `${name} lists no ports, neither by ifName nor by ifDescr. May this user or community read IF-MIB?`,
  );
}

function ipv6Bytes(address: string): readonly number[] {
  const words = new URL(`http://[${address.replace(/%.*$/, "")}]`).hostname.slice(1, -1).split("::");
  const [head = [], tail = []] = words.map((half) => (half === "" ? [] : half.split(":")));
  const zeros = Array.from({ length: 8 - head.length - tail.length }, () => "0");
  return [...head, ...zeros, ...tail]
    .map((word) => Number.parseInt(word, 16))
    .flatMap((word) => [word >> 8, word & 255]);
}
