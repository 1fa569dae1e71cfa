/**
 * The driver `switch`: a managed switch cuts a cable by disabling the port into which the cable is plugged. Ports are found
 * by their labels in the bench's file, because a switch may renumber its ports.
 */

import type { Bench, Cable, Cutter } from "../../../../hardware/bench.ts";
import { CutterFailure, type OpenCutter } from "../cutter.ts";
import type { CutterContext } from "../cutter-context.ts";
import { untilAborted } from "../deadline.ts";
import type { ManagedSwitch, SwitchPort, SwitchSession } from "./managed-switch.ts";

/** The bench's settings of a cutter with this driver. */
export type SwitchCutterSettings = Extract<Cutter, { readonly driver: "switch" }>;

/** Opens the cutter. @throws {CutterFailure} if the switch does not answer or rejects the login */
export async function openSwitchCutter(
  settings: SwitchCutterSettings,
  { bench, folder }: Pick<CutterContext, "bench" | "folder">,
  signal: AbortSignal,
): Promise<OpenCutter> {
  const { name, protectedPorts } = settings;
  const managed = await openManagement(settings, folder);
  const identifySwitch = (signal: AbortSignal) => managed.connect(signal, (session) => session.identify());
  const find = (cable: Cable, signal: AbortSignal) =>
    managed.connect(signal, (session) => session.find(labelOf(cable)));
  await identifySwitch(signal);
  const own = bench.cables.filter(({ cutter }) => cutter.name === name);
  /** For each cable that is cut, the outlets that delivered power before. */
  const fedBefore = new Map<string, ReadonlyMap<string, boolean>>();
  /** The running request for the links of all cables. The watchers of all cables share it, to spare the switch's processor. */
  let links: Promise<ReadonlyMap<string, boolean>> | null = null;
  /** The ports whose closing was requested but not confirmed. A slow switch may report them as open, and close them later. */
  const unconfirmed = new Set<string>();

  function labelOf(cable: Cable): string {
    const end = cable.ends.find(({ node }) => node === settings.switch);
    if (end !== undefined) return end.port;
    throw new CutterFailure(`The cable ${cable.name} is not plugged into ${settings.switch}, which ${name} manages.`);
  }

  async function setOpen(session: SwitchSession, port: SwitchPort, open: boolean): Promise<void> {
    const { label } = port;
    if (open && unconfirmed.delete(label) && port.isOpen) await session.setOpen(port, true).catch(() => undefined);
    if (port.isOpen === open) return;
    if (!open && (await session.isManagedOver(port))) {
      throw new CutterFailure(
        `${managed.name} is managed over its port ${label}: if it were closed, it could not be opened again. ` +
          "Plug the cable into another port.",
      );
    }
    if (!open) unconfirmed.add(label);
    await session.setOpen(port, open);
    unconfirmed.delete(label);
    if ((await session.find(label)).isOpen === open) return;
    throw new CutterFailure(
      `${managed.name} accepted the request to ${open ? "open" : "close"} its port ${label}, but did not do it. ` +
        "Check the port's settings in the switch.",
    );
  }

  async function lostPower(session: SwitchSession, cable: Cable): Promise<string | null> {
    const fed = [...(fedBefore.get(cable.name) ?? [])].flatMap(([outlet, delivers]) => (delivers ? [outlet] : []));
    if (fed.length === 0) return null;
    const now = await session.feeds(await session.find(labelOf(cable)), outletAt(cable, settings, bench));
    if (!fed.some((outlet) => now.get(outlet) === false)) return null;
    return (
      `${managed.name} switched off the power (PoE) of its port ${labelOf(cable)} when the port was closed, so the cut of ` +
      `${cable.name} was a crash. Give the boards power supplies of their own, or their cables the cutter firewall.`
    );
  }

  return {
    name,
    healsByItself: false,
    cutsOneWay: false,
    async cut(cable, _direction, _leaseMs, signal) {
      const label = labelOf(cable);
      if (protectedPorts.includes(label)) {
        throw new CutterFailure(`${name} never closes the port ${label}: it is one of its protectedPorts.`);
      }
      await managed.connect(signal, async (session) => {
        const port = await session.find(label);
        if (port.isOpen) fedBefore.set(cable.name, await session.feeds(port, outletAt(cable, settings, bench)));
        await setOpen(session, port, false);
        const loss = await lostPower(session, cable);
        if (loss !== null) throw new CutterFailure(loss);
      });
    },
    async heal(cable, signal) {
      await managed.connect(signal, async (session) => setOpen(session, await session.find(labelOf(cable)), true));
      fedBefore.delete(cable.name);
    },
    lostPower: (cable, signal) => managed.connect(signal, (session) => lostPower(session, cable)),
    read: async (cable, signal) => ((await find(cable, signal)).isOpen ? "whole" : "both"),
    async hasLink(cable, signal) {
      links ??= managed
        .connect(signal, (session) => session.links(own.map(labelOf)))
        .finally(() => {
          links = null;
        });
      return (await untilAborted(links, signal)).get(labelOf(cable)) ?? (await find(cable, signal)).hasLink;
    },
    async identify(signal) {
      const { device, labels, managementLabel, remarks } = await identifySwitch(signal);
      const present = own.map(labelOf).filter((label) => labels.includes(label));
      await managed.connect(signal, (session) => checkWriteAccess(session, present));
      const missing = own.filter((cable) => !labels.includes(labelOf(cable)));
      return {
        device,
        remarks: [
          ...missing.map(
            (cable) => `It has no port ${labelOf(cable)} for the cable ${cable.name}. Its ports: ${labels.join(", ")}.`,
          ),
          managementLabel !== null && labels.includes(managementLabel)
            ? `It has its address on ${managementLabel}, which is never closed. Add the uplink to protectedPorts.`
            : `It has its address on ${managementLabel ?? "an unknown interface"}. Add the port used for management to protectedPorts.`,
          ...remarks,
          "It does not heal by itself: if the controller dies, cut cables stay cut until the next heal.",
        ],
      };
    },
    close: () => Promise.resolve(managed.close()),
  };
}

/** Opens a port that is open, which changes nothing. @throws {CutterFailure} if the login may not write */
async function checkWriteAccess(session: SwitchSession, labels: readonly string[]): Promise<void> {
  for (const label of labels) {
    const port = await session.find(label);
    if (port.isOpen) return await session.setOpen(port, true);
  }
}

/** The outlet of this switch that the bench's file gives to the board at a cable's end; `null` if it gives none. */
export function outletAt({ ends }: Cable, { address }: SwitchCutterSettings, bench: Bench): string | null {
  const power = bench.boards.find(({ name }) => ends.some(({ node }) => node === name))?.power;
  const source = bench.powerSources.find(({ name }) => name === power?.name);
  return source?.driver === "poe" && source.address === address ? (power?.channel ?? null) : null;
}

/** Sends nothing to the switch yet. @throws {CutterFailure} if the host name or the secrets are invalid */
export async function openManagement(settings: SwitchCutterSettings, folder: string): Promise<ManagedSwitch> {
  if (settings.protocol === "mikrotik") return (await import("./mikrotik.ts")).openMikrotik(settings, folder);
  return (await import("./switch-snmp.ts")).openSnmpSwitch(settings, folder);
}
