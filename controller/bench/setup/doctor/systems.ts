/** Judges what breaks a Raspberry Pi: its supply, its temperature and its card. */

import { expiryMsOf } from "../../../../device/mqtt/expiry.ts";
import { benchCommand } from "../../../base/advice.ts";
import { wifiOffCommand } from "../../rack/find-bypasses.ts";
import { isNewEnough, nodeMajor } from "../node/node-archive.ts";
import { judgeExpiry } from "./expiry.ts";
import { type Finding, ok, unchecked, warning, wrong } from "./finding.ts";
import { type SystemFacts, unreadableLog } from "./system-probe.ts";

/** The bits of `vcgencmd get_throttled` for now. Those 16 places higher mean "since the boot". */
const bits = { underVoltage: 0b0001, slowed: 0b1110 };
/** A board stops if its log cannot grow. With less than `nearly`, the event log takes no records. */
const fullBytes = { entirely: 16 << 20, nearly: 256 << 20 };

/** When a board had under-voltage; `null` if it has reported none. */
export type UnderVoltageTime = "now" | "earlier" | null;

/** Judges one board's system. */
export function judgeSystem(board: string, facts: SystemFacts): readonly Finding[] {
  const findings = [judgeFirmware, judgeStorage, judgeCard, judgeCertificates, judgeNode].flatMap((judge) =>
    judge(board, facts),
  );
  if (facts.firstBoot !== "") findings.push(wrong(board, "its first boot has failed", facts.firstBoot));
  if (/^up$/m.test(facts.wifi)) {
    const cure = `Switch it off there: ${wifiOffCommand}`;
    findings.push(warning(board, "its Wi-Fi is connected, so a cut cable may not isolate it", cure));
  }
  const hasSensor = flagsIn(facts.throttled) !== null || /^[01]$/.test(facts.alarm);
  if (findings.length === 0) findings.push(ok(board, hasSensor ? "supply and card are in order" : "card is in order"));
  const cure = "Raspberry Pi OS has one, but Adrift's own image does not. Try this supply with Raspberry Pi OS.";
  if (!hasSensor) findings.push(unchecked(board, "its system has no sensor for the supply or for throttling", cure));
  return findings;
}

/** The finding for under-voltage, if there was any. */
export function judgeSupply(board: string, when: UnderVoltageTime): readonly Finding[] {
  if (when === null) return [];
  const cure =
    "Such a board slows down or crashes under load, and may damage its card. Give it a power supply of its own, with a short " +
    "cable: 5.1 V and 2.5 A for a Pi 3, 3 A for a Pi 4, 5 A for a Pi 5.";
  if (when === "now") return [wrong(board, "it has under-voltage now", cure)];
  return [warning(board, "it has had under-voltage since its boot", cure)];
}

function judgeFirmware(board: string, { throttled, alarm, kernel }: SystemFacts): readonly Finding[] {
  const flags = flagsIn(throttled) ?? 0;
  if (flags & bits.underVoltage || alarm === "1") return judgeSupply(board, "now");
  // The kernel's driver may have cleared the firmware's bit, so its log counts too.
  const wasLow = ((flags >> 16) & bits.underVoltage) !== 0 || /under-?voltage detected/i.test(kernel);
  const supply = judgeSupply(board, wasLow ? "earlier" : null);
  const cure = "It is too hot. Give it a heat sink or a fan, and room for air.";
  if (flags & bits.slowed) return [...supply, warning(board, "its CPU is throttled now", cure)];
  // Under-voltage throttles the processor too.
  if (wasLow || ((flags >> 16) & bits.slowed) === 0) return supply;
  return [warning(board, "its CPU has been throttled since its boot", cure)];
}

/** `null` if the firmware has not answered. */
function flagsIn(throttled: string): number | null {
  const [, digits] = /^(?:throttled=0x)?([\da-f]+)$/im.exec(throttled) ?? [];
  return digits === undefined ? null : Number.parseInt(digits, 16);
}

function judgeStorage(board: string, { storage, storageRisk, rejectedLink }: SystemFacts): readonly Finding[] {
  const [what = "", cure = null] = storage.split("\n");
  if (what !== "") return [wrong(board, what, cure)];
  if (rejectedLink !== "") {
    const what = "/var/lib/adrift is a link, with which the service of an earlier release does not start";
    return [wrong(board, what, "Adopt it again, which keeps its data. Or mount the disk there instead.")];
  }
  const [risk = "", precaution = ""] = storageRisk.split("\n");
  return risk === "" ? [] : [warning(board, risk, precaution)];
}

function judgeCard(board: string, { mounts, space, kernel }: SystemFacts): readonly Finding[] {
  // The last line is that of the data folder, or of the root if the folder is no mount.
  const [, , , options = ""] = lastRowOf(mounts);
  const replace = "The card may be worn out. Restart the board, and write a new card for it if this returns.";
  if (/(^|,)(emergency_)?ro(,|$)/.test(options)) return [wrong(board, "its card is read-only", replace)];
  const hasErrors = /I\/O error.* mmcblk|EXT4-fs error/.test(kernel);
  const findings = hasErrors ? [warning(board, "its kernel has logged errors of the card", replace)] : [];
  const freeBytes = 1_024 * Number(lastRowOf(space)[3]);
  const free = `${Math.floor(freeBytes / 1e6)} MB are free`;
  const cure = "Delete files there, such as /var/backups/adrift, or topics of the event log. Or take a larger card.";
  if (freeBytes < fullBytes.entirely) findings.push(wrong(board, `its card is full: ${free}`, cure));
  else if (freeBytes < fullBytes.nearly) findings.push(warning(board, `its card is nearly full: ${free}`, cure));
  if (options === "" || Number.isNaN(freeBytes) || kernel === unreadableLog) {
    findings.push(unchecked(board, "the state of its card cannot be read", "Try df, mount and dmesg there, as root."));
  }
  return findings;
}

function judgeNode(board: string, { versions }: SystemFacts): readonly Finding[] {
  const [node] = /^v\d+\.\d+\.\d+$/m.exec(versions) ?? [];
  if (node === undefined || isNewEnough(node)) return [];
  const cure = `Until "${benchCommand("deploy")}" has moved it, your own nodes and clients cannot run on it.`;
  return [warning(board, `it has Node ${node}, and this version needs ${nodeMajor}`, cure)];
}

function judgeCertificates(board: string, { certificates }: SystemFacts): readonly Finding[] {
  if (certificates === "") return [];
  try {
    return judgeExpiry(board, "board", expiryMsOf(...certificates.split(/^(?=-+BEGIN)/m)));
  } catch {
    return [wrong(board, "a certificate in /etc/adrift/keys is damaged", "Adopt it again, which keeps its data.")];
  }
}

function lastRowOf(table: string): readonly string[] {
  return table.slice(table.lastIndexOf("\n") + 1).split(/\s+/);
}
