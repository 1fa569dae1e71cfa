/** Power over Ethernet by SNMP, with the table of ports of POWER-ETHERNET-MIB (RFC 3621). */

import type { SwitchManagement } from "../../../../hardware/bench.ts";
import { CutterFailure } from "../cutter.ts";
import type { PoeSession, PoeSwitch, SwitchPort } from "./managed-switch.ts";
import { prepareSnmpAgent, productOf, type SnmpSession } from "./snmp.ts";

/** Indexed by group and port. The group is usually 1, or the number of a unit in a stack. */
const pethPsePortAdminEnable = "1.3.6.1.2.1.105.1.1.1.3";
const pethPsePortDetectionStatus = "1.3.6.1.2.1.105.1.1.1.6";
/** SNMP's `TruthValue`. */
const statusOf = { on: 1, off: 2 } as const;
const deliveringPower = 3;

/** Sends nothing to the switch yet. @throws {CutterFailure} if the host name or the secrets are invalid */
export async function openSnmpPoe(management: SwitchManagement, folder: string): Promise<PoeSwitch> {
  const { name, ipAddress, withSession } = await prepareSnmpAgent(management, folder);
  const sessionOver = (session: SnmpSession): PoeSession => ({
    async isOn(channel) {
      const outlet = outletOf(channel);
      const [status] = await session.get(`${pethPsePortAdminEnable}.${outlet}`);
      if (status === statusOf.on || status === statusOf.off) return status === statusOf.on;
      const outlets = (await listOutlets(session)).join(", ") || "none";
      throw new CutterFailure(`${name} has no outlet ${outlet} (group.port). It has: ${outlets}.`);
    },
    delivers: async (channel) => (await feedsOf(session, [outletOf(channel)])).get(outletOf(channel)) ?? null,
    async turn(channel, to) {
      const what = `switch the power of ${channel} ${to}`;
      await session.setInteger(`${pethPsePortAdminEnable}.${outletOf(channel)}`, statusOf[to], what);
    },
    async identify() {
      const outlets = await listOutlets(session);
      if (outlets.length > 0) return { device: `${ipAddress}: ${await productOf(session)}`, outlets };
      throw new CutterFailure(
        `${name} lists no powered ports (RFC 3621): it has no power over Ethernet, or this user or community may not ` +
          'read them. A MikroTik needs "protocol: mikrotik".',
      );
    },
  });
  return { name, connect: (signal, use) => withSession(signal, (session) => use(sessionOver(session))) };
}

/** The outlets of a switch, as `group.port`. */
export async function listOutlets(session: SnmpSession): Promise<readonly string[]> {
  return [...(await session.column(pethPsePortAdminEnable)).keys()];
}

/**
 * The outlets that may belong to a port. The MIB does not relate outlets to interfaces: some switches number them by `ifIndex`,
 * others as on the front panel.
 *
 * @param channel the port's outlet, if the bench's file names it
 */
export function outletsOfPort(outlets: readonly string[], port: SwitchPort, channel: string | null): readonly string[] {
  if (channel !== null) return outlets.filter((outlet) => outlet === channel || outlet === `1.${channel}`);
  const numbers = [port.id, /[0-9]+$/.exec(port.label)?.[0]];
  return outlets.filter((outlet) => numbers.includes(outlet.split(".")[1]));
}

/** Whether each outlet delivers power. Leaves out those that are switched off or do not report it. */
export async function feedsOf(session: SnmpSession, outlets: readonly string[]): Promise<ReadonlyMap<string, boolean>> {
  const feeds = new Map<string, boolean>();
  for (const outlet of outlets) {
    const oids = [pethPsePortAdminEnable, pethPsePortDetectionStatus].map((oid) => `${oid}.${outlet}`);
    const [enabled, status] = await session.get(...oids);
    if (enabled === statusOf.on && status !== null) feeds.set(outlet, status === deliveringPower);
  }
  return feeds;
}

/** The index of an outlet. A port without a group belongs to group 1. */
function outletOf(channel: string): string {
  if (/^[0-9]+$/.test(channel)) return `1.${channel}`;
  if (/^[0-9]+\.[0-9]+$/.test(channel)) return channel;
  throw new CutterFailure(
    `"${channel}" is not an outlet of a switch. Write the port's number, or group.port, as in "poe:1.3".`,
  );
}
