/** Linux's seccomp notifications: the kernel holds certain system calls until this process has answered. */

import { dlopen, getRawPointer } from "node:ffi";
import { constants as fileConstants, openSync } from "node:fs";
import { constants } from "node:os";
import { missingCalls, type SystemCall } from "./system-calls.ts";

/** A call that waits for its answer. */
export type HeldCall = {
  readonly id: bigint;
  /** The calling thread. */
  readonly tid: number;
  readonly name: string;
  readonly args: readonly bigint[];
};

/** The `AUDIT_ARCH_…` of each architecture, and the numbers of the calls that the C library has no function for. */
const architectures = {
  x64: { id: 0xc000_003e, seccomp: 317n, pidfdOpen: 434n },
  arm64: { id: 0xc000_00b7, seccomp: 277n, pidfdOpen: 434n },
} as const;
const arch = process.arch === "arm64" ? "arm64" : "x64";

const { O_CREAT, O_RDWR, O_TRUNC, O_WRONLY } = fileConstants;
/** `O_ASYNC` has no effect in `open`, so it can mark the calls of this process. */
const unheldFlag = 0x2000;

/** From `linux/filter.h`, `linux/seccomp.h`, `linux/prctl.h` and `poll.h`. */
const bpf = { load: 0x20, jumpIfEqual: 0x15, jumpIfAnyBit: 0x45, return: 0x06 } as const;
const offsets = { number: 0, architecture: 4, args: 16 } as const;
const actions = { allow: 0x7fff_0000, notify: 0x7fc0_0000, failWith: 0x0005_0000 } as const;
const filterFlags = { keepSpeculation: 4n, newListener: 8n, ignoreSignalsWhileHeld: 32n } as const;
const requests = { receive: 0xc050_2100n, send: 0xc018_2101n, isValid: 0x4008_2102n } as const;
const prctl = { setParentDeathSignal: 1, setNoNewPrivileges: 38 } as const;
const [setModeFilter, continueCall, readable] = [1n, 1, 1];

const { functions: libc } = dlopen(null, {
  syscall: { arguments: ["i64", "i64", "i64", "pointer"], return: "i32" },
  prctl: { arguments: ["i32", "u64", "u64", "u64", "u64"], return: "i32" },
  ioctl: { arguments: ["i32", "u64", "pointer"], return: "i32" },
  poll: { arguments: ["pointer", "u64", "i32"], return: "i32" },
  getxattr: { arguments: ["string", "string", "pointer", "u64"], return: "i32" },
});

/** The filter of this thread, and of all processes that it starts. It cannot be removed, so this thread must make no held call. */
export class CallFilter {
  readonly #listener: number;
  readonly #names: ReadonlyMap<number | undefined, string>;

