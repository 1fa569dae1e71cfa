/** The ports of the backing services on the loopback of a node that has a network namespace of its own. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { Server, type Socket } from "node:net";
import { text } from "node:stream/consumers";
import { holdNamespace, runSystemCommand, systemEnvironment } from "../../../bench/disks/mount-space.ts";
import type { BackingSetup } from "../protocol.ts";

/** Runs in the namespace, and passes a server for each port to its parent. A socket stays in the network in which it was opened. */
const opener = `
const ports = process.argv.slice(1).map(Number);
for (const [index, port] of ports.entries()) {
  const server = require("node:net").createServer().listen(port, "127.0.0.1", () => process.send(index, server, () => server.close()));
}`;

/** Creates a namespace with nothing but a loopback. Returns its path, for `nsenter`. @throws {Error} if a command fails */
export function createLoopbackNamespace(): string {
  const path = `/proc/${process.pid}/fd/${holdNamespace("net", "ns/net")[0]}`;
  runSystemCommand(["nsenter", `--net=${path}`, "ip", "link", "set", "lo", "up"]);
  return path;
}

/**
 * Listens in a namespace until this process ends.
 *
 * @param onConnection Gets the port on the controller to which the connection must lead.
 * @throws {Error} if a port cannot be opened
 */
export async function openServicePorts(
  namespace: string,
  ports: BackingSetup["ports"],
  onConnection: (socket: Socket, to: number) => void,
): Promise<void> {
  const words = [`--net=${namespace}`, process.execPath, "-e", opener, ...ports.map(({ port }) => String(port))];
  const child = spawn("nsenter", words, { env: systemEnvironment, stdio: ["ignore", "ignore", "pipe", "ipc"] });
  child.on("message", (index, server) => {
    const { to } = ports[Number(index)] ?? {};
    if (server instanceof Server && to !== undefined) server.on("connection", (socket) => onConnection(socket, to));
  });
  const [errors, [status]] = await Promise.all([child.stderr && text(child.stderr), once(child, "close")]);
  if (status !== 0) throw new Error(/^\w*Error: (.*)/m.exec(errors ?? "")?.[1] ?? errors?.trim());
}
