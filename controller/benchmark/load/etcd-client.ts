/** A client of etcd over gRPC, with one channel to one member at a time. */

import { setTimeout as wait } from "node:timers/promises";
import { Client, credentials } from "@grpc/grpc-js";
import { fromJSON, type MethodDefinition } from "@grpc/proto-loader";
import type { LoadClient, LoadTarget } from "./load-client.ts";

/** The part of etcd's public API that the measurements need. */
const api: Parameters<typeof fromJSON>[0] = {
  nested: {
    etcdserverpb: {
      nested: {
        KV: {
          methods: {
            Range: { requestType: "RangeRequest", responseType: "RangeResponse", comment: "" },
            Put: { requestType: "PutRequest", responseType: "PutResponse", comment: "" },
          },
        },
        RangeRequest: { fields: { key: { type: "bytes", id: 1 } } },
        RangeResponse: { fields: { kvs: { rule: "repeated", type: "KeyValue", id: 2 } } },
        KeyValue: { fields: { value: { type: "bytes", id: 5 } } },
        PutRequest: { fields: { key: { type: "bytes", id: 1 }, value: { type: "bytes", id: 2 } } },
        PutResponse: { fields: { header: { type: "ResponseHeader", id: 1 } } },
        ResponseHeader: { fields: { raftTerm: { type: "uint64", id: 4 } } },
      },
    },
  },
};

const retryDelayMs = 10;
const deadlineMs = 15_000;

type Method = MethodDefinition<object, object>;

/** Connects to the first endpoint. When a call fails, it continues with the next. */
export function connectToEtcd({ endpoints, attemptMs }: Extract<LoadTarget, { kind: "etcd" }>): LoadClient {
  const { put, range } = methods();
  const clients = endpoints.map((endpoint) => new Client(endpoint, credentials.createInsecure(), channelOptions));
  let at = 0;

  function attempt(client: Client, method: Method, request: object, timeoutMs: number): Promise<object> {
    return new Promise((resolve, reject) => {
      client.makeUnaryRequest(
        method.path,
        method.requestSerialize,
        method.responseDeserialize,
        request,
        { deadline: Date.now() + timeoutMs },
        (error, response) => {
          if (error === null && response !== undefined) resolve(response);
          else reject(error ?? new Error("empty response"));
        },
      );
    });
  }

  async function call(method: Method, request: object): Promise<object> {
    const beganMs = performance.now();
    for (;;) {
      const chosen = at;
      const client = clients[chosen % clients.length];
      if (client === undefined) throw new Error("etcd has no endpoints.");
      try {
        // The timeout grows, so that a slow disk cannot fail every attempt.
        return await attempt(client, method, request, Math.max(attemptMs, (performance.now() - beganMs) / 10));
      } catch (error) {
        if (performance.now() > beganMs + deadlineMs) throw error;
        if (at === chosen) at += 1;
        await wait(retryDelayMs);
      }
    }
  }

  return {
    async write(key, value) {
      const response = await call(put, { key: Buffer.from(key), value: Buffer.from(value) });
      // Each term has one leader.
      return termIn(response);
    },
    async read(key) {
      return valueIn(await call(range, { key: Buffer.from(key) }));
    },
    close() {
      for (const client of clients) client.close();
      return Promise.resolve();
    },
  };
}

/** Short reconnect delays, like those of Adrift's client. */
const channelOptions = {
  "grpc.initial_reconnect_backoff_ms": 100,
  "grpc.min_reconnect_backoff_ms": 100,
  "grpc.max_reconnect_backoff_ms": 200,
};

function methods(): { readonly put: Method; readonly range: Method } {
  const service = fromJSON(api, { longs: String })["etcdserverpb.KV"];
  if (service === undefined || !("Put" in service) || !("Range" in service))
    throw new Error("etcd's API is incomplete.");
  const { Put: put, Range: range } = service;
  if (!isMethod(put) || !isMethod(range)) throw new Error("etcd's API is incomplete.");
  return { put, range };
}

function isMethod(definition: unknown): definition is Method {
  return typeof definition === "object" && definition !== null && "requestSerialize" in definition;
}

function valueIn(response: object): string | null {
  const { kvs } = response as { readonly kvs?: readonly { readonly value?: Uint8Array }[] };
  const value = kvs?.[0]?.value;
  return value === undefined ? null : Buffer.from(value).toString();
}

function termIn(response: object): string {
  const { header } = response as { readonly header?: { readonly raftTerm?: string } };
  return `term ${header?.raftTerm ?? "unknown"}`;
}
