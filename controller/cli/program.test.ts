import { expect, test } from "vitest";
import { connect } from "../../device/mqtt/client.ts";
import { freePort } from "../../device/mqtt/free-port.fixture.ts";
import { explain } from "./program.ts";

test("given a broker that does not answer in time, then a command fails with advice, not with an internal error", async () => {
  const brokers = [`mqtt://127.0.0.1:${await freePort()}`];
  const error = await connect({ cluster: "rack", brokers, connectWithinMs: 1 }).catch((thrown) => thrown);
  const written: string[] = [];
  expect(explain(error, { err: { write: (text) => written.push(text) } })).toBe(1);
  expect(written).toEqual([expect.stringMatching(/^No broker of rack could be reached.*Check that the brokers/)]);
});
