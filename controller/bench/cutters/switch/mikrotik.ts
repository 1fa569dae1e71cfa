/** Manages the ports of a MikroTik switch and their power with the REST API. By SNMP, RouterOS can only report its power. */

import { isIP } from "node:net";
import type { SwitchManagement } from "../../../../hardware/bench.ts";
import { CutterFailure } from "../cutter.ts";
import type { ManagedSwitch, PoeSession, PoeSwitch, SwitchSession } from "./managed-switch.ts";
import { type Item, prepareRouterOs, RequestRefused, type Rest, type RouterOs } from "./routeros.ts";

const ethernet = "interface/ethernet";
const poe = "interface/ethernet/poe";

/** Sends nothing to the switch yet. @throws {CutterFailure} if the host name or the secrets are invalid */
export async function openMikrotik(management: SwitchManagement, folder: string): Promise<ManagedSwitch> {
  const { name, ipAddress, requests, close } = await prepareRouterOs(management, folder);
  /** The ports that can deliver power, as of the latest `identify`. */
  let outlets: readonly string[] = [];

  async function managementLabel(rest: Rest): Promise<string | null> {
    const addresses = await rest("GET", isIP(ipAddress) === 6 ? "ipv6/address" : "ip/address");
    const own = addresses.find(({ address }) => address?.split("/")[0] === ipAddress);
    return own?.["actual-interface"] ?? own?.["interface"] ?? null;
  }

  const sessionOver = (rest: Rest): SwitchSession => ({
    async find(label) {
      const ports = await listPorts(rest);
      const port = ports.find((each) => each["name"] === label);
      if (port?.[".id"] === undefined) {
        throw new CutterFailure(`${name} has no port ${label}. Its ports: ${namesOf(ports).join(", ")}.`);
      }
      return { label, id: port[".id"], isOpen: port["disabled"] === "false", hasLink: port["running"] === "true" };
    },
    links: async () => new Map((await listPorts(rest)).map(({ name = "", running }) => [name, running === "true"])),
    async feeds({ label }) {
      const delivers = outlets.includes(label) ? await deliversAt(rest, label) : null;
      return new Map(delivers === null ? [] : [[label, delivers]]);
    },
    async setOpen({ id }, open) {
      await rest("PATCH", `${ethernet}/${encodeURIComponent(id)}`, { disabled: String(!open) });
    },
    isManagedOver: async ({ label }) => (await managementLabel(rest)) === label,
    async identify() {
      const device = await describe(rest, ipAddress);
      outlets = namesOf(await listOutlets(rest));
      const labels = namesOf(await listPorts(rest));
      return { device, labels, managementLabel: await managementLabel(rest), remarks: [] };
    },
  });
  return { name, connect: (signal, use) => use(sessionOver(requests(signal))), close };
}

/** Sends nothing to the switch yet. @throws {CutterFailure} if the host name or the secrets are invalid */
export async function openMikrotikPoe(management: SwitchManagement, folder: string): Promise<PoeSwitch> {
  const router = await prepareRouterOs(management, folder);
  return { name: router.name, connect: (signal, use) => use(poeSessionOver(router.requests(signal), router)) };
}

function poeSessionOver(rest: Rest, { name, ipAddress }: RouterOs): PoeSession {
  /** An outlet is the name of a port, or `3` for `ether3`. */
  async function find(
    channel: string,
  ): Promise<{ readonly id: string; readonly label: string; readonly mode: string }> {
    const outlets = await listOutlets(rest);
    const label = [channel, `ether${channel}`].find((each) => namesOf(outlets).includes(each));
    const { ".id": id, "poe-out": mode = "" } = outlets.find((each) => each["name"] === label) ?? {};
    if (id !== undefined && label !== undefined) return { id, label, mode };
    throw new CutterFailure(`${name} has no outlet ${channel}. It has: ${namesOf(outlets).join(", ") || "none"}.`);
  }

  async function switchableId(channel: string): Promise<string> {
    const { id, label, mode } = await find(channel);
    // The process that switches it on again may be another one, which cannot know the earlier mode.
    if (mode !== "off" && mode !== "auto-on") {
      throw new CutterFailure(
        `${name} has poe-out=${mode} at ${label}, which would be lost by switching it. Set poe-out=auto-on there.`,
      );
    }
    return id;
  }

  return {
    checkMode: switchableId,
    isOn: async (channel) => (await find(channel)).mode !== "off",
    delivers: async (channel) => deliversAt(rest, (await find(channel)).label),
    async turn(channel, to) {
      const id = await switchableId(channel);
      await rest("PATCH", `${poe}/${encodeURIComponent(id)}`, { "poe-out": to === "on" ? "auto-on" : "off" });
    },
    async identify() {
      const device = await describe(rest, ipAddress);
      const outlets = namesOf(await listOutlets(rest));
      if (outlets.length > 0) return { device, outlets };
      throw new CutterFailure(`${name} lists no powered ports: it has no power over Ethernet.`);
    },
  };
}

/** Without `.proplist`, RouterOS would also collect and send all counters of each port. */
export function listPorts(rest: Rest): Promise<readonly Item[]> {
  return rest("GET", `${ethernet}?.proplist=.id,name,disabled,running`);
}

/** A model without PoE has no such menu. */
function listOutlets(rest: Rest): Promise<readonly Item[]> {
  return rest("GET", poe).catch((error: unknown) => {
    if (error instanceof RequestRefused) return [];
    throw error;
  });
}

/** `null` if the outlet is switched off, or does not report it. */
async function deliversAt(rest: Rest, label: string): Promise<boolean | null> {
  const [{ "poe-out": mode, "poe-out-status": status } = {}] = await rest("POST", `${poe}/monitor`, {
    numbers: label,
    once: "",
  });
  return mode === "off" || status === undefined ? null : status === "powered-on";
}

async function describe(rest: Rest, ipAddress: string): Promise<string> {
  const [resource] = await rest("GET", "system/resource");
  return `${resource?.["board-name"] ?? "a switch"} at ${ipAddress}: RouterOS ${resource?.["version"] ?? "of unknown version"}`;
}

function namesOf(items: readonly Item[]): readonly string[] {
  return items.map((item) => item["name"] ?? "");
}
