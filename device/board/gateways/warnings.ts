/** Limits the rate of the gateways' warnings, and keeps the latest cause of a closed connection for the board's status. */

import { closedMessage } from "../../gateway/closing.ts";
import type { GatewayHost } from "../../gateway/gateway.ts";
import type { BoardStatus } from "../../transport/envelope.ts";

const warnEveryUs = 10_000_000;
const showClosedUs = 60_000_000;

/** The warnings of one board's gateways. */
export class Warnings {
  readonly #log: GatewayHost["warn"];
  readonly #nowUs: () => number;
  /** When each kind of warning was last logged. Clients cannot add kinds. */
  readonly #loggedAtUs = new Map<string, number>();
  #latest: { readonly protocol: string; readonly cause: string; readonly atUs: number } | null = null;

  constructor(log: GatewayHost["warn"], nowUs: () => number) {
    this.#log = log;
    this.#nowUs = nowUs;
  }

  get status(): Pick<BoardStatus, "closed"> {
    if (this.#latest === null) return {};
    const { atUs, ...closed } = this.#latest;
    return this.#nowUs() - atUs < showClosedUs ? { closed } : {};
  }

  warn(protocol: string, message: string, details: Readonly<Record<string, string>>): void {
    const atUs = this.#nowUs();
    const { cause = "" } = details;
    if (message === closedMessage) this.#latest = { protocol, cause, atUs };
    const kind = `${protocol} ${cause} ${message}`;
    if (atUs - (this.#loggedAtUs.get(kind) ?? Number.NEGATIVE_INFINITY) < warnEveryUs) return;
    this.#loggedAtUs.set(kind, atUs);
    this.#log(message, { protocol, ...details });
  }
}
