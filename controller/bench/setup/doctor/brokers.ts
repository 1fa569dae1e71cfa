/** Judges the brokers: whether each accepts us, delivers messages, and is fast enough for Raft. */

import { isIP } from "node:net";
import { localNetworkAdvice, mdnsAdvice } from "../../../../device/mqtt/system-advice.ts";
import { printable } from "../../../../device/printable.ts";
import { otherKeysCure } from "../../../../device/replica/data-directory/obstacles.ts";
import type { Timing } from "../../../../hardware/bench.ts";
import { benchCommand, initCommand } from "../../../base/advice.ts";
import { withoutFetching } from "../../../base/invocation.ts";
import { slowAdvice } from "../../../base/patience.ts";
import { splitAddress } from "../../cluster/access.ts";
import type { ProbeResult, Unreachable } from "./broker-probe.ts";
import { type Finding, ok, warning, wrong } from "./finding.ts";

/** The largest part of the heartbeat interval that a message may take. Slower messages cause needless elections. */
const shareOfHeartbeat = 1 / 4;
/** A broker with Nagle's algorithm delays a message until an acknowledgement, which Linux sends after 40 ms. */
const heldBackMs = 25;
/** Half of the time within which a client needs the answer to its ping. */
const clientRoundTripMsMax = 250;

/** The options with which `adrift broker` listens at a broker's URL. */
export function brokerOptions(name: string, url: string, keysFolder: string): readonly string[] {
  const { host, port } = splitAddress(new URL(url).host);
  // A machine may resolve its own name to a loopback address.
  const place = ["--host", isIP(host) !== 0 || host === "localhost" ? host : "0.0.0.0", "--port", String(port)];
  return ["--broker", name, ...place, ...(url.startsWith("mqtts:") ? ["--keys", keysFolder] : [])];
}

/** Judges the result of a probe. @param where `broker (mqtt://192.168.7.2:1883)` @param start its `brokerOptions` */
export function judgeBroker(
  where: string,
  result: ProbeResult,
  { heartbeatMs }: Timing,
  start: readonly string[] = [],
): readonly Finding[] {
  switch (result.kind) {
    case "unreachable":
      return [
        wrong(where, unreachableWords(result.reason), adviceFor(start, result) + localNetworkAdvice(result.reason)),
      ];
    case "otherKeys": {
      const what = `it answers with other keys: its certificate for ${printable(result.name)} is from another authority`;
      return [wrong(where, what, otherKeysCure(benchCommand))];
    }
    case "silent":
      return [
        wrong(
          where,
          "it accepts a connection, but does not deliver messages",
          `Is it a broker of another cluster? Check its rules for the name controller (docs/guide/keys.md). ${slowAdvice()}`,
        ),
      ];
    case "answers":
      return judgeTimes(where, result, heartbeatMs);
    default:
      return result satisfies never;
  }
}

/** Judges a broker in a board's process. Raft does not use this machine's link to it, which may therefore be Wi-Fi. */
export function judgeBoardBroker(where: string, result: ProbeResult, timing: Timing): readonly Finding[] {
  if (result.kind === "answers") {
    const what = `a message takes ${result.roundTripMs.toFixed(1)} ms`;
    const advice =
      "Clients on this machine may lose their connections. On Wi-Fi, move closer to the router, or use a cable.";
    return [result.roundTripMs > clientRoundTripMsMax ? warning(where, what, advice) : ok(where, what)];
  }
  if (result.kind === "unreachable" && /ECONNREFUSED/.test(result.reason)) {
    const advice =
      "The board is up, but Adrift does not run on it. A first boot takes up to five minutes; after that, see its LED.";
    return [wrong(where, unreachableWords(result.reason), advice)];
  }
  // The timeout includes the TCP handshake, so it does not prove that anything listens.
  if (result.kind === "unreachable" && /timeout|ETIMEDOUT|EHOSTUNREACH/i.test(result.reason)) {
    const advice = `Check its board's power and cable.${localNetworkAdvice(result.reason)} ${slowAdvice()}`;
    return [wrong(where, unreachableWords(result.reason), advice)];
  }
  return judgeBroker(where, result, timing);
}

/** Errors of the MQTT parser for other protocols. */
const isNoMqtt = /header flag|packet|protocol (id|version)|malformed/i;

function unreachableWords(reason: string): string {
  return isNoMqtt.test(reason) ? "the program at this address does not speak MQTT" : `it cannot be reached (${reason})`;
}

type Times = Extract<ProbeResult, { readonly kind: "answers" }>;

function judgeTimes(where: string, { roundTripMs, burstMs }: Times, heartbeatMs: number): readonly Finding[] {
  const findings: Finding[] = [];
  if (burstMs - roundTripMs >= heldBackMs) {
    findings.push(
      warning(
        where,
        `it delays small messages for ${burstMs.toFixed(0)} ms, until earlier ones are acknowledged`,
        'Write "set_tcp_nodelay true" into mosquitto.conf and restart it. Other brokers call it TCP_NODELAY.',
      ),
    );
  }
  if (roundTripMs > heartbeatMs * shareOfHeartbeat) {
    findings.push(
      warning(
        where,
        `a message takes ${roundTripMs.toFixed(1)} ms, and the heartbeat interval is ${heartbeatMs} ms`,
        'Is it busy, or reached by Wi-Fi? Use a cable, or give the bench "timing: sd-card" or slower.',
      ),
    );
  }
  return findings.length > 0 ? findings : [ok(where, `a message takes ${roundTripMs.toFixed(1)} ms`)];
}

function adviceFor(start: readonly string[], { reason, obstacle }: Unreachable): string {
  if (/ECONNREFUSED/.test(reason)) {
    return `No program listens there. Start it on its machine ("${withoutFetching(benchCommand("broker", ...start))}", or Mosquitto), or correct its address in the bench's file.`;
  }
  if (/connack timeout/i.test(reason))
    return `A program listens there and does not answer. Restart the broker. ${slowAdvice()}`;
  const forMdns = mdnsAdvice(reason, obstacle && [obstacle]);
  if (forMdns !== null) return `${forMdns} A network without mDNS needs IP addresses in the bench's file.`;
  if (obstacle?.kind === "unresolved") return `Write its IP address into the bench's file. ${slowAdvice()}`;
  if (/ENOTFOUND|EAI_AGAIN/.test(reason))
    return "This host name is unknown. Write its IP address into the bench's file.";
  if (obstacle?.kind === "unanswered" || /EHOSTUNREACH|ENETUNREACH|ETIMEDOUT/.test(reason)) {
    return "Is it switched on, is its cable plugged in, and is this machine on the same network?";
  }
  if (/altname|not in the cert/i.test(reason)) {
    return `Its certificate is for other addresses: "${initCommand()}" makes one with this. Restart the broker with that one.`;
  }
  if (/expired|not yet valid/i.test(reason))
    return "Its certificate is not valid today. Check both clocks, and the keys.";
  if (isNoMqtt.test(reason) || /wrong version number|protocol/i.test(reason)) {
    return "Another program listens there, or only one side uses TLS (keys).";
  }
  return "With keys, a broker rejects unknown clients. Do both sides have the keys of this bench, or neither?";
}