  /** Also lets this process end with its parent. @throws {Error} if the system does not allow such a filter */
  constructor(calls: Readonly<Record<string, SystemCall>>) {
    if (process.arch !== arch) throw new Error(`There is no filter for ${process.arch}.`);
    this.#names = new Map(Object.entries(calls).map(([name, call]) => [call[arch], name]));
    libc.prctl(prctl.setParentDeathSignal, BigInt(constants.signals.SIGKILL), 0n, 0n, 0n);
    libc.prctl(prctl.setNoNewPrivileges, 1n, 0n, 0n, 0n);
    const filter = filterFor(Object.values(calls));
    const install = (flags: bigint): number => {
      const program = BigUint64Array.of(BigInt(filter.length / 8), getRawPointer(filter));
      return libc.syscall(architectures[arch].seccomp, setModeFilter, flags, program);
    };
    const flags = filterFlags.newListener | filterFlags.keepSpeculation;
    // Linux has this flag since 5.19.
    const listener = install(flags | filterFlags.ignoreSignalsWhileHeld);
    this.#listener = listener < 0 ? install(flags) : listener;
    if (this.#listener < 0) throw new Error("The kernel has refused a seccomp filter with a listener.");
  }

  /** Blocks, and yields each call until this child process has ended. */
  *during(pid: number): Generator<HeldCall> {
    const child = libc.syscall(architectures[arch].pidfdOpen, BigInt(pid), 0n, null);
    if (child < 0) throw new Error("The kernel has refused pidfd_open.");
    for (;;) {
      // Each `pollfd` has its descriptor, and then the wanted and the returned events in one word.
      const polled = Int32Array.of(this.#listener, readable, child, readable);
      libc.poll(polled, 2n, -1);
      if (polled[3] !== readable) return;
      const call = polled[1] === readable ? null : this.#receive();
      if (call !== null) yield call;
    }
  }

  /** Whether the call still waits. Otherwise its thread has died, or has gone on to use its memory for something else. */
  isHeld({ id }: HeldCall): boolean {
    return libc.ioctl(this.#listener, requests.isValid, BigUint64Array.of(id)) === 0;
  }

  /** Lets the call fail with this `errno`, or go on if it is 0. */
  answer({ id }: HeldCall, errno: number): void {
    const response = Buffer.alloc(24);
    response.writeBigUInt64LE(id, 0);
    response.writeInt32LE(-errno, 16);
    response.writeUInt32LE(errno === 0 ? continueCall : 0, 20);
    libc.ioctl(this.#listener, requests.send, response);
  }

  /** `null` if the caller has died meanwhile. */
  #receive(): HeldCall | null {
    const notice = Buffer.alloc(80);
    if (libc.ioctl(this.#listener, requests.receive, notice) !== 0) return null;
    const name = this.#names.get(notice.readInt32LE(16));
    const args = Array.from({ length: 6 }, (_, index) => notice.readBigUInt64LE(32 + 8 * index));
    return name === undefined ? null : { id: notice.readBigUInt64LE(0), tid: notice.readUInt32LE(8), name, args };
  }
}

/** Opens a file for this process, which cannot answer its own calls. */
export function openUnheld(path: string, flags: number): number {
  return openSync(path, flags | unheldFlag);
}

/** Whether the first argument of a call is a socket for UDP. */
export function usesUdp({ tid, args: [descriptor] }: HeldCall): boolean {
  const name = Buffer.alloc(32);
  libc.getxattr(`/proc/${tid}/fd/${descriptor}`, "system.sockprotoname", name, BigInt(name.length));
  return name.toString("latin1").startsWith("UDP");
}

function filterFor(calls: readonly SystemCall[]): Buffer {
  const missing = actions.failWith | constants.errno.ENOSYS;
  return Buffer.concat([
    load(offsets.architecture),
    instruction(bpf.jumpIfEqual, architectures[arch].id, 1, 0),
    end(actions.allow),
    load(offsets.number),
    ...Object.values(missingCalls).flatMap((number) => when(bpf.jumpIfEqual, number, [end(missing)])),
    ...calls.flatMap((call) => {
      const number = call[arch];
      return number === undefined ? [] : when(bpf.jumpIfEqual, number, stepsFor(call));
    }),
    end(actions.allow),
  ]);
}

function stepsFor({ openFlags, addressLength }: SystemCall): readonly Buffer[] {
  const [allow, hold] = [end(actions.allow), end(actions.notify)];
  if (addressLength !== undefined)
    return [load(offsets.args + 8 * addressLength), ...when(bpf.jumpIfEqual, 0, [allow]), hold];
  if (openFlags === undefined) return [hold];
  return [
    load(offsets.args + 8 * openFlags),
    ...when(bpf.jumpIfAnyBit, unheldFlag, [allow]),
    ...when(bpf.jumpIfAnyBit, O_WRONLY | O_RDWR | O_CREAT | O_TRUNC, [hold]),
    allow,
  ];
}

/** Compares the loaded word with a value, and skips the steps unless it matches. */
function when(jump: number, value: number, steps: readonly Buffer[]): readonly Buffer[] {
  return [instruction(jump, value, 0, steps.length), ...steps];
}

function load(offset: number): Buffer {
  return instruction(bpf.load, offset);
}

function end(action: number): Buffer {
  return instruction(bpf.return, action);
}

/** A jump skips as many instructions as one of its last two arguments says. */
function instruction(code: number, value: number, ifMatching = 0, otherwise = 0): Buffer {
  const bytes = Buffer.of(code, 0, ifMatching, otherwise, 0, 0, 0, 0);
  bytes.writeUInt32LE(value, 4);
  return bytes;
}
