/** Checks the calls on sockets that a program sends to the bench. */

import type { KeepAlive, Place, SocketCall } from "../../../../device/program/protocol/sockets.ts";
import { isPlain } from "../../../check/own-model/data.ts";

type Check = (value: unknown) => boolean;

/** The names of a call's own fields. */
type FieldOf<Name> = Exclude<keyof (SocketCall & { readonly call: Name }), "call" | "id">;

const isText: Check = (value) => typeof value === "string";
const isFlag: Check = (value) => value === undefined || typeof value === "boolean";
const isBase64: Check = (value) =>
  typeof value === "string" && value.length % 4 === 0 && /^[A-Za-z\d+/]*={0,2}$/.test(value);
const isPlace = having<keyof Place>({ address: isText, port: Number.isInteger });
const isKeepAlive = having<keyof KeepAlive>({
  idleSeconds: Number.isInteger,
  intervalSeconds: Number.isInteger,
  probes: Number.isInteger,
});

const checks: { readonly [Name in SocketCall["call"]]: Readonly<Record<FieldOf<Name>, Check>> } = {
  listen: {
    protocol: (value) => value === "tcp" || value === "udp",
    addresses: (value) => Array.isArray(value) && value.every(isText),
    port: Number.isInteger,
    isEphemeral: isFlag,
    servesHttp: isFlag,
  },
  connect: { local: isPlace, remote: isPlace },
  write: { base64: isBase64 },
  read: { bytes: Number.isInteger },
  keepAlive: { keepAlive: (value) => value === null || isKeepAlive(value) },
  send: {
    local: isPlace,
    remote: isPlace,
    base64: isBase64,
  },
  associate: { remote: (value) => value === null || isPlace(value) },
  accept: {},
  end: {},
  close: {},
  reset: {},
};
const checksByName: ReadonlyMap<unknown, Check> = new Map(
  Object.entries(checks).map(([name, fields]) => [name, having<string>(fields)]),
);

/** Whether a line has the fields of its call. The preload writes these lines, but a program can print one too. */
export function isSocketCall(body: unknown): body is SocketCall {
  return isPlain(body) && Number.isInteger(body["id"]) && checksByName.get(body["call"])?.(body) === true;
}

function having<Field extends string>(fields: Readonly<Record<Field, Check>>): Check {
  const entries = Object.entries<Check>(fields);
  return (value) => isPlain(value) && entries.every(([name, check]) => check(value[name]));
}
