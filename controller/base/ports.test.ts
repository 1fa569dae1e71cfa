import { createSocket } from "node:dgram";
import { once } from "node:events";
import { Server } from "node:net";
import { expect, onTestFinished, test, vi } from "vitest";
import { platform } from "../../device/board/platform.ts";
import { portsFrom, reservePort, reserveServerPort } from "./ports.ts";

test("given many reservations, then no port is reserved twice, although no program listens there yet", async () => {
  const ports = new Set<number>();
  for (let count = 0; count < 500; count += 1) ports.add(await reservePort());
  expect(ports.size).toBe(500);
});

test("given ports for users' servers, then all differ, and a server can bind its port for UDP too", async () => {
  const ports = await Promise.all(Array.from({ length: 300 }, reserveServerPort));
  expect(new Set(ports).size).toBe(300);
  const socket = createSocket("udp4").bind(ports[0], "127.0.0.1");
  onTestFinished(() => void socket.close());
  await once(socket, "listening");
  expect(socket.address().port).toBe(ports[0]);
});

test("given a port that was given out, then a search from the port before it continues after it", async () => {
  const first = await reservePort();
  const search = portsFrom(first);
  expect(await search()).toBe(first);
  const second = await search();
  const other = portsFrom(first);
  expect(await other()).toBe(first);
  expect(await other()).toBeGreaterThan(second);
});

test.each([
  ["Windows reserves", "error"],
  ["another server has, although macOS lets a second one listen", "listening"],
])("a search skips a port that %s", async (_, event) => {
  const first = await reservePort();
  const other = new Server().listen(first, "127.0.0.1");
  await once(other, "listening");
  onTestFinished(() => {
    vi.restoreAllMocks();
    other.close();
  });
  vi.spyOn(platform, "canShadowPorts", "get").mockReturnValue(true);
  vi.spyOn(Server.prototype, "listen").mockImplementationOnce(function (this: Server) {
    process.nextTick(() => this.emit(event, Object.assign(new Error("denied"), { code: "EACCES" })));
    return this;
  });
  expect(await portsFrom(first)()).toBeGreaterThan(first);
});
