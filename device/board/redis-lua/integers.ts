/** Whole numbers of any width as bytes, the most significant one first. Both directions behave like C's 64-bit types. */

/** Fills zeros with the low bytes of a number. */
export function writeInteger(bytes: Uint8Array, value: number): void {
  let rest = BigInt.asUintN(64, Number.isFinite(value) ? BigInt(Math.trunc(value)) : 0n);
  for (let at = bytes.length - 1; at >= 0; at -= 1, rest >>= 8n) bytes[at] = Number(rest & 255n);
}

/** The nearest number. */
export function readInteger(bytes: Uint8Array, isSigned: boolean): number {
  const value = bytes.subarray(-8).reduce((sum, byte) => (sum << 8n) | BigInt(byte), 0n);
  return Number(isSigned ? BigInt.asIntN(8 * Math.min(bytes.length, 8), value) : value);
}
