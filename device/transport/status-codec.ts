/** The encoding of a board's status, which is retained by the broker, and of its will. */

import { identityPattern } from "../cluster-identity.ts";
import { type JsonObject, toAsciiJson } from "../json.ts";
import { replicationKinds } from "../raft/options.ts";
import type { Decoded } from "./decoded.ts";
import type { BoardStatus, Space, StatusEnvelope, TwinNotice } from "./envelope.ts";
import type { Fields } from "./fields.ts";
import { openPayload, validated, wrongSender } from "./payload.ts";
import { previousFormatMax } from "./releases.ts";
import { machineNamePattern } from "./request-codec.ts";
import { readStamp, type Stamp } from "./stamp.ts";
import { wireVersion } from "./topics.ts";

/** The maximum size of a status payload. */
const statusBytesMax: number = 32 * 1024;
const failureLengthMax = 1_000;

/** All roles of a board. */
export const roles: readonly BoardStatus["role"][] = [
  "opening",
  "joining",
  "follower",
  "preCandidate",
  "candidate",
  "leader",
  "stopped",
];

/** Encodes a payload. */
export function encodeStatus(envelope: StatusEnvelope): string {
  const { from, boot, connection, seq, online, ownBroker, machines, formatMax, life, stamp, twin, status } = envelope;
  const abilities: JsonObject = machines === undefined ? {} : { machines };
  const format: JsonObject = formatMax === undefined ? {} : { formatMax };
  const place: { readonly [name: string]: boolean } = ownBroker === undefined ? {} : { ownBroker };
  return toAsciiJson({
    v: wireVersion,
    from,
    boot,
    connection,
    seq,
    online,
    ...place,
    ...(envelope.address !== undefined && { address: envelope.address }),
    ...abilities,
    ...format,
    ...(life !== undefined && { life }),
    ...(stamp && { stamp }),
    ...(twin && { twin }),
    ...(envelope.failure !== undefined && { failure: envelope.failure.slice(0, failureLengthMax) }),
    status,
  });
}

/** Decodes a payload from the status topic of `expected.board`. It may be of any release, so that a board that is too old can be named. */
export function decodeStatus(text: string, expected: { readonly board: string }): Decoded<StatusEnvelope> {
  const opened = openPayload(text, statusBytesMax);
  if (!opened.ok) return opened;
  const fields = opened.value;
  const from = fields.name("from");
  if (fields.problem === null && from !== expected.board) return wrongSender(expected.board, from);
  return validated(fields, {
    from,
    boot: fields.whole("boot"),
    connection: fields.has("connection") ? fields.whole("connection") : 0,
    seq: fields.whole("seq"),
    online: fields.boolean("online"),
    ...(fields.has("ownBroker") ? { ownBroker: fields.boolean("ownBroker") } : {}),
    ...(fields.has("address") ? { address: fields.matching("address", addressPattern, "an IPv4 address") } : {}),
    ...(fields.has("machines")
      ? { machines: fields.allMatching("machines", machineNamePattern, "a list of names") }
      : {}),
    ...(fields.has("formatMax") ? { formatMax: fields.whole("formatMax") } : {}),
    ...(fields.has("life") ? { life: fields.whole("life") } : {}),
    ...readStamp(fields),
    ...(fields.has("twin") ? { twin: readTwin(fields.object("twin")) } : {}),
    ...(fields.has("failure") ? { failure: fields.text("failure", failureLengthMax) } : {}),
    status: fields.isNull("status") ? null : readStatus(fields.object("status")),
  });
}

/**
 * Whether a status is from an earlier connection of the board than `latest`, which the same broker delivered before.
 * Within one connection the order of arrival counts, not `seq`, because the will is encoded when the connection starts.
 * A new data directory may have a lower boot number, so a running process is believed whatever its number is.
 */
export function isOutdated(status: StatusEnvelope, latest: StatusEnvelope): boolean {
  if (isSameProcess(status, latest)) return status.connection < latest.connection;
  return !status.online && status.boot < latest.boot;
}

