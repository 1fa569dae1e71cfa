import * as fc from "fast-check";
import { expect, test } from "vitest";
import { decodeGateway, encodeGatewayHead, type GatewayEnvelope } from "./gateway-codec.ts";

const route = { from: "pi-1", to: "pi-2" };
const envelopeWith = (body: Uint8Array, text = ""): GatewayEnvelope => {
  return { ...route, boot: 3, connection: 1, seq: 7, protocol: "echo", header: { text }, body };
};
const encode = (envelope: GatewayEnvelope): Uint8Array =>
  Uint8Array.from(Buffer.concat([Buffer.from(encodeGatewayHead(envelope), "latin1"), envelope.body]));

test("any header and any bytes arrive unchanged", async () => {
  await fc.assert(
    fc.property(fc.uint8Array(), fc.string({ unit: "binary" }), (body, text) => {
      const envelope = envelopeWith(body, text);
      expect(decodeGateway(encode(envelope), route)).toEqual({ ok: true, value: envelope });
    }),
  );
});

test("a payload with a changed or missing byte is dropped", () => {
  const payload = encode(envelopeWith(Uint8Array.of(0, 10, 255)));
  for (const at of payload.keys()) {
    const changed = payload.map((byte, index) => (index === at ? byte ^ 1 : byte));
    expect([decodeGateway(changed, route).ok, decodeGateway(payload.subarray(0, at), route).ok]).toEqual([
      false,
      false,
    ]);
  }
});

test("a payload on the topic of another sender or receiver is dropped", () => {
  const payload = encode(envelopeWith(new Uint8Array(0)));
  for (const other of [{ from: "pi-3" }, { to: "pi-3" }]) {
    expect(decodeGateway(payload, { ...route, ...other })).toMatchObject({ ok: false, reason: "foreign" });
  }
});
