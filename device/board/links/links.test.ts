import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { startBroker } from "../../broker/embedded-broker.ts";
import { createTestAuthority } from "../../mqtt/certificates.fixture.ts";
import type { ConnectionSettings } from "../../mqtt/connection.ts";
import { usePatientClock } from "../../mqtt/patient-clock.fixture.ts";
import { eventually } from "../../mqtt/test-client.fixture.ts";
import { DropCounters } from "../../transport/drop-counters.ts";
import { Links } from "./links.ts";

usePatientClock();

/** Connects the board pi-4 to one broker, until the end of the test. */
function openLinks(url: string, keys: ConnectionSettings["keys"], failed: (reason: string) => void): void {
  const brokers = [{ name: "hub", url }];
  const links = new Links({
    configuration: { board: "pi-4", cluster: "lab", boards: [{ name: "pi-4", inbox: "hub" }], brokers },
    boot: 1,
    machines: [],
    timers: { heartbeatUs: 150_000, electionTimeoutMinUs: 1_000_000, electionTimeoutMaxUs: 2_000_000 },
    keys,
    drops: new DropCounters(),
    nowMs: () => performance.now(),
    status: () => ({}),
    guard: () => null,
    handlers: { connection: () => undefined, failed: (_, reason) => failed(reason) },
  });
  onTestFinished(() => links.close());
}

test("given a broker with keys that does not list a board, then the board reports the cure", async () => {
  const authority = createTestAuthority();
  const address = { name: "hub", host: "127.0.0.1", port: 0, webSocketPort: null };
  const broker = await startBroker({ ...address, keys: authority.keysFor("hub"), cluster: "lab", boards: ["pi-1"] });
  onTestFinished(() => broker.close());
  const reason = await new Promise((resolve) => {
    openLinks(
      `mqtts://127.0.0.1:${broker.port}`,
      authority.keysFor("pi-4"),
      (text) => text.includes("status") && resolve(text),
    );
  });
  expect(reason).toContain("add this board to the broker's");
});

test("given a broker that fails for two reasons in turn, then the board reports each once", async () => {
  const [unavailable, unauthorized] = [3, 5];
  let attempts = 0;
  const refusing = createServer((socket) => {
    const connack = Buffer.from([0x20, 0x02, 0x00, attempts % 2 === 0 ? unavailable : unauthorized]);
    attempts += 1;
    socket.on("error", () => undefined).once("data", () => socket.end(connack));
  });
  await once(refusing.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void refusing.close());
  const reasons: string[] = [];
  openLinks(`mqtt://127.0.0.1:${(refusing.address() as AddressInfo).port}`, null, (reason) => reasons.push(reason));
  await eventually(() => expect(attempts).toBeGreaterThan(3));
  expect(reasons).toEqual(["Connection refused: Server unavailable", "Connection refused: Not authorized"]);
});