/** The stamp in a status. A restored board of 0.7.0 makes no claim, and shows its quorum by having a leader. */
export function stampOf({ stamp, status, formatMax = 0 }: StatusEnvelope): Stamp | undefined {
  if (stamp?.founding?.lineage === undefined || formatMax > previousFormatMax) return stamp;
  return status?.leader && status.replacedBy === undefined ? { ...stamp, claim: "quorum" } : stamp;
}

/** Whether one process has sent both statuses. */
export function isSameProcess(one: StatusEnvelope, other: StatusEnvelope): boolean {
  return one.boot === other.boot && one.life === other.life;
}

/** Reads a board's status from a status payload or from the reply to a `status` request. */
export function readStatus(fields: Fields): BoardStatus {
  return {
    member: fields.member("member"),
    role: fields.oneOf("role", roles),
    term: fields.whole("term"),
    leader: fields.memberOrNull("leader"),
    commitIndex: fields.whole("commitIndex"),
    appliedIndex: fields.whole("appliedIndex"),
    lastIndex: fields.whole("lastIndex"),
    ...(fields.has("lastTerm") ? { lastTerm: fields.whole("lastTerm") } : {}),
    voters: fields.members("voters"),
    learners: fields.members("learners"),
    ...(fields.has("pinned") ? { pinned: fields.members("pinned") } : {}),
    ...(fields.has("founding") ? { founding: fields.matching("founding", identityPattern, "an id") } : {}),
    ...(fields.has("strangers") ? { strangers: fields.members("strangers") } : {}),
    ...(fields.has("boards") ? { boards: fields.members("boards") } : {}),
    ...(fields.has("doubtedBy") ? { doubtedBy: fields.members("doubtedBy") } : {}),
    ...(fields.has("replacedBy") ? { replacedBy: fields.name("replacedBy") } : {}),
    ...(fields.has("isRemoved") && fields.boolean("isRemoved") ? { isRemoved: true } : {}),
    ...(fields.has("damage") ? { damage: fields.matching("damage", placePattern, "a short line of ASCII") } : {}),
    ...(fields.has("recordsToMove") ? { recordsToMove: fields.whole("recordsToMove") } : {}),
    ...(fields.has("damagedPartitions")
      ? { damagedPartitions: fields.allMatching("damagedPartitions", partitionPattern, "a list of partitions") }
      : {}),
    ...(fields.has("closed") ? { closed: readClosed(fields.object("closed")) } : {}),
    ...(fields.has("copies") ? { copies: fields.allMatching("copies", placePattern, "a list of places") } : {}),
    ...(fields.has("timeoutInMs") ? { timeoutInMs: fields.whole("timeoutInMs") } : {}),
    ...(fields.has("space") ? { space: readSpace(fields.object("space")) } : {}),
    ...(fields.has("replication") ? { replication: fields.oneOf("replication", replicationKinds) } : {}),
    ...(fields.has("keysExpireAtMs") ? { keysExpireAtMs: fields.whole("keysExpireAtMs") } : {}),
    ...(fields.has("sent") ? { sent: readSent(fields.object("sent")) } : {}),
    version: fields.text("version", 64),
    carrier: fields.isNull("carrier") ? null : fields.boolean("carrier"),
  };
}

const addressPattern = /^(?:(?:25[0-5]|2[0-4]\d|1\d\d|[1-9]?\d)(?:\.(?!$)|$)){4}$/;
const placePattern = /^[ -~]{1,200}$/;
const partitionPattern = /^[\w.-]{1,249}\/\d{1,9}$/;

function readClosed(fields: Fields): NonNullable<BoardStatus["closed"]> {
  return { protocol: fields.name("protocol"), cause: fields.matching("cause", /^\w{1,40}$/, "a word") };
}

function readSent(fields: Fields): NonNullable<BoardStatus["sent"]> {
  return { payloads: fields.whole("payloads"), bytes: fields.whole("bytes") };
}

function readTwin(fields: Fields): TwinNotice {
  const place = fields.matching("place", placePattern, "a short line of ASCII");
  return { life: fields.whole("life"), seniority: fields.whole("seniority"), place };
}

function readSpace(fields: Fields): Space {
  return {
    stateBytes: fields.whole("stateBytes"),
    quotaBytes: fields.whole("quotaBytes"),
    ownQuotaBytes: fields.whole("ownQuotaBytes"),
  };
}
