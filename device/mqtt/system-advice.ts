/** Advice that depends on the operating system. It is in this module because the client library needs it too. */

import { existsSync, readFileSync, statfsSync, statSync } from "node:fs";
import { shellWord } from "../printable.ts";
import type { Obstacle } from "./obstacle.ts";

/** The types of file system with which WSL mounts the drives of Windows: 9P in version 2, DrvFs in version 1. */
const windowsDrives = [0x0102_1997, 0x5346_4846];

/** How to keep other users from a file or folder, in sentences. */
export function privacyAdvice(path: string, mode: "600" | "700" = "600"): string {
  const chmod = `\`chmod ${mode} ${shellWord(path)}\``;
  if (process.platform === "win32") return "Move its folder into your user's folder, which is private.";
  if (!mayIgnoreModes(path)) return `Run ${chmod}.`;
  return (
    `If ${chmod} changes nothing, its file system keeps no permissions, like /mnt/c in WSL or a USB stick. ` +
    'Then move the folder below ~, or mount the drive with WSL\'s option "metadata", and run chmod again.'
  );
}

function mayIgnoreModes(path: string): boolean {
  try {
    const stats = statSync(path);
    // Such file systems report each file as executable, which a secret otherwise never is.
    return (stats.isFile() && (stats.mode & 0o100) !== 0) || windowsDrives.includes(statfsSync(path).type);
  } catch {
    return false;
  }
}

/** Sentences to append to the report of a failed connection if macOS may have denied it, with a leading space; otherwise `""`. */
export function localNetworkAdvice(failure: string): string {
  if (process.platform !== "darwin" || !/EHOSTUNREACH|No route to host/.test(failure)) return "";
  return (
    ' On macOS, the terminal or editor that runs this command needs the permission "Local Network". ' +
    "Allow it in System Settings, Privacy & Security, Local Network, and restart that app."
  );
}

/** What to do about a `.local` name that did not resolve, in sentences; `null` for other failures. */
export function mdnsAdvice(failure: string, obstacles: readonly Obstacle[] = []): string | null {
  const unresolved = /(ENOTFOUND|EAI_\w+|resolve hostname) \S+\.local\.?(?![\w.-])/i;
  const isPending = obstacles.some((each) => each.kind === "unresolved" && /\.local\.?$/i.test(each.host));
  if (!isPending && !unresolved.test(failure)) return null;
  const advice =
    "A .local name resolves only once its machine has booted, and only on the same network: not from a guest Wi-Fi or through a VPN.";
  if (process.platform !== "linux" || hasMdnsModule()) return advice;
  return `${advice} This machine may lack mDNS: install avahi-daemon and libnss-mdns with apt, or avahi and nss-mdns with dnf.`;
}

/** Without the module, systemd-resolved may still resolve such names, but most distributions switch that off. */
function hasMdnsModule(): boolean {
  try {
    return (
      /^hosts:[^#\n]*\bmdns/m.test(readFileSync("/etc/nsswitch.conf", "utf8")) && existsSync("/run/avahi-daemon/socket")
    );
  } catch {
    return false;
  }
}
