import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { cyclesPerMs } from "./avr-chip.fixture.ts";
import { buttonPin, channels, RelayFirmware, relayHex, relayPin } from "./relay-firmware.fixture.ts";
import { decodeLine, encodeLine } from "./relay-line.ts";

const quietMs = 5_000;
const watchdogMs = 256;
const debounceMs = 20;
const answerMsMax = 60;
/** The resolution of the firmware's clock. */
const tickMs = 1;

describe("the committed firmware", () => {
  test("has the checksum in its manifest", () => {
    const manifest: unknown = JSON.parse(
      readFileSync(new URL("../../../../hardware/firmware/relay.json", import.meta.url), "utf8"),
    );
    const sha256 = createHash("sha256").update(relayHex).digest("hex");
    expect(manifest).toMatchObject({ file: "relay.hex", sha256 });
  });
});

describe("the protocol's description", () => {
  test("shows the firmware's real requests and answers, including checksums", () => {
    const text = readFileSync(new URL("../../../../hardware/firmware/README.md", import.meta.url), "utf8");
    const relay = new RelayFirmware();
    const examples = Array.from(text.matchAll(/^> (.+)\n< (.+)$/gm));
    expect(examples.length).toBeGreaterThan(5);
    for (const [, request = "", answer = ""] of examples) {
      relay.chip.receive(Buffer.from(`${request}\n`));
      const expected = decodeLine(answer);
      relay.chip.runUntil(() => relay.output.at(-1) === expected, answerMsMax);
      expect(relay.output.at(-1)).toBe(expected);
    }
  });
});

describe("given the relay firmware", () => {
  test("when it starts, then all cables are whole, and it reports the cause of the reset", () => {
    const relay = new RelayFirmware();
    expect(relay.cut).toBe("");
    for (const channel of channels) expect(relay.chip.pin(relayPin(channel))).toBe("low");
    expect(relay.output).toEqual(["! start adrift-relay 1.0.0 reset=power"]);
    expect(relay.ask("identify")).toBe("ok adrift-relay channels=6 reset=power damaged=0");
    expect(relay.ask("version")).toBe("ok 1.0.0 protocol=1");
  });

  test.each(channels)("when channel %i is cut and healed, then only its own relay and LED switch", (channel) => {
    const relay = new RelayFirmware();
    expect(relay.ask(`set ${channel} cut 4000`)).toBe(`ok ${channel} cut host 4000`);
    expect([relay.cut, relay.lit]).toEqual([String(channel), String(channel)]);
    expect(relay.ask(`set ${channel} whole`)).toBe(`ok ${channel} whole`);
    expect([relay.cut, relay.lit]).toEqual(["", ""]);
  });

  test("when a request is invalid, then it answers with the reason, and nothing is cut", () => {
    const relay = new RelayFirmware();
    for (const channel of ["0", "7", "256", "-1", "1x", "65537"]) {
      expect(relay.ask(`set ${channel} cut 1000`)).toBe("no channel");
      expect(relay.ask(`read ${channel}`)).toBe("no channel");
    }
    for (const lease of ["0", "3600001", "4294967297", "1.5", "x"]) {
      expect(relay.ask(`set 1 cut ${lease}`)).toBe("no lease");
    }
    for (const request of ["", "cut 1", "set 1 cut", "set 1", "set 1 open 100", "read 1 2", "lease 1", "version 1"]) {
      expect(relay.ask(request === "" ? "nonsense" : request)).toBe("no request");
    }
    expect(relay.ask("set 6 cut 3600000")).toBe("ok 6 cut host 3600000");
    expect(relay.cut).toBe("6");
  });
});

describe("given a lease", () => {
  test("when it is not renewed, then the cable heals in its last millisecond, and the firmware reports it", () => {
    const relay = new RelayFirmware();
    relay.ask("set 3 cut 1000");
    const cutAtMs = relay.changedAtMs;
    relay.chip.runFor(1_010);
    expect(relay.cut).toBe("");
    expectBetween(relay.changedAtMs - cutAtMs, 1_000 - tickMs, 1_000);
    expect(relay.output.at(-1)).toBe("! healed 3 lease");
  });

  test("when it is renewed, then it starts again from that moment, and other channels are not affected", () => {
    const relay = new RelayFirmware();
    relay.ask("set 1 cut 400");
    relay.ask("set 2 cut 300");
    relay.chip.runFor(200);
    expect(relay.ask("lease 1 500")).toBe("ok 1 cut host 500");
    const renewedAtMs = relay.chip.cycles / cyclesPerMs;
    relay.chip.runFor(150);
    expect(relay.cut).toBe("1");
    relay.chip.runFor(400);
    expect(relay.cut).toBe("");
    expectBetween(relay.changedAtMs, renewedAtMs + 480, renewedAtMs + 500);
  });

  test("when it is renewed after it has expired, then the cable stays whole", () => {
    const relay = new RelayFirmware();
    relay.ask("set 1 cut 50");
    relay.chip.runFor(60);
    expect(relay.ask("lease 1 500")).toBe("no whole");
    expect(relay.cut).toBe("");
  });

  test("when the firmware's clock wraps around during the lease, then the lease keeps its length", () => {
    const relay = new RelayFirmware();
    relay.runWithKeepAlive(4_500);
    relay.ask("set 4 cut 1000");
    const cutAtMs = relay.changedAtMs;
    expect(cutAtMs).toBeLessThan(5_000);
    relay.chip.runFor(700);
    expect(relay.cut).toBe("4");
    expect(relay.ask("read 4")).toMatch(/^ok 4 cut host 2\d\d$/);
    relay.chip.runFor(400);
    expectBetween(relay.changedAtMs - cutAtMs, 1_000 - tickMs, 1_000);
  });
});

