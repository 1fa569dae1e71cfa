/** Linux's seccomp notifications: the kernel holds each call that names a socket's address, until this process has answered. */

import { dlopen, getRawPointer } from "node:ffi";
import { constants } from "node:os";

/** The calls that are held. */
export type SocketCallName = "connect" | "bind" | "sendto" | "sendmsg" | "sendmmsg";

/** A call that waits for its answer. */
export type HeldCall = {
  readonly id: bigint;
  /** The calling thread. */
  readonly tid: number;
  readonly name: SocketCallName;
  readonly args: readonly bigint[];
};

type Architecture = {
  /** `AUDIT_ARCH_…` */
  readonly id: number;
  readonly seccomp: bigint;
  readonly calls: Readonly<Record<SocketCallName, number>>;
};

const architectures: Readonly<Record<string, Architecture>> = {
  x64: { id: 0xc000_003e, seccomp: 317n, calls: { connect: 42, bind: 49, sendto: 44, sendmsg: 46, sendmmsg: 307 } },
  arm64: {
    id: 0xc000_00b7,
    seccomp: 277n,
    calls: { connect: 203, bind: 200, sendto: 206, sendmsg: 211, sendmmsg: 269 },
  },
};

/** These have the same numbers on all architectures. */
const [ioUringSetup, pidfdOpen] = [425, 434n];

/** From `linux/filter.h`, `linux/seccomp.h`, `linux/prctl.h` and `poll.h`. */
const bpf = { load: 0x20, jumpIfEqual: 0x15, return: 0x06 } as const;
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

/** The filter of this thread, and of all processes that it starts. It cannot be removed, so this thread must use no socket. */
export class SocketCalls {
  readonly #listener: number;
  readonly #names: ReadonlyMap<number, SocketCallName>;

  /** Also lets this process end with its parent. @throws {Error} if the system does not allow such a filter */
  constructor() {
    const architecture = architectures[process.arch];
    if (architecture === undefined) throw new Error(`There is no filter for ${process.arch}.`);
    this.#names = new Map(Object.entries(architecture.calls).map(([name, number]) => [number, name as SocketCallName]));
    libc.prctl(prctl.setParentDeathSignal, BigInt(constants.signals.SIGKILL), 0n, 0n, 0n);
    libc.prctl(prctl.setNoNewPrivileges, 1n, 0n, 0n, 0n);
    const filter = filterFor(architecture);
    const install = (flags: bigint): number => {
      const program = BigUint64Array.of(BigInt(filter.length / 8), getRawPointer(filter));
      return libc.syscall(architecture.seccomp, setModeFilter, flags, program);
    };
    const flags = filterFlags.newListener | filterFlags.keepSpeculation;
    // Linux has this flag since 5.19.
    const listener = install(flags | filterFlags.ignoreSignalsWhileHeld);
    this.#listener = listener < 0 ? install(flags) : listener;
    if (this.#listener < 0) throw new Error("The kernel has refused a seccomp filter with a listener.");
  }

  /** Blocks, and yields each call until this child process has ended. */
  *during(pid: number): Generator<HeldCall> {
    const child = libc.syscall(pidfdOpen, BigInt(pid), 0n, null);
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

/** Whether the first argument of a call is a socket for UDP. */
export function usesUdp({ tid, args: [descriptor] }: HeldCall): boolean {
  const name = Buffer.alloc(32);
  libc.getxattr(`/proc/${tid}/fd/${descriptor}`, "system.sockprotoname", name, BigInt(name.length));
  return name.toString("latin1").startsWith("UDP");
}

/** A jump skips as many instructions as it says, depending on whether the loaded word equals its value. */
function filterFor({ id, calls: { sendto, ...others } }: Architecture): Buffer {
  const load = (offset: number): Buffer => instruction(bpf.load, offset);
  const end = (action: number): Buffer => instruction(bpf.return, action);
  const endIf = (value: number, action: number): Buffer[] => [instruction(bpf.jumpIfEqual, value, 0, 1), end(action)];
  const endUnless = (value: number, action: number): Buffer[] => [
    instruction(bpf.jumpIfEqual, value, 1, 0),
    end(action),
  ];
  return Buffer.concat([
    load(offsets.architecture),
    ...endUnless(id, actions.allow),
    load(offsets.number),
    // A ring could connect without a call. Libraries do without one, as on an older kernel.
    ...endIf(ioUringSetup, actions.failWith | constants.errno.ENOSYS),
    ...Object.values(others).flatMap((number) => endIf(number, actions.notify)),
    ...endUnless(sendto, actions.allow),
    // `send` is `sendto` with an address of length 0.
    load(offsets.args + 5 * 8),
    ...endIf(0, actions.allow),
    end(actions.notify),
  ]);
}

function instruction(code: number, value: number, ifEqual = 0, otherwise = 0): Buffer {
  const bytes = Buffer.of(code, 0, ifEqual, otherwise, 0, 0, 0, 0);
  bytes.writeUInt32LE(value, 4);
  return bytes;
}
