import { expect, test } from "vitest";
import { InboxAddresses, reachableAddress } from "./inbox-addresses.ts";

/** The addresses after the board three has published 192.168.1.13 on the broker of one. */
function withThreeOnline() {
  const addresses = new InboxAddresses(new Map(["one", "two", "three"].map((name) => [name, `inbox-${name}`])));
  addresses.note({ from: "three", online: true, address: "192.168.1.13" }, "inbox-one");
  return addresses;
}

test("a board's address stands for its own inbox only", () => {
  const addresses = withThreeOnline();
  expect(["inbox-one", "inbox-three"].map((broker) => addresses.of(broker))).toEqual([null, "192.168.1.13"]);
});

test("given a new address on another broker, then the late will of the old connection leaves it alone", () => {
  const addresses = withThreeOnline();
  addresses.note({ from: "three", online: true, address: "192.168.1.23" }, "inbox-two");
  expect(addresses.of("inbox-three")).toBe("192.168.1.23");
  addresses.note({ from: "three", online: false }, "inbox-one");
  expect(addresses.of("inbox-three")).toBe("192.168.1.23");
});

test.each([
  ["a will", (addresses) => addresses.note({ from: "three", online: false }, "inbox-one")],
  ["a shutdown", (addresses) => addresses.note({ from: "three", online: false, address: "192.168.1.13" }, "inbox-one")],
  ["the loss of the broker that delivered it", (addresses) => addresses.forget("inbox-one")],
])("after %s, an address is no longer tried", (_, end) => {
  const addresses = withThreeOnline();
  end(addresses);
  expect(addresses.of("inbox-three")).toBeNull();
});

test("a board publishes only an address that others can use", () => {
  const own = ["169.254.3.4", "127.0.0.11", "fe80::1%eth0", null];
  expect(own.map(reachableAddress)).toEqual(["169.254.3.4", null, null, null]);
});
