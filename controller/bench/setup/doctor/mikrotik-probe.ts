/** Reads the speed and the spanning tree of a MikroTik switch's ports by its REST API. */

import { listPorts } from "../../cutters/switch/mikrotik.ts";
import type { Item, Rest } from "../../cutters/switch/routeros.ts";
import type { PortState, SpanningTree } from "./switches.ts";

/** The ports by their names. @throws {CutterFailure} */
export async function readMikrotikPorts(rest: Rest): Promise<ReadonlyMap<string, PortState>> {
  const ports = await listPorts(rest);
  const numbers = ports.map((port) => port[".id"]).join(",");
  const links = await rest("POST", "interface/ethernet/monitor", { numbers, once: "", ".proplist": "name,rate" });
  const bridges = await rest("GET", "interface/bridge");
  const members = await rest("GET", "interface/bridge/port");
  return new Map(
    ports.map(({ name = "", running }) => {
      const member = members.find((each) => each["interface"] === name);
      const bridge = bridges.find((each) => each["name"] === member?.["bridge"]);
      const speedMbps = speedOf(links.find((each) => each["name"] === name)?.["rate"]);
      return [name, { speedMbps, spanningTree: running === "true" ? treeAt(member, bridge) : "down" }];
    }),
  );
}

function treeAt(member: Item | undefined, bridge: Item | undefined): SpanningTree {
  if (member === undefined || bridge?.["protocol-mode"] === "none") return "off";
  if (/^(alternate|backup)/.test(member["role"] ?? "")) return "blocks";
  return member["edge-port"] === "true" || member["edge"]?.startsWith("yes") ? "edge" : "waits";
}

/** @param rate `100Mbps` or `2.5Gbps`; missing without a link */
function speedOf(rate = ""): number | null {
  const [, number, unit] = /^([0-9.]+)([MG])bps$/.exec(rate) ?? [];
  return number === undefined ? null : Number(number) * (unit === "G" ? 1_000 : 1);
}
