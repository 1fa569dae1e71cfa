import { expect, test } from "vitest";
import { Connections } from "./connections.ts";
import { writeResponse } from "./response.ts";

test("given a connection that was closed in this turn, when a late answer to its ping follows, then that is not sent", () => {
  const connections = new Connections(1_000, () => undefined, {});
  connections.add(1, { address: "10.0.0.1", port: 1 }, 0);
  const connection = connections.get(1);
  connections.close(connection, "missedChanges");
  writeResponse(connections.outputOf(connection), { xid: -2, zxid: 7 });
  expect(connections.drain(0, () => true)).toEqual({ send: [], close: [1] });
});
