/** The protocol of the relay firmware in `hardware/firmware`: one line for each request and answer. */

import { randomInt } from "node:crypto";
import { adrift } from "../../../base/invocation.ts";
import { encodeLine, textsIn } from "./relay-line.ts";
import type { RelayProtocol } from "./relay-protocol.ts";
import { ask, type SerialConnection } from "./serial-port.ts";

/** Requests have random tags above the one of the keep-alive requests. */
const keepAliveTag = 1;
const tagMax = 65_535;
const repeatMs = 250;
/** The firmware heals all channels after five seconds without a request. */
const keepAliveMs = 1_000;

/** The relay firmware of Adrift. It measures each state at the relay's pin. */
export const adriftFirmware: RelayProtocol = {
  baudRate: 38_400,
  channels: { min: 1, max: 6, what: "a relay of the firmware" },
  healsByItself: true,
  startMsMax: 5_000,
  advice: `Does it run the current relay firmware ("${adrift} flash relay --port PORT")? Unplug it, which heals its cables, and plug it in again.`,

  async start(port, signal) {
    const version = await request(port, "version", signal);
    if (!/^ok \S+ protocol=1$/.test(version)) throw new Error(`it has another protocol version ("${version}")`);
    const keepAlive = encodeLine(`${keepAliveTag} version`);
    const timer = setInterval(() => void port.write(Buffer.from(keepAlive)).catch(() => {}), keepAliveMs).unref();
    port.closed.addEventListener("abort", () => clearInterval(timer));
  },

  async identify(port, signal) {
    const version = /^ok (\S+)/.exec(await request(port, "version", signal))?.[1] ?? "of unknown version";
    const answer = await request(port, "identify", signal);
    const fields = /^ok (\S+) channels=(\d+) reset=(\S+) damaged=(\d+)$/.exec(answer);
    if (fields === null) throw new Error(`it answered "identify" with "${answer}"`);
    const [, name, count, reset, damaged] = fields;
    const remarks = [
      "Each cable also has a button that cuts and heals it. A cut made by button heals after 5 minutes.",
    ];
    if (reset === "watchdog" || reset === "brown-out") {
      const why = reset === "watchdog" ? "it hung" : "its supply was too weak";
      remarks.push(`It restarted because ${why}, which healed all cables.`);
    }
    if (damaged !== "0") remarks.push(`It has received ${damaged} damaged lines since its start: check its USB cable.`);
    return { device: `${name} ${version}, ${count} channels`, remarks };
  },

  set: (port, channel, leaseMs, signal) =>
    askState(port, `set ${channel} ${leaseMs > 0 ? `cut ${Math.ceil(leaseMs)}` : "whole"}`, channel, signal),
  isCut: (port, channel, signal) => askState(port, `read ${channel}`, channel, signal),
};

async function askState(port: SerialConnection, text: string, channel: number, signal: AbortSignal): Promise<boolean> {
  const answer = await request(port, text, signal);
  if (answer === "no pin") throw new Error(`it cannot set the pin of relay ${channel}, which may have a short circuit`);
  const state = /^ok (\d+) (whole|cut (?:host|hand) \d+)$/.exec(answer);
  if (state?.[1] !== String(channel)) throw new Error(`it answered "${text}" with "${answer}"`);
  return state[2] !== "whole";
}

/** Sends a request with a new tag, and resolves with the answer that has the same tag. */
function request(port: SerialConnection, text: string, signal: AbortSignal): Promise<string> {
  const tag = `${randomInt(keepAliveTag + 1, tagMax)} `;
  const find = (received: string): string | null =>
    textsIn(received)
      .find((each) => each.startsWith(tag))
      ?.slice(tag.length) ?? null;
  return ask(port, Buffer.from(encodeLine(tag + text)), find, signal, repeatMs);
}
