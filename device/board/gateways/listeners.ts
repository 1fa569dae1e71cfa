/** The listening sockets of a port, which can be closed and opened again at the same addresses. */

import { once } from "node:events";
import type { Server } from "node:net";
import { messageOf } from "../../errors.ts";
import type { GatewayHost } from "../../gateway/gateway.ts";

type Listener = { readonly server: Server; readonly host: string; readonly port: number };

/** The pause after an address could not be used again, as when another program has taken it meanwhile. */
const retryMs = 1_000;

/** The listeners of one port. */
export class Listeners {
  readonly #warn: GatewayHost["warn"];
  readonly #listeners: Listener[] = [];
  #isOpen = true;
  /** The last change. Each waits for the one before, since a server that is about to listen cannot be closed. */
  #changed: Promise<void> = Promise.resolve();

  constructor(warn: GatewayHost["warn"]) {
    this.#warn = warn;
  }

  /** The wanted state, which the sockets reach a moment later. */
  get isOpen(): boolean {
    return this.#isOpen;
  }

  /** Binds a server to a port; 0: any free one. Returns the port. Rejects if it cannot be used. */
  async add(server: Server, host: string, wantedPort: number): Promise<number> {
    await once(server.listen({ host, port: wantedPort }), "listening");
    server.on("error", (error) => this.#warn("a port cannot accept clients", { reason: messageOf(error) }));
    const address = server.address();
    const port = typeof address === "object" && address !== null ? address.port : wantedPort;
    this.#listeners.push({ server, host, port });
    await this.setOpen(this.#isOpen);
    return port;
  }

  /** Starts or stops listening. Never rejects: a failure is logged and retried. */
  setOpen(isOpen: boolean): Promise<void> {
    this.#isOpen = isOpen;
    this.#changed = this.#changed.then(() => this.#apply()).catch(() => this.#retryLater());
    return this.#changed;
  }

  async #apply(): Promise<void> {
    for (const { server, host, port } of this.#listeners) {
      if (server.listening === this.#isOpen) continue;
      if (this.#isOpen) await once(server.listen({ host, port }), "listening");
      else server.close();
    }
  }

  #retryLater(): void {
    setTimeout(() => this.setOpen(this.#isOpen), retryMs).unref();
  }
}
