/** Test clients of a broker: stock MQTT.js clients, and raw sockets that send no MQTT by themselves. */

import { once } from "node:events";
import { connect as connectTcp, type Socket } from "node:net";
import { connect as connectTls } from "node:tls";
import { connect, type IClientOptions, type MqttClient } from "mqtt";
import { vi } from "vitest";
import type { Keys } from "./keys.ts";

/** A stock MQTT.js client that records each message as `topic payload`. */
export type TestClient = {
  readonly client: MqttClient;
  readonly received: readonly string[];
  /** Resolves to whether the broker granted it. */
  subscribe(filter: string): Promise<boolean>;
  publish(topic: string, payload: string | Buffer, options?: { qos?: 0 | 1 | 2; retain?: boolean }): Promise<void>;
  /** Publishes a message that the broker must reject. Resolves when the broker has acknowledged or disconnected. */
  publishRejected(topic: string, payload: string): Promise<void>;
};

/** The broker's port, and the client's keys and MQTT.js options. */
export type TestClientSettings = {
  readonly port: number;
  readonly keys?: Keys | null;
  readonly options?: IClientOptions;
};

const defaultOptions: IClientOptions = { protocolVersion: 4, reconnectPeriod: 0, connectTimeout: 5_000, keepalive: 30 };

/** Opens a test's clients and sockets, and closes them all at its end. */
export class TestClients {
  readonly #clients: MqttClient[] = [];
  readonly #sockets: Socket[] = [];

  /** Resolves when the broker has accepted the client. */
  async connect(settings: TestClientSettings): Promise<TestClient> {
    const client = this.#open(settings);
    await new Promise<void>((resolve, reject) => {
      client.once("connect", () => resolve());
      client.once("error", reject);
      client.once("close", () => reject(new Error("the broker closed the connection")));
    });
    return testClientOf(client);
  }

  async canConnect(settings: TestClientSettings): Promise<boolean> {
    try {
      const testClient = await this.connect(settings);
      // With TLS 1.3 a client connects before the broker has checked its certificate.
      return await testClient.subscribe("adrift/c/board/+/status");
    } catch {
      return false;
    }
  }

  /** A socket that sends and reads nothing unless the test does. */
  async openSocket({ port, keys = null }: TestClientSettings): Promise<Socket> {
    const tcp = { port, host: "127.0.0.1" };
    const socket =
      keys === null
        ? connectTcp(tcp)
        : connectTls({ ...tcp, ca: keys.authority, cert: keys.certificate, key: keys.privateKey });
    this.#sockets.push(socket);
    await once(socket, keys === null ? "connect" : "secureConnect");
    socket.on("error", () => {});
    return socket;
  }

  /** Opens many such sockets. The broker may close them. */
  async openSockets(port: number, count: number): Promise<void> {
    for (let opened = 0; opened < count; opened += 100) {
      await Promise.allSettled(Array.from({ length: Math.min(100, count - opened) }, () => this.openSocket({ port })));
    }
  }

  async close(): Promise<void> {
    for (const socket of this.#sockets.splice(0)) socket.destroy();
    await Promise.all(this.#clients.splice(0).map((client) => client.endAsync(true)));
  }

  #open({ port, keys = null, options = {} }: TestClientSettings): MqttClient {
    const secrets = keys === null ? {} : { ca: keys.authority, cert: keys.certificate, key: keys.privateKey };
    const url = options.protocol === undefined ? `${keys === null ? "mqtt" : "mqtts"}://127.0.0.1:${port}` : undefined;
    const all = { ...defaultOptions, ...secrets, ...options };
    const client = url === undefined ? connect({ ...all, host: "127.0.0.1", port }) : connect(url, all);
    client.on("error", () => {});
    this.#clients.push(client);
    return client;
  }
}

function testClientOf(client: MqttClient): TestClient {
  const received: string[] = [];
  client.on("message", (topic, payload) =>
    received.push(`${topic} ${payload.length > 200 ? payload.length : payload}`),
  );
  return {
    client,
    received,
    subscribe: async (filter) => {
      const granted = await client.subscribeAsync(filter, { qos: 0 }).catch(() => []);
      return granted.length > 0 && granted.every(({ qos }) => qos < 128);
    },
    publish: async (topic, payload, options = {}) => {
      await client.publishAsync(topic, payload, options);
    },
    publishRejected: async (topic, payload) => {
      const closed = new Promise<void>((resolve) => client.once("close", () => resolve()));
      client.publish(topic, payload, { qos: 0 });
      const acknowledged = client.publishAsync(topic, payload, { qos: 1 }).catch(() => {});
      await Promise.race([closed, acknowledged]);
    },
  };
}

/** Waits until `holds` no longer throws. If it never does, fails with its last error. */
export function eventually(holds: () => void | Promise<void>): Promise<void> {
  return vi.waitFor(holds, { timeout: 120_000, interval: 5 });
}

/** A CONNECT packet with a will (MQTT 3.1.1, §3.1). */
export function connectPacket(
  clientId: string,
  keepAliveSeconds: number,
  will: { topic: string; payload: string },
): Buffer {
  const cleanWithWill = 0b0000_0110;
  const flags = Buffer.from([4, cleanWithWill, 0, keepAliveSeconds]);
  return packet(0x10, text("MQTT"), flags, text(clientId), text(will.topic), text(will.payload));
}

/** A SUBSCRIBE packet for one filter (§3.8). */
export function subscribePacket(filter: string): Buffer {
  return packet(0x82, Buffer.from([0, 1]), text(filter), Buffer.from([0]));
}

function packet(head: number, ...parts: readonly Buffer[]): Buffer {
  const rest = Buffer.concat(parts);
  return Buffer.concat([Buffer.from([head, rest.length]), rest]);
}

function text(value: string): Buffer {
  const bytes = Buffer.from(value);
  return Buffer.concat([Buffer.from([bytes.length >> 8, bytes.length & 0xff]), bytes]);
}
