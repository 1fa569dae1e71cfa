/** Reads a board's network links over SSH, which works with every release and needs no root. */

import * as z from "zod/mini";
import { parseJson } from "../../../device/json.ts";
import { CutterFailure } from "../cutters/cutter.ts";
import type { CommandHost } from "../cutters/cutter-context.ts";
import { abortedAfter, deviceMsMax } from "../cutters/deadline.ts";

/** An interface that leads out of a board: Ethernet, Wi-Fi or USB. Bridges, VLANs and tunnels only use such links. */
export type Link = {
  readonly name: string;
  readonly hasCarrier: boolean;
  /** Its own addresses, and those of the bridges, bonds and VLANs on top of it. */
  readonly addresses: readonly { readonly address: string; readonly prefix: number }[];
};

/** @throws {CutterFailure} if the login or the command fails */
export async function readLinks(host: Pick<CommandHost, "name" | "run">): Promise<readonly Link[]> {
  const command = ["sh", "-c", "PATH=$PATH:/usr/sbin:/sbin ip -json -details address"];
  const { out, err } = await host.run(command, "", abortedAfter(deviceMsMax.cutter));
  const interfaces = listingSchema.safeParse(parseJson(out)).data;
  if (interfaces !== undefined) return linksAmong(interfaces);
  throw new CutterFailure(`${host.name}: "ip -json address" has failed (${err.trim() || "invalid output"}).`);
}

function linksAmong(interfaces: readonly Interface[]): readonly Link[] {
  return interfaces.filter(leadsOut).map((each) => ({
    name: each.ifname,
    hasCarrier: each.flags.includes("LOWER_UP"),
    addresses: stackOn(each, interfaces)
      .flatMap(({ addr_info = [] }) => addr_info)
      // All links have the same link-local IPv6 network, and boards never use it.
      .filter(({ local }) => !local.startsWith("fe80:"))
      .map(({ local, prefixlen }) => ({ address: local, prefix: prefixlen })),
  }));
}

/**
 * Hardware has no kind. The ports of a board that itself runs in a container lead into another namespace. So do the links to a
 * board's own containers, which only their names identify.
 */
function leadsOut({ ifname, flags, linkinfo, link_netnsid }: Interface): boolean {
  if (linkinfo?.info_kind === undefined) return !flags.includes("LOOPBACK");
  return link_netnsid !== undefined && !ifname.startsWith("veth");
}

/** An interface and all that send through it. */
function stackOn(lowest: Interface, interfaces: readonly Interface[]): readonly Interface[] {
  const stack = new Set([lowest]);
  for (const { ifname, master } of stack) {
    for (const each of interfaces) if (each.ifname === master || each.link === ifname) stack.add(each);
  }
  return [...stack];
}

const addressSchema = z.union([
  z.object({ local: z.ipv4(), prefixlen: z.int().check(z.gte(0), z.lte(32)) }),
  z.object({ local: z.ipv6(), prefixlen: z.int().check(z.gte(0), z.lte(128)) }),
]);

const interfaceSchema = z.object({
  ifname: z.string(),
  flags: z.array(z.string()),
  /** The bridge or bond to which it belongs. */
  master: z.optional(z.string()),
  /** The interface below it. */
  link: z.nullish(z.string()),
  link_netnsid: z.optional(z.number()),
  linkinfo: z.optional(z.object({ info_kind: z.optional(z.string()) })),
  addr_info: z.optional(z.array(addressSchema)),
});

const listingSchema = z.array(interfaceSchema);

type Interface = z.infer<typeof interfaceSchema>;
