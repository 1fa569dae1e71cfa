import { expect, onTestFinished, test } from "vitest";
import { startBroker } from "../../broker/embedded-broker.ts";
import { createTestAuthority } from "../../mqtt/certificates.fixture.ts";
import { usePatientClock } from "../../mqtt/patient-clock.fixture.ts";
import { DropCounters } from "../../transport/drop-counters.ts";
import { Links } from "./links.ts";

usePatientClock();

test("given a broker with keys that does not list a board, then the board reports the cure", async () => {
  const authority = createTestAuthority();
  const address = { name: "hub", host: "127.0.0.1", port: 0, webSocketPort: null };
  const broker = await startBroker({ ...address, keys: authority.keysFor("hub"), cluster: "lab", boards: ["pi-1"] });
  onTestFinished(() => broker.close());
  const brokers = [{ name: "hub", url: `mqtts://127.0.0.1:${broker.port}` }];
  const reason = await new Promise((resolve) => {
    const links = new Links({
      configuration: { board: "pi-4", cluster: "lab", boards: [{ name: "pi-4", inbox: "hub" }], brokers },
      boot: 1,
      machines: [],
      timers: { heartbeatUs: 150_000, electionTimeoutMinUs: 1_000_000, electionTimeoutMaxUs: 2_000_000 },
      keys: authority.keysFor("pi-4"),
      drops: new DropCounters(),
      nowMs: () => performance.now(),
      status: () => ({}),
      cards: () => null,
      handlers: { connection: () => undefined, failed: (_, text) => text.includes("status") && resolve(text) },
    });
    onTestFinished(() => links.close());
  });
  expect(reason).toContain("add this board to the broker's");
});
