/** Finds free ports on loopback. */

import { randomInt } from "node:crypto";
import { createSocket, type Socket } from "node:dgram";
import { once } from "node:events";
import { connect, createServer, type Server } from "node:net";
import { platform } from "../../device/board/platform.ts";
import { errorCode } from "../../device/errors.ts";
import { BenchFailure } from "./bench.ts";

/** Below the range that operating systems use for outgoing connections, which could otherwise take a reserved port. */
const reservedPorts = { from: 20_000, below: 32_000 };
/** The ports of users' servers. Each is claimed through one of `reservedPorts`, at a distance that no server derives by itself. */
const serverPorts = { from: 12_000, below: 20_000, claimOffset: 11_111 };
const triesMax = 100;
/** The ports that this process has given out. The programs that need them may not listen there yet. */
const given = new Set<number>();
/** The ports that other processes of Adrift skip, until this one ends. */
const claimed = new Set<number>();

/** Starts a server on 127.0.0.1 and returns its port. @throws an error with code EADDRINUSE if it is taken. */
export async function listen(server: Server, port: number): Promise<number> {
  await once(server.listen({ host: "127.0.0.1", port }), "listening");
  const address = server.address();
  return address !== null && typeof address === "object" ? address.port : port;
}

/** A random free port for a process that must find it free again after each restart. */
export function reservePort(): Promise<number> {
  return drawPort(reservedPorts, take);
}

/** Like `reservePort`, for a user's server, which may also bind the UDP port of the same number. */
export function reserveServerPort(): Promise<number> {
  return drawPort(
    serverPorts,
    async (port) => (await take(port + serverPorts.claimOffset)) && (await isFree(port)) && (await isFreeForUdp(port)),
  );
}

async function drawPort(
  { from, below }: typeof reservedPorts,
  tryToTake: (port: number) => Promise<boolean>,
): Promise<number> {
  for (let tries = 0; tries < triesMax; tries += 1) {
    const port = randomInt(from, below);
    if (await tryToTake(port)) return port;
  }
  throw new BenchFailure(`No free port was found between ${from} and ${below} on 127.0.0.1.`);
}

/** Returns a function that finds one free port after the other, from `first` on, or random ones if that is `null`. */
export function portsFrom(first: number | null): () => Promise<number> {
  if (first === null) return reservePort;
  // The caller may have reserved it for this purpose.
  given.delete(first);
  let next = first;
  return async () => {
    const from = next;
    while (next < Math.min(from + triesMax, 65_536)) {
      const port = next++;
      if (await take(port)) return port;
    }
    throw new BenchFailure(`All ports from ${from} to ${from + triesMax - 1} on 127.0.0.1 are taken.`);
  };
}

/** Gives out a port unless it is taken. */
async function take(port: number): Promise<boolean> {
  if (given.has(port)) return false;
  given.add(port);
  if (claimed.has(port) ? await isFree(port) : await claim(port)) return true;
  given.delete(port);
  return false;
}

/**
 * Claims a port if it is free. Two commands that start together would both find it free, so each first binds the UDP port of the
 * same number. That succeeds in only one process, leaves the TCP port unused, and needs no cleanup after a crash.
 */
async function claim(port: number): Promise<boolean> {
  const { socket, isTaken } = await bindUdp(port);
  try {
    if (!isTaken && (await isFree(port))) claimed.add(port);
  } finally {
    if (!claimed.has(port)) socket.close();
  }
  return claimed.has(port);
}

async function isFreeForUdp(port: number): Promise<boolean> {
  const { socket, isTaken } = await bindUdp(port);
  await new Promise<void>((resolve) => socket.close(resolve));
  return !isTaken;
}

async function bindUdp(port: number): Promise<{ readonly socket: Socket; readonly isTaken: boolean }> {
  const socket = createSocket("udp4").unref().bind(port, "127.0.0.1");
  // Any other error, such as a missing permission, is reported for the TCP port.
  const error: unknown = await once(socket, "listening").catch((refusal: unknown) => refusal);
  return { socket, isTaken: errorCode(error) === "EADDRINUSE" };
}

async function isFree(port: number): Promise<boolean> {
  const server = createServer();
  try {
    await listen(server, port);
  } catch (error) {
    const code = errorCode(error);
    // Windows denies the ports that it has set aside for Hyper-V and WSL.
    if (code === "EADDRINUSE" || (code === "EACCES" && port > 1023)) return false;
    if (code !== "EACCES") throw error;
    throw new BenchFailure(`No permission to use port ${port}: choose one above 1023.`);
  }
  await new Promise<void>((resolve) => server.close(() => resolve()));
  return !(platform.canShadowPorts && (await accepts(port)));
}

/** Whether a server accepts a connection, which is closed at once. */
export function accepts(port: number, host = "127.0.0.1", localAddress?: string): Promise<boolean> {
  const socket = connect({ host, port, ...(localAddress && { localAddress }) });
  return once(socket, "connect")
    .then(
      () => true,
      () => false,
    )
    .finally(() => socket.destroy());
}
