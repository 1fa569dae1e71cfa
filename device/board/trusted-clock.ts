/** Decides whether the machine's wall clock is known to be right. */

import { existsSync } from "node:fs";
import { uptime } from "node:os";

/** What the operating system reports. Unlike the monotonic clock, the uptime counts the machine's sleep. */
export type SystemTime = { readonly wallMs: number; readonly uptimeMs: number; readonly isSynchronized: boolean };

/** systemd-timesyncd creates this file when it has first set the clock by a time server. */
const synchronizedFile = "/run/systemd/timesync/synchronized";

/** Some systems report their uptime in whole seconds. */
const stepMsMax = 2_000;

/** The machine's wall clock during one process. */
export class TrustedClock {
  readonly #isTrusted: boolean | undefined;
  readonly #system: () => SystemTime;
  /** The time of the machine's boot, by the last trusted reading. */
  #bootMs: number | null = null;

  /** @param isTrusted The setting `trustsClock`. Without it, a time server must have set the clock. */
  constructor(isTrusted: boolean | undefined, system: () => SystemTime = readSystemTime) {
    this.#isTrusted = isTrusted;
    this.#system = system;
    this.read();
  }

  /** Returns milliseconds since 1970, or `null`. A clock that has jumped was wrong either before or afterwards. */
  read(): number | null {
    const { wallMs, uptimeMs, isSynchronized } = this.#system();
    const bootMs = wallMs - uptimeMs;
    if (!(this.#isTrusted ?? isSynchronized) || Math.abs(bootMs - (this.#bootMs ?? bootMs)) > stepMsMax) return null;
    this.#bootMs = bootMs;
    return wallMs;
  }
}

function readSystemTime(): SystemTime {
  return { isSynchronized: existsSync(synchronizedFile), uptimeMs: 1_000 * uptime(), wallMs: Date.now() };
}
