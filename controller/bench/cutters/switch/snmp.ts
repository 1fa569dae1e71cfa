/**
 * An SNMP v2c and v3 client. Each call opens a new session, so that it also works after a restart of the agent: SNMP v3 then
 * reads the engine's boots and time again (RFC 3414, section 4), which costs one round trip.
 */

import { createSocket, type Socket } from "node:dgram";
import { isIP } from "node:net";
import snmp, { type Session, type Varbind } from "net-snmp";
import { addressesOf } from "../../../../device/mqtt/host-names.ts";
import type { SwitchManagement } from "../../../../hardware/bench.ts";
import { inTime } from "../../../base/in-time.ts";
import { patient } from "../../../base/patience.ts";
import { splitAddress } from "../../cluster/access.ts";
import { CutterFailure } from "../cutter.ts";
import { untilAborted } from "../deadline.ts";
import { type Algorithms, findAlgorithms, type SnmpAttempt, settingsText, userWith } from "./snmp-algorithms.ts";
import { type Login, SnmpFailure } from "./snmp-failure.ts";
import { readSecrets, type Secrets } from "./switch-password.ts";

/** The value of an object; `null` if the agent does not have the object. */
export type SnmpValue = string | number | null;

/** The requests to an agent. All reject with a `CutterFailure`. */
export type SnmpSession = {
  /** The values of these objects, in the same order. */
  get(...oids: readonly string[]): Promise<readonly SnmpValue[]>;
  /** @param what describes the change in messages */
  setInteger(oid: string, value: number, what: string): Promise<void>;
  /** The values of a table column by row index, which is the part of the OID after the column's OID. */
  column(oid: string): Promise<ReadonlyMap<string, SnmpValue>>;
};

/** An SNMP agent at a known address. */
export type SnmpAgent = {
  /** Begins a message: `The switch at 192.168.7.2`. */
  readonly name: string;
  readonly ipAddress: string;
  /** What a user should know about the login, once a session has been opened. */
  remarks(): readonly string[];
  /** Opens a session for `use`, and closes it afterwards, or when the signal is aborted. @throws {CutterFailure} */
  withSession<Result>(signal: AbortSignal, use: (agent: SnmpSession) => Promise<Result>): Promise<Result>;
};

/** When a request is repeated, in net-snmp's terms. A read waits 4.9 s in all, since the agent may be busy with a change. */
const readTiming = { timeout: 700, retries: 2, backoff: 2 } as const;
/** A switch carries out each copy of a change, and may need seconds for each. So only `setInteger` repeats one. */
const changeTiming = { timeout: 8_000, retries: 0 } as const;
const changeLostAfterMs = 4_000;
/** Rows per response, so that a response fits in a datagram of 1,472 bytes. */
const rowsAtOnce = 16;
/** More rows than the largest switch has ports. Ends the reading of a table that never ends. */
const rowsMax = 4_096;

/**
 * Reads the secrets and resolves the agent's address. Sends nothing to the agent.
 *
 * @param folder the folder to which the path of the password file is relative
 * @throws {CutterFailure} if the host name is unknown or the secrets are invalid
 */
export async function prepareSnmpAgent(management: SwitchManagement, folder: string): Promise<SnmpAgent> {
  const secrets = await readSecrets(management, folder);
  checkSecrets(management, secrets);
  const { host, port = 161 } = splitAddress(management.address);
  const ipAddress = await ipAddressOf(host);
  const login = { management, secrets };
  let algorithms: Algorithms | null = null;

  function start<Result>(
    pair: Algorithms | null,
    signal: AbortSignal,
    use: (session: SnmpSession) => Promise<Result>,
  ): SnmpAttempt<Result> {
    const socket = createSocket(isIP(ipAddress) === 6 ? "udp6" : "udp4");
    const session = openSession(socket, { ipAddress, port }, login, pair);
    let hasAnswered = false;
    const answered = new Promise<void>((resolve) => {
      socket.once("message", () => {
        hasAnswered = true;
        resolve();
      });
    });
    const requests = requestsOver(session, (error, change) => new SnmpFailure(error, { change, hasAnswered }, login));
    return { answered, ended: untilAborted(use(requests), signal).finally(() => session.close()) };
  }

  return {
    name: `The switch at ${management.address}`,
    ipAddress,
    remarks: () => (algorithms === null ? [] : [`Its user ${management.user} has ${settingsText(algorithms)}.`]),
    async withSession(signal, use) {
      if (management.protocol === "snmp-v3") {
        algorithms ??= await findAlgorithms(management, (pair, signal) => start(pair, signal, productOf), signal);
      }
      return await start(algorithms, signal, use).ended;
    },
  };
}

