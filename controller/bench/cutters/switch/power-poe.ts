/** The power source `poe`: a switch that powers boards over Ethernet. Switching a board off crashes it, but does not cut its cable. */

import type { PowerSource } from "../../../../hardware/bench.ts";
import { CutterFailure, type OpenPowerSource } from "../cutter.ts";
import type { CutterContext } from "../cutter-context.ts";
import type { PoeSession, PoeSwitch } from "./managed-switch.ts";

type PoeSettings = Extract<PowerSource, { readonly driver: "poe" }>;

/** Opens the power source. @throws {CutterFailure} if the switch does not answer, or has no power over Ethernet */
export async function openPoe(
  source: PoeSettings,
  { bench, folder }: Pick<CutterContext, "bench" | "folder">,
  signal: AbortSignal,
): Promise<OpenPowerSource> {
  const { name, connect } = await openManagement(source, folder);
  await connect(signal, (session) => session.identify());
  const channels = bench.boards.flatMap(({ power }) => (power?.name === source.name ? [power.channel] : []));
  /** The outlets that this process has switched on. A switch needs seconds to detect the board and deliver power. */
  const starting = new Set<string>();
  /** The outlets whose switching off was requested but not confirmed. A slow switch may still carry it out. */
  const unconfirmed = new Set<string>();

  /** Switching off an outlet from which no board draws power would be a fault that does not happen. */
  async function checkLoad(session: PoeSession, channel: string): Promise<void> {
    if (starting.has(channel) || (await session.delivers(channel)) !== false) return;
    throw new CutterFailure(
      `${name} delivers no power at its outlet ${channel}, although it is on. The board has a power supply of its own, ` +
        'or is plugged in elsewhere: correct its "power" in the bench\'s file.',
    );
  }

  return {
    name: source.name,
    turn: (channel, to, signal) =>
      connect(signal, async (session) => {
        const isOn = await session.isOn(channel);
        if (to === "on" && unconfirmed.delete(channel) && isOn) await session.turn(channel, to).catch(() => undefined);
        if (isOn === (to === "on")) return;
        if (isOn) await checkLoad(session, channel);
        else starting.add(channel);
        if (isOn) unconfirmed.add(channel);
        await session.turn(channel, to);
        unconfirmed.delete(channel);
        if ((await session.isOn(channel)) !== isOn) return;
        throw new CutterFailure(`${name} accepted the request to switch ${channel} ${to}, but did not do it.`);
      }),
    isOn: (channel, signal) => connect(signal, (session) => session.isOn(channel)),
    identify: (signal) =>
      connect(signal, async (session) => {
        const { device, outlets } = await session.identify();
        let powered: string | null = null;
        for (const channel of channels) {
          // The caller reports outlets that are off or missing.
          if (!(await session.isOn(channel).catch(() => false))) continue;
          await checkLoad(session, channel);
          await session.checkMode?.(channel);
          powered = channel;
        }
        // Changes nothing, but fails without write access. One outlet is enough, and each may take seconds.
        if (powered !== null) await session.turn(powered, "on");
        return {
          device,
          remarks: [
            `Its outlets: ${outlets.join(", ")}.`,
            "An outlet stays off until it is switched on again. Switching a board off crashes it, but does not cut its cable.",
          ],
        };
      }),
  };
}

async function openManagement(source: PoeSettings, folder: string): Promise<PoeSwitch> {
  if (source.protocol === "mikrotik") return (await import("./mikrotik.ts")).openMikrotikPoe(source, folder);
  return (await import("./poe-snmp.ts")).openSnmpPoe(source, folder);
}
