import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { parseBench } from "../../../hardware/bench.ts";
import { temporaryFolder } from "../../../test/folders.fixture.ts";
import { findPanelPort } from "./serial-ports.ts";

it("the panel's port is the only USB serial port that the bench does not use otherwise", () => {
  const devices = temporaryFolder();
  const plugIn = (name: string): void => writeFileSync(join(devices, name), "");
  const relays = { name: "relays", driver: "relay", serialPort: join(devices, "ttyACM0") };
  const bench = parseBench(JSON.stringify({ boards: 3, cutters: [relays] }), "bench.yaml");
  for (const name of ["ttyS0", "ttyACM0"]) plugIn(name);
  expect(() => findPanelPort(bench, devices)).toThrow("No Arduino is plugged in.");
  plugIn("ttyACM1");
  expect(findPanelPort(bench, devices)).toBe(join(devices, "ttyACM1"));
  plugIn("ttyUSB0");
  expect(() => findPanelPort(bench, devices)).toThrow(/may be at .*ttyACM1 and .*ttyUSB0/);
});