describe("given a host that stops sending", () => {
  test("when no valid request arrives for five seconds, then all its cuts heal, even with longer leases", () => {
    const relay = new RelayFirmware();
    relay.ask("set 1 cut 60000");
    relay.ask("set 5 cut 3600000");
    const lastRequestAtMs = relay.changedAtMs;
    for (let time = 0; time < 4; time++) {
      relay.chip.runFor(1_000);
      relay.chip.receive(Buffer.from("9 version*0000\n9 read 1\n\n\xff\x00*"));
    }
    expect(relay.cut).toBe("15");
    relay.chip.runFor(1_100);
    expect(relay.cut).toBe("");
    expectBetween(relay.changedAtMs - lastRequestAtMs, quietMs - 10, quietMs + 10);
    expect(relay.output.slice(-2)).toEqual(["! healed 1 quiet", "! healed 5 quiet"]);
  });
});

describe("given a chip that hangs while a cable is cut", () => {
  test.each([true, false])(
    "when it hangs (interrupts on: %s), then the watchdog restarts it with all cables whole, and it reports that",
    (on) => {
      const relay = new RelayFirmware();
      relay.ask("set 2 cut 60000");
      const hungAtMs = relay.chip.cycles / cyclesPerMs;
      relay.chip.hang({ withInterrupts: on });
      relay.chip.runFor(watchdogMs + 60);
      expect(relay.cut).toBe("");
      expectBetween(relay.changedAtMs - hungAtMs, watchdogMs - 5, watchdogMs + 5);
      expect(relay.output.at(-1)).toBe("! start adrift-relay 1.0.0 reset=watchdog");
      expect(relay.ask("set 2 cut 100")).toBe("ok 2 cut host 100");
    },
  );

  test("when a boot loader clears the reset flags, then the firmware still reports the right cause", () => {
    const relay = new RelayFirmware({ clearsResetFlags: true });
    expect(relay.output.at(-1)).toMatch(/reset=power$/);
    relay.chip.reset("external");
    relay.start();
    expect(relay.output.at(-1)).toMatch(/reset=external$/);
    relay.chip.hang({ withInterrupts: true });
    relay.chip.runFor(watchdogMs + 60);
    expect(relay.output.at(-1)).toMatch(/reset=watchdog$/);
  });

  test.each(["external", "brown-out", "power"] as const)(
    "when it is reset instead (%s), then its pins float immediately",
    (cause) => {
      const relay = new RelayFirmware();
      relay.ask("set 2 cut 60000");
      relay.chip.reset(cause);
      expect(relay.chip.pin(relayPin(2))).toBe("floating");
      relay.start();
      expect([relay.cut, relay.output.at(-1)]).toEqual(["", `! start adrift-relay 1.0.0 reset=${cause}`]);
    },
  );
});

describe("given the buttons", () => {
  test("when one is pressed, then its cable is cut, and the next press heals it, even if the button is held", () => {
    const relay = new RelayFirmware();
    relay.press(4);
    relay.chip.runFor(200);
    expect([relay.cut, relay.lit, relay.output.at(-1)]).toEqual(["4", "4", "! cut 4 hand"]);
    expect(relay.ask("buttons")).toBe("ok up up up down up up");
    relay.release(4);
    relay.chip.runFor(50);
    expect(relay.ask("read 4")).toMatch(/^ok 4 cut hand 2\d{5}$/);
    relay.press(4);
    relay.chip.runFor(50);
    expect([relay.cut, relay.output.at(-1)]).toEqual(["", "! healed 4 hand"]);
  });

  test("when one bounces for less than 20 ms, then nothing happens", () => {
    const relay = new RelayFirmware();
    for (let bounce = 1; bounce < debounceMs; bounce += 3) {
      relay.press(1);
      relay.chip.runFor(bounce);
      relay.release(1);
      relay.chip.runFor(1.1);
    }
    expect(relay.cut).toBe("");
    relay.press(1);
    relay.chip.runFor(debounceMs + tickMs);
    expect(relay.cut).toBe("1");
  });

  test("when one is pressed during a lease, then the cable heals, and the lease ends", () => {
    const relay = new RelayFirmware();
    relay.ask("set 6 cut 4000");
    relay.press(6);
    relay.chip.runFor(40);
    expect(relay.cut).toBe("");
    expect(relay.ask("lease 6 4000")).toBe("no whole");
    expect(relay.cut).toBe("");
    expect(relay.ask("set 6 cut 4000")).toBe("ok 6 cut host 4000");
  });

  test("when one has cut a cable, then a silent host does not heal it, and the host can take over the cut", () => {
    const relay = new RelayFirmware();
    relay.press(2);
    relay.chip.runFor(quietMs + 100);
    expect(relay.cut).toBe("2");
    expect(relay.ask("lease 2 100")).toBe("ok 2 cut host 100");
    relay.chip.runFor(110);
    expect(relay.cut).toBe("");
  });

  test("when one is already pressed at the start, then it has no effect until it is released and pressed again", () => {
    const relay = new RelayFirmware();
    relay.press(3);
    relay.chip.reset("external");
    relay.chip.hold(buttonPin(3), true);
    relay.chip.runFor(200);
    expect(relay.cut).toBe("");
    relay.release(3);
    relay.chip.runFor(50);
    relay.press(3);
    relay.chip.runFor(50);
    expect(relay.cut).toBe("3");
  });
});

