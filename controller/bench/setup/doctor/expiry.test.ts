import { expect, onTestFinished, test } from "vitest";
import { startBroker } from "../../../../device/broker/embedded-broker.ts";
import { createTestAuthority } from "../../../../device/mqtt/certificates.fixture.ts";
import { judgeExpiry, probeExpiry } from "./expiry.ts";

test("given renewed keys here and a broker that still uses its old certificate, then that one is reported", async () => {
  const { keysFor } = createTestAuthority();
  const settings = { name: "broker", host: "127.0.0.1", port: 0, webSocketPort: null, cluster: "lab", boards: [] };
  const broker = await startBroker({ ...settings, keys: keysFor("broker", 2) });
  onTestFinished(() => broker.close());
  const expiresAtMs = await probeExpiry(`mqtts://127.0.0.1:${broker.port}`, keysFor("controller", 800));
  expect(judgeExpiry("broker", "broker", expiresAtMs)).toMatchObject([{ condition: "warning" }]);
});
