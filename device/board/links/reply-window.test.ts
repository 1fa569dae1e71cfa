import { expect, test } from "vitest";
import { ReplyWindow } from "./reply-window.ts";

test.each([100, 60_000, 900_000])(
  "given replies of %d bytes that the broker has not read, then only their client waits, until it has",
  (bytes) => {
    const [eve, alice] = [1, 2];
    const confirmations: (() => void)[] = [];
    const window = new ReplyWindow({ confirm: (done) => confirmations.push(done) });
    for (let sent = 0; sent < 128 * 1_024; sent += bytes) {
      expect(window.hasRoom(eve)).toBe(true);
      window.add(eve, bytes);
    }
    expect([window.hasRoom(eve), window.hasRoom(alice)]).toEqual([false, true]);
    for (const done of confirmations) done();
    expect(window.hasRoom(eve)).toBe(true);
  },
);