describe("given a noisy line", () => {
  test("when any invalid bytes arrive, then nothing is cut, and the next valid line is answered", async () => {
    const relay = new RelayFirmware();
    const noise = fc.oneof(fc.uint8Array({ maxLength: 60 }), damagedRequests());
    await fc.assert(
      fc.property(noise, (bytes) => {
        relay.chip.receive(bytes);
        relay.chip.receive(Buffer.from("\n"));
        relay.chip.runFor(0.27 * (bytes.length + 1) + 2);
        expect(relay.cut).toBe("");
        expect(relay.ask("read 1")).toBe("ok 1 whole");
      }),
      // All cases share the chip, so after a cut every shrunk input would fail too.
      { numRuns: 60, endOnFailure: true },
    );
    expect(relay.damaged).toBe(0);
  });

  test("when a request has carriage returns, then they are ignored", () => {
    const relay = new RelayFirmware();
    relay.chip.receive(Buffer.from(encodeLine("7 set 1 cut 5000").replace("set", "se\rt").replace("\n", "\r\n")));
    relay.chip.runFor(20);
    expect(relay.cut).toBe("1");
    expect(relay.ask("identify")).toBe("ok adrift-relay channels=6 reset=power damaged=0");
  });

  test("when a line is longer than any request, then all of it is dropped, even if its end is a valid request", () => {
    const relay = new RelayFirmware();
    relay.chip.receive(Buffer.from(`${"x".repeat(300)}${encodeLine("1 set 1 cut 5000")}`));
    relay.chip.receive(Buffer.from(encodeLine(`1 set 1 cut ${"0".repeat(40)}5000`)));
    relay.chip.runFor(120);
    expect(relay.cut).toBe("");
    expect(relay.ask("identify")).toBe("ok adrift-relay channels=6 reset=power damaged=2");
  });

  test("when requests arrive faster than answers can be sent, then some are lost, and all answers are correct", () => {
    const relay = new RelayFirmware();
    const count = 150;
    for (let tag = 1_001; tag <= 1_000 + count; tag++) relay.send(`${tag} read ${1 + (tag % 6)}`);
    relay.chip.runFor(count * 6);
    const answers = relay.output.slice(1);
    expect(answers.length).toBeGreaterThan(count / 2);
    for (const answer of answers) {
      const tag = Number(answer.split(" ")[0]);
      expect(answer).toBe(`${tag} ok ${1 + (tag % 6)} whole`);
    }
    expect(relay.damaged).toBe(0);
    expect(relay.ask("read 1")).toBe("ok 1 whole");
  });

  /** A cut request with one byte changed, removed or added. An added carriage return is no damage. */
  function damagedRequests(): fc.Arbitrary<Uint8Array> {
    const line = encodeLine("7 set 1 cut 5000");
    return fc
      .tuple(fc.integer({ min: 0, max: line.length - 2 }), fc.integer({ min: 1, max: 255 }), fc.constantFrom(0, 1, 2))
      .map(([at, change, kind]) => {
        const bytes = [...Buffer.from(line)];
        const damaged = (bytes[at] ?? 0) ^ change;
        bytes.splice(at, kind === 2 ? 0 : 1, ...(kind === 1 ? [] : [damaged]));
        return Uint8Array.from(bytes);
      })
      .filter(
        (bytes) => !Buffer.from(bytes).toString("latin1").replaceAll("\r", "").split("\n").includes(line.trimEnd()),
      );
  }
});

describe("the chip in virtual time", () => {
  test("given a sleeping CPU, when idle time is skipped, then everything happens in the same cycle as without skipping", () => {
    const [skipped, complete] = [true, false].map((skipsIdleTime) => {
      const relay = new RelayFirmware({ skipsIdleTime });
      relay.ask("set 1 cut 30");
      relay.press(2);
      relay.chip.runFor(60);
      return { changes: relay.changes, output: relay.output, cycles: relay.chip.cycles };
    });
    expect(skipped).toEqual(complete);
    expect(skipped?.changes.map(({ cut }) => cut)).toEqual(["", "1", "12", "2"]);
  });
});

function expectBetween(value: number, min: number, max: number): void {
  expect(value).toBeGreaterThanOrEqual(min);
  expect(value).toBeLessThanOrEqual(max);
}
