import { expect, test } from "vitest";
import { GatewayWatch } from "./gateway-watch.ts";

test("when the gateways send much data, then the subscription pauses until the end of the second", () => {
  const changes: boolean[] = [];
  const watch = new GatewayWatch((isSubscribed) => changes.push(isSubscribed));
  watch.addListener(() => undefined);
  watch.tick(0);
  for (let each = 0; each < 4; each += 1) watch.receive("x".repeat(256_000), { from: "a", to: "b" });
  watch.tick(999);
  expect(changes).toEqual([true, false]);
  watch.tick(1_000);
  watch.tick(2_000);
  expect(changes).toEqual([true, false, true]);
});
