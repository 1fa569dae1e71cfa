/** Loses, repeats and delays what a node receives. Not every kernel has netem, so a server's packets pass a relay meanwhile. */

import { createSocket } from "node:dgram";
import type { Random } from "../../../../device/random.ts";
import type { NoiseSettings } from "../../../base/bench-action.ts";
import { tunnelPort } from "./overlay.ts";

/** Beyond this number of delayed packets or messages, further ones are lost. */
const delayedMax = 20_000;

/** The noise at one board. */
export class Noise {
  /** `null` while there is none. */
  settings: NoiseSettings | null = null;
  readonly #random: Random;
  #delayed = 0;

  constructor(random: Random) {
    this.#random = random;
  }

  /** Calls `deliver` once or twice, now or later. Returns `false` if it will not. */
  pass(deliver: () => void): boolean {
    const { lossPpm = 0, duplicationPpm = 0, delayPpm = 0, delayUsMax = 0 } = this.settings ?? {};
    const happens = (ppm: number): boolean => this.#random.chance(ppm, 1_000_000);
    if (happens(lossPpm) || this.#delayed >= delayedMax) return false;
    if (happens(duplicationPpm)) deliver();
    if (happens(delayPpm)) this.#delay(deliver, this.#random.between(0, delayUsMax + 1));
    else deliver();
    return true;
  }

  /** Receives the packets of a tunnel, and passes them on to the kernel. Returns the port, which is the same on all boards. */
  relay(tunnel: number, onError: (error: Error) => void): number {
    const port = 20_000 + (tunnel % 10_000);
    const socket = createSocket({ type: "udp4", recvBufferSize: 4 << 20 }).on("error", onError);
    socket.bind(port).on("message", (packet) => {
      if (packet.length < ipAt + 20 || packet.readUIntBE(4, 3) !== tunnel) return;
      completeChecksum(packet);
      this.pass(() => socket.send(packet, tunnelPort, "127.0.0.1", () => undefined));
    });
    return port;
  }

  #delay(deliver: () => void, delayUs: number): void {
    this.#delayed += 1;
    setTimeout(() => {
      this.#delayed -= 1;
      deliver();
    }, delayUs / 1_000);
  }
}

/** After the headers of VXLAN and Ethernet. */
const ipAt = 8 + 14;
/** Within the headers of TCP and UDP, by their protocol numbers. */
const checksumPlaces: { readonly [protocol: number]: number } = { 6: 16, 17: 6 };

/** The sender leaves the inner checksum to its network card, which a virtual cable lacks. Fragments have theirs. */
function completeChecksum(packet: Buffer): void {
  const ip = packet.subarray(ipAt);
  const protocol = ip.readUInt8(9);
  const place = checksumPlaces[protocol];
  const isWhole = packet.readUInt16BE(ipAt - 2) === 0x0800 && (ip.readUInt16BE(6) & 0x3fff) === 0;
  const segment = ip.subarray(4 * (ip.readUInt8(0) & 0x0f), ip.readUInt16BE(2));
  if (!isWhole || place === undefined || segment.length < place + 2) return;
  segment.writeUInt16BE(0, place);
  const sum = sumOfWords(ip.subarray(12, 20)) + protocol + segment.length + sumOfWords(segment);
  segment.writeUInt16BE(0xffff - (sum % 0xffff), place);
}

function sumOfWords(bytes: Buffer): number {
  return bytes.reduce((sum, byte, at) => sum + (at % 2 === 0 ? byte << 8 : byte), 0);
}
