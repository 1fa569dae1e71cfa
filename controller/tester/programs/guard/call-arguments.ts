/** Reads the addresses and paths of a held call from the memory of its process, and replaces addresses. */

import { closeSync, constants, readSync, writeSync } from "node:fs";
import { ipAddressOf } from "../process/socket-table.ts";
import { type HeldCall, openUnheld } from "./seccomp.ts";
import type { FileArgument } from "./system-calls.ts";

/** An IP address with its port, and where the caller keeps it. One of IPv4 stays so on a socket for IPv6. */
export type InternetAddress = {
  readonly host: string;
  readonly port: number;
  readonly isV6: boolean;
  readonly pointer: bigint;
};

/** A Unix socket, as the caller spells it. An abstract one has `@` for its first byte. */
export type UnixAddress = { readonly path: string };

const families = { unix: 1, v4: 2, v6: 10 } as const;
/** The sizes of `sockaddr_storage` and `mmsghdr`, and the most messages that one call sends. */
const [addressBytesMax, messageBytes, messagesMax] = [128, 64, 1_024];

/** `AT_FDCWD` and `PATH_MAX`. */
const [workingFolder, pathBytesMax] = [-100, 4_096];

/** Omits other families, such as netlink. @throws {Error} if the process does not let this one read its memory */
export function addressesOf({ tid, name, args }: HeldCall): readonly (InternetAddress | UnixAddress)[] {
  const [, second = 0n, third = 0n, , fifth = 0n, sixth = 0n] = args;
  return withMemory(tid, (memory) => {
    const read = (pointer: bigint, length: number): Buffer => {
      const bytes = Buffer.alloc(Math.max(length, addressBytesMax));
      readSync(memory, bytes, 0, length, pointer);
      return bytes;
    };
    const addressAt = (pointer: bigint, length: bigint): readonly (InternetAddress | UnixAddress)[] =>
      pointer === 0n ? [] : parse(read(pointer, Math.min(asInteger(length), addressBytesMax)), pointer);
    if (name === "sendto") return addressAt(fifth, sixth);
    if (name === "connect" || name === "bind") return addressAt(second, third);
    const length = name === "sendmsg" ? 1 : Math.min(asInteger(third), messagesMax);
    return Array.from({ length }, (_, index) => read(second + BigInt(index * messageBytes), 16)).flatMap((header) =>
      addressAt(header.readBigUInt64LE(0), header.readBigUInt64LE(8)),
    );
  });
}

/** A path as the caller spells it, and the link in `/proc` to the folder where it begins. It is empty for that file itself. */
export function pathOf(
  { tid, args }: HeldCall,
  argument: FileArgument,
): { readonly folder: string; readonly path: string } {
  const argumentAt = (index: number | undefined): bigint | undefined => (index === undefined ? undefined : args[index]);
  const descriptor = Number(BigInt.asIntN(32, argumentAt(argument.folder) ?? BigInt(workingFolder)));
  const pointer = argumentAt(argument.path) ?? 0n;
  const bytes = Buffer.alloc(pathBytesMax);
  if (pointer !== 0n) withMemory(tid, (memory) => readSync(memory, bytes, 0, bytes.length, pointer));
  const folder = `/proc/${tid}/${descriptor === workingFolder ? "cwd" : `fd/${descriptor}`}`;
  return { folder, path: bytes.toString("utf8", 0, bytes.indexOf(0)) };
}

/** Lets the address lead to this port of 127.0.0.1. */
export function redirect({ tid }: HeldCall, { pointer, isV6 }: InternetAddress, port: number): void {
  // For IPv6, the flow label is followed by the mapped address.
  const bytes = Buffer.from(`0000${isV6 ? `${"00".repeat(14)}ffff` : ""}7f000001`, "hex");
  bytes.writeUInt16BE(port);
  withMemory(tid, (memory) => writeSync(memory, bytes, 0, bytes.length, Number(pointer) + 2));
}

function parse(bytes: Buffer, pointer: bigint): readonly (InternetAddress | UnixAddress)[] {
  const [family, port] = [bytes.readUInt16LE(0), bytes.readUInt16BE(2)];
  if (family === families.v4) return [{ host: ipAddressOf(bytes.subarray(4, 8)), port, isV6: false, pointer }];
  if (family === families.v6) return [{ host: ipAddressOf(bytes.subarray(8, 24)), port, isV6: true, pointer }];
  if (family !== families.unix) return [];
  return [{ path: bytes.toString("utf8", 2).replace(/^\0/, "@").replace(/\0.*/s, "") }];
}

/** The upper half of a register with an `int` is undefined. */
function asInteger(register: bigint): number {
  return Number(BigInt.asUintN(32, register));
}

function withMemory<Result>(tid: number, use: (descriptor: number) => Result): Result {
  const descriptor = openUnheld(`/proc/${tid}/mem`, constants.O_RDWR);
  try {
    return use(descriptor);
  } finally {
    closeSync(descriptor);
  }
}