/** Product and version of the agent: the first line of its sysDescr. */
export async function productOf(session: SnmpSession): Promise<string> {
  const [description] = await session.get("1.3.6.1.2.1.1.1.0");
  return String(description ?? "").split(/\r?\n/)[0] ?? "";
}

/** Resolves a host name; returns an IP address unchanged. @throws {CutterFailure} if the name is unknown */
export async function ipAddressOf(host: string): Promise<string> {
  if (isIP(host) !== 0) return host;
  try {
    return (await addressesOf(host))[0].address;
  } catch (cause) {
    const advice = "Write the switch's IP address instead.";
    throw new CutterFailure(`The host name ${host} of a switch cannot be resolved. ${advice}`, { cause });
  }
}

/** @param algorithms `null` for SNMP v2c */
function openSession(
  socket: Socket,
  { ipAddress, port }: { readonly ipAddress: string; readonly port: number },
  { management, secrets }: Login,
  algorithms: Algorithms | null,
): Session {
  const options = { dgramModule: { createSocket: () => socket }, port };
  const session =
    algorithms === null
      ? snmp.createSession(ipAddress, secrets.first, { ...options, version: snmp.Version2c })
      : snmp.createV3Session(ipAddress, userWith(management.user ?? "", secrets, algorithms), options);
  // Emitted for invalid datagrams from any sender. The request keeps waiting for its response.
  session.on("error", () => {});
  return session;
}

function requestsOver(session: Session, explain: (error: Error, change: string | null) => Error): SnmpSession {
  const request = <Result>(
    change: string | null,
    send: (done: (error: Error | null, result?: Result) => void) => void,
  ): Promise<Result> =>
    new Promise((resolve, reject) => {
      const timing = change === null ? readTiming : changeTiming;
      // net-snmp has no options for one request, and copies these from the session.
      Object.assign(session, timing, { timeout: patient(timing.timeout) });
      send((error, result) => {
        if (error === null && result !== undefined) resolve(result);
        else reject(explain(error ?? new Error("it sent an empty response"), change));
      });
    });

  return {
    get: async (...oids) => {
      const rows = await request<Varbind[]>(null, (done) => session.get([...oids], done));
      return oids.map((oid) => readValue(rows.find((row) => row.oid === oid)));
    },
    setInteger: async (oid, value, what) => {
      const type = snmp.ObjectType.Integer;
      const set = (): Promise<Varbind[]> => request(what, (done) => session.set([{ oid, type, value }], done));
      const first = set();
      if ((await inTime(first, patient(changeLostAfterMs))) !== null) return;
      // Most agents answer in order. If a later read clearly overtakes the change, a datagram was probably lost.
      await Promise.race([first, request<Varbind[]>(null, (done) => session.get([oid], done))]);
      if ((await inTime(first, readTiming.timeout)) === null) await Promise.race([first, set()]);
    },
    column: async (oid) => {
      const column = new Map<string, SnmpValue>();
      for (let last = oid; ;) {
        const answer = await request<(Varbind | Varbind[])[]>(null, (done) =>
          session.getBulk([last], 0, rowsAtOnce, done),
        );
        const rows = answer.flat();
        const fresh = rows.filter((row) => row.oid.startsWith(`${oid}.`) && readValue(row) !== null);
        for (const row of fresh) column.set(row.oid.slice(oid.length + 1), readValue(row));
        const next = fresh.at(-1)?.oid;
        if (next === undefined || next === last || fresh.length < rows.length || column.size > rowsMax) return column;
        last = next;
      }
    },
  };
}

/** RFC 3414 requires pass-phrases of at least eight characters. Agents reject shorter ones without a reason. */
function checkSecrets({ protocol }: SwitchManagement, { file, first, second }: Secrets): void {
  if (protocol !== "snmp-v3") return;
  if ([first, second ?? first].every((phrase) => phrase.length >= 8)) return;
  throw new CutterFailure(
    `${file} contains a pass-phrase that is too short: SNMP v3 requires at least eight characters.`,
  );
}

function readValue(row: Varbind | undefined): SnmpValue {
  if (row === undefined || snmp.isVarbindError(row)) return null;
  if (Buffer.isBuffer(row.value)) return row.value.toString("utf8").replace(/\0+$/, "");
  if (typeof row.value === "string" || typeof row.value === "number") return row.value;
  return null;
}
