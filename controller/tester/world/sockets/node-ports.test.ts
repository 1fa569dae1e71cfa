import { expect, test } from "vitest";
import { fixedPortsIn, NodePorts } from "./node-ports.ts";

const tcp = (node: string, port: number, servesHttp = false) => ({ node, protocol: "tcp", port, servesHttp }) as const;
const knowing = (...opened: ReturnType<typeof tcp>[]) => new NodePorts({ opened, fixed: [] });

test("a port of localhost leads to the only node that has it, for that protocol", () => {
  const ports = knowing(tcp("n0", 8080), tcp("n1", 3001));
  expect([ports.ownerOf("n0", "tcp", 3001), ports.ownerOf("n1", "tcp", 8080)]).toEqual(["n1", "n0"]);
  expect([ports.ownerOf("n0", "udp", 3001), ports.ownerOf("n0", "tcp", 5432)]).toEqual([undefined, undefined]);
});

test("a node keeps a port that it has yet to open, although another has opened the same", () => {
  const ports = knowing(tcp("n0", 9100), tcp("n1", 9100));
  ports.note("n1", { protocol: "tcp", port: 9100, addresses: [] });
  expect(ports.ownerOf("n0", "tcp", 9100)).toBe("n0");
  expect(ports.ownerOf("n2", "tcp", 9100), "a third node could mean either").toBeUndefined();
});

test("before the discovery, only a node's own ports have an owner", () => {
  const ports = new NodePorts(undefined);
  ports.note("n1", { protocol: "tcp", port: 3001, addresses: [] });
  expect([ports.ownerOf("n1", "tcp", 3001), ports.ownerOf("n0", "tcp", 3001)]).toEqual(["n1", undefined]);
});

test("a node's only HTTP port is not for clients if another node has it beside PORT", () => {
  expect(fixedPortsIn([tcp("n0", 8080, true), tcp("n1", 9100, true)])).toEqual([
    { name: "n1", host: "n1", port: 9100 },
  ]);
  expect(fixedPortsIn([tcp("n0", 8080, true), tcp("n0", 9100, true), tcp("n1", 9100, true)])).toEqual([]);
});
