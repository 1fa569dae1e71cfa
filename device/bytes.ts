/** Helpers for arrays of bytes. */

/** Copies the pieces into one new array. */
export function joinBytes(pieces: readonly Uint8Array[]): Uint8Array {
  const bytes = new Uint8Array(pieces.reduce((sum, { length }) => sum + length, 0));
  let offset = 0;
  for (const piece of pieces) {
    bytes.set(piece, offset);
    offset += piece.length;
  }
  return bytes;
}

/** A view that reads and writes numbers in these bytes. */
export function viewOf(bytes: Uint8Array): DataView {
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
}

/** Reads a big-endian 64-bit integer. Values beyond 2^53 lose their lowest bits. */
export function int64At(view: DataView, at: number): number {
  return view.getInt32(at) * two32 + view.getUint32(at + 4);
}

/** Writes a big-endian 64-bit integer. 2^63, to which `int64At` rounds the highest values, becomes the highest. */
export function setInt64(view: DataView, at: number, value: number): void {
  const high = Math.floor(value / two32);
  view.setInt32(at, Math.min(high, 0x7fff_ffff));
  view.setUint32(at + 4, high > 0x7fff_ffff ? 0xffff_ffff : value >>> 0);
}

const two32 = 4_294_967_296;
