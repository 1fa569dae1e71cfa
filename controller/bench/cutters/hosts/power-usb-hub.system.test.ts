import { afterEach, describe, expect, test, vi } from "vitest";
import { lacks } from "../../../../test/parts.fixture.ts";
import { openHost } from "./command-host.ts";
import { openUsbHub } from "./power-usb-hub.ts";
import { FakeUhubctl } from "./uhubctl.fixture.ts";

/** Never aborted. */
const { signal } = new AbortController();
const here = openHost("here", { kind: "here" });
/** No hub can be there: the number of a bus is one byte. */
const location = "999-1";

describe.skipIf(lacks("root", "/usr/sbin/uhubctl"))("given the real uhubctl and no hub", () => {
  afterEach(() => vi.unstubAllEnvs());

  test("when a port is switched, then the simulated program answers as the real one does", async () => {
    const command = ["uhubctl", "-l", location, "-p", "2", "-a", "on"];
    expect(await new FakeUhubctl().host.run(command, "", signal)).toEqual(await here.run(command, "", signal));
  });

  test("when the PATH is that of an ordinary user, then the program is found, and the error names the hub", async () => {
    vi.stubEnv("PATH", "/usr/bin:/bin");
    const opening = openUsbHub({ name: "usb", driver: "usb-hub", location }, { hostOf: () => here }, signal);
    await expect(opening).rejects.toThrow(`no hub with switchable ports at ${location} (No compatible devices`);
  });
});
