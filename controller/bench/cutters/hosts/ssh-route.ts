/**
 * The bench's login ignores the user's SSH configuration, since settings for other machines can break it, and no option undoes
 * an `IdentityFile`. This module takes from that configuration only how to reach one host.
 */

import { spawnSync } from "node:child_process";
import { patient } from "../../../base/patience.ts";

const routing = /^(hostname|port|addressfamily|bindaddress|bindinterface|proxyjump|proxycommand|proxyusefdpass) /;
/** Only settings for all hosts apply to this name. */
const anyHost = "any-host.invalid";
/** A configuration may run commands, with `Match exec`. */
const readMsMax = 3_000;

const routes = new Map<string, readonly string[]>();

/** The routing options that the user has set for this host, but not for all hosts. Each is a value for `ssh -o`. */
export function routeTo(host: string): readonly string[] {
  const known = routes.get(host);
  if (known !== undefined) return known;
  const general = settingsOf(anyHost).map((line) => line.replace(anyHost, () => host.toLowerCase()));
  const route = settingsOf(host)
    .filter((line) => !general.includes(line))
    .map(asOption);
  routes.set(host, route);
  return route;
}

/** Empty if SSH cannot read the configuration. */
function settingsOf(host: string): readonly string[] {
  const { status, stdout } = spawnSync("ssh", ["-G", "-o", "CanonicalizeHostname=no", "--", host], {
    encoding: "utf8",
    timeout: patient(readMsMax),
  });
  return status === 0 ? stdout.split(/\r?\n/).filter((line) => routing.test(line)) : [];
}

function asOption(line: string): string {
  // SSH has already expanded the name, so a remaining % belongs to an IPv6 address.
  if (line.startsWith("hostname ")) return line.replaceAll("%", "%%");
  const [, earlier, last] = /^proxyjump (?:(.+),)?(.+)$/.exec(line) ?? [];
  if (last === undefined) return line;
  // With `ProxyJump`, the login on the jump host would ignore the configuration too.
  const jumps = earlier === undefined ? "" : `-J "${earlier}" `;
  return `proxycommand ssh -o BatchMode=yes ${jumps}-W "[%h]:%p" "ssh://${last}"`;
}
