/** A MikroTik switch for tests, on loopback. */

import { randomBytes, X509Certificate } from "node:crypto";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import type { IncomingMessage, ServerResponse } from "node:http";
import { createServer, type Server } from "node:https";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Duplex } from "node:stream";
import { createTestAuthority } from "../../../../device/mqtt/certificates.fixture.ts";
import type { Item } from "./routeros.ts";

const keys = createTestAuthority().keysFor("switch");
export const fingerprint = new X509Certificate(keys.certificate).fingerprint256;

type Behaviour = "well" | "silent" | "slow" | "lying" | "nonsense";

/**
 * Simulates the REST API of RouterOS 7: all values are strings, and errors are JSON with a status.
 *
 * Sources: MikroTik's manual of RouterOS 7, the pages "REST API" (with the errors under "Troubleshoot REST requests") and
 * "PoE-Out". The properties of ports and bridges are from terraform-routeros/terraform-provider-routeros (commit 0d8c069),
 * routeros/resource_interface_{ethernet,bridge,bridge_port}.go.
 */
export class FakeRouter {
  readonly folder = mkdtempSync(join(tmpdir(), "adrift-router-"));
  readonly password = randomBytes(8).toString("hex");
  requests = 0;
  connections = 0;
  hasPoe = true;
  policies: readonly string[] = ["read", "write", "api", "rest-api"];
  readonly #server: Server;
  readonly #sockets = new Set<Duplex>();
  readonly ports = ["ether1", "ether2", "ether3"].map((name, at) => ({
    ".id": `*${at + 1}`,
    name,
    disabled: "false",
    "poe-out": "auto-on",
    load: "powered-on",
    edge: "yes",
    rate: "100Mbps",
  }));
  #port = 0;
  #behaviour: Behaviour = "well";

