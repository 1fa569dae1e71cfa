/** Advice about keys and brokers leads to success, wherever the bench's file is. */

import { cpSync } from "node:fs";
import { dirname, join } from "node:path";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, inject, test } from "vitest";
import { freePort } from "../../device/mqtt/free-port.fixture.ts";
import { usePatientClock } from "../../device/mqtt/patient-clock.fixture.ts";
import { User } from "./user.fixture.ts";

usePatientClock();
let user: User;
beforeEach(() => {
  user = new User();
});
afterEach(() => user.leave());

const rack = async () =>
  `name: lab\nboards: 1\nbrokers: [{ name: broker, address: "127.0.0.1:${await freePort()}" }]\n`;

test("given an own bench.yaml, then init creates the keys that status uses", async () => {
  user.write("bench.yaml", await rack());
  await user.type("init", 0);
  expect(await user.type("status --bench bench.yaml --timeout 1ms")).not.toContain(".pem");
});

describe.each(["my rack/lab.yaml", "my rack/bench.yaml", ...(inject("isThorough") ? ["bench.yaml", "lab.yaml"] : [])])(
  "given %s",
  (file) => {
    const key = (name: string): string => join(dirname(file), "keys", name);
    const lose =
      (...files: string[]) =>
      () =>
        user.remove(...files.map(key));
    const endIn = (name: string, days: number) => () => user.expireIn(key(""), name, days);
    const status = "status --timeout 1ms";

    const owner = new User();
    beforeAll(async () => {
      owner.write(file, await rack());
      await owner.type(`init --bench '${file}' --keys '${key("")}' --client anna`, 0);
    });
    afterAll(() => owner.leave());
    beforeEach(async () => {
      cpSync(owner.shell.folder, user.shell.folder, { recursive: true });
      user.write(file, await rack());
    });

    test.each([
      ["no default client [bench/running/find-cluster.ts, device/mqtt/read-keys.ts]", lose(), status, /\.pem/],
      ["a new client", lose(), `${status} --as ben`, /\.pem/],
      ["a lost private key", lose("anna.key.pem"), `${status} --as anna`, /\.pem/],
      ["a lost certificate of the authority", lose("authority.pem"), `${status} --as anna`, /\.pem/],
      ["the controller as a client", lose("controller.pem"), `${status} --as controller`, /\.pem/],
      ["another folder of keys", lose(), `${status} --keys secrets`, /\.pem/],
      ["an expired client [setup/doctor/keys.ts]", endIn("anna", -2), "doctor", /\.pem/],
      ["a client that expires soon [setup/doctor/keys.ts]", endIn("anna", 2), "doctor", /\.pem/],
      ["no controller [setup/doctor/keys.ts]", lose("controller.pem", "controller.key.pem"), "doctor", /no\s+keys/],
      ["no board [setup/doctor/keys.ts]", lose("pi-1.pem", "pi-1.key.pem"), "doctor", /no\s+keys/],
    ])("and %s, then the advised init cures it", async (_, harm, words, fault) => {
      await harm();
      // Without addresses, the doctor waits for no broker.
      if (words === "doctor") user.edit(file, /brokers:.*/, "");
      const command = `${words} --bench '${file}'`;
      const message = await user.type(command);
      expect(message).toMatch(fault);
      await user.follow(message, "init");
      expect(await user.type(command)).not.toMatch(fault);
    });

    test("and a machine with only copies of keys, then init is not advised, since it cannot sign there", async () => {
      lose("authority.key.pem")();
      expect(await user.type(`${status} --bench '${file}'`, 64)).toMatch(/authenticate\. Copy a valid one/);
    });

    test("and a broker without its keys, then it starts after the advised init [cli/local/broker.ts]", async () => {
      const command = `broker --bench '${file}' --keys secrets --port ${await freePort()}`;
      await user.follow(await user.type(command, 64));
      await user.start(command);
      expect(user.read("secrets/.gitignore")).toBe("*\n");
    });

    test("and a broker for other machines, then the advised keys serve it [cli/local/broker.ts, device/broker/loopback.ts]", async () => {
      lose("")();
      const command = `broker --bench '${file}' --host 0.0.0.0 --mosquitto`;
      await user.follow(await user.type(command, 64));
      await user.type(`${command} --keys '${key("")}'`, 0);
      expect(user.read(key("broker.pem"))).toContain("CERTIFICATE");
    });
  },
);