  private constructor() {
    this.#server = createServer({ key: keys.privateKey, cert: keys.certificate }, (request, response) => {
      void this.#handle(request, response);
    });
    this.#server.on("connection", (socket) => {
      this.connections++;
      this.#sockets.add(socket);
      socket.once("close", () => this.#sockets.delete(socket));
    });
  }

  static async start(): Promise<FakeRouter> {
    const router = new FakeRouter();
    await router.listen();
    return router;
  }

  get address(): string {
    return `127.0.0.1:${this.#port}`;
  }

  async listen(): Promise<void> {
    this.#server.listen(this.#port, "127.0.0.1");
    await once(this.#server, "listening");
    this.#port = (this.#server.address() as AddressInfo).port;
  }

  async stop(): Promise<void> {
    if (!this.#server.listening) return;
    const closed = once(this.#server, "close");
    this.#server.close();
    this.dropConnections();
    await closed;
  }

  dropConnections(): void {
    for (const socket of this.#sockets) socket.destroy();
  }

  /** Writes the password file into `folder`, and returns the settings that use it. */
  management(secret = `${this.password}\n${fingerprint}`) {
    writeFileSync(join(this.folder, "password"), `${secret}\n`, { mode: 0o600 });
    return { protocol: "mikrotik", address: this.address, user: "adrift", passwordFile: "password" } as const;
  }

  /** Changes a port as another administrator would. */
  set(port: string, changes: Partial<FakeRouter["ports"][number]>): void {
    Object.assign(this.ports.find(({ name }) => name === port) ?? {}, changes);
  }

  async dispose(): Promise<void> {
    await this.stop();
    rmSync(this.folder, { recursive: true });
  }

  behave(behaviour: Behaviour): void {
    this.#behaviour = behaviour;
  }

  isEnabled(port: string): boolean {
    return this.ports.find(({ name }) => name === port)?.disabled === "false";
  }

  async #handle(request: IncomingMessage, response: ServerResponse): Promise<void> {
    this.requests++;
    let body = "";
    for await (const piece of request) body += String(piece);
    if (this.#behaviour === "silent") return;
    if (this.#behaviour === "slow") await new Promise((resolve) => setTimeout(resolve, 200));
    const [status, answer] = this.#responseTo(request, body);
    response.writeHead(status, { "content-type": "application/json" });
    response.end(this.#behaviour === "nonsense" ? "<html>" : JSON.stringify(answer));
  }

  #responseTo({ headers, method, url = "" }: IncomingMessage, body: string): readonly [number, unknown] {
    const known = `Basic ${Buffer.from(`adrift:${this.password}`).toString("base64")}`;
    const lacks = (policy: string): boolean => !this.policies.includes(policy);
    if (headers.authorization !== known || lacks("rest-api")) return [401, { error: 401, message: "Unauthorized" }];
    if (lacks("api")) return refusal(500, "std failure: not allowed (9)");
    if (method === "PATCH" && lacks("write")) return refusal(400, "missing or invalid resource identifier");
    if (lacks("read")) return refusal(500, "not enough permissions (9)");
    const { pathname, searchParams } = new URL(url, "https://switch");
    const path = pathname.replace("/rest/", "");
    if (path.includes("/poe") && !this.hasPoe) return refusal(400, "no such command or directory (poe)");
    const request = JSON.parse(body || "{}") as Readonly<Record<string, string>>;
    if (method === "PATCH") {
      const changed = this.#change(path, request);
      return changed === undefined ? [404, { error: 404, message: "Not Found" }] : [200, changed];
    }
    // The real one sends this after 60 s.
    if (path.endsWith("/monitor") && !("once" in request)) return refusal(400, "Session closed");
    const items = this.#read(`${method} ${path}`, request);
    if (items === undefined) return refusal(400, "no such command");
    const wanted = (searchParams.get(".proplist") ?? request[".proplist"])?.split(",");
    return [200, wanted === undefined ? items : items.map((item) => only(wanted, item))];
  }

  #change(path: string, request: Readonly<Record<string, string>>): unknown {
    const port = this.ports.find((each) => each[".id"] === /^interface\/ethernet\/(?:poe\/)?(.+)$/.exec(path)?.[1]);
    if (port !== undefined && this.#behaviour !== "lying") Object.assign(port, request);
    return port && { ...port, ...request };
  }

  #read(command: string, { numbers = "" }: Readonly<Record<string, string>>): readonly Item[] | undefined {
    const chosen = this.ports.filter((port) =>
      [port[".id"], port.name].some((key) => numbers.split(",").includes(key)),
    );
    const answers: Readonly<Record<string, readonly Item[]>> = {
      "GET system/resource": [{ "board-name": "CRS112-8P-4S", version: "7.15.3 (stable)" }],
      "GET ip/address": [{ ".id": "*1", address: "127.0.0.1/8", interface: "ether1", "actual-interface": "ether1" }],
      "GET interface/ethernet": this.ports.map((port) => ({ ...port, running: String(port.disabled === "false") })),
      "GET interface/ethernet/poe": this.ports,
      "GET interface/bridge": [{ name: "bridge", "protocol-mode": "rstp" }],
      "GET interface/bridge/port": this.ports.map(({ name, edge }) => ({ interface: name, bridge: "bridge", edge })),
      "POST interface/ethernet/monitor": chosen.map(({ name, rate }) => ({ name, rate })),
      "POST interface/ethernet/poe/monitor": chosen.map(({ name, load, "poe-out": mode }) => {
        return { name, "poe-out": mode, "poe-out-status": mode === "off" ? "disabled" : load };
      }),
    };
    return answers[command];
  }
}

function only(properties: readonly string[], item: Item): Item {
  return Object.fromEntries(Object.entries(item).filter(([name]) => properties.includes(name)));
}

function refusal(error: number, detail: string): readonly [number, unknown] {
  return [error, { detail, error, message: error === 400 ? "Bad Request" : "Internal Server Error" }];
}
