/** The line format of the relay firmware: `text*CRC`. See `hardware/firmware/README.md`. */

/** Encodes printable ASCII as a line, including the line feed. */
export function encodeLine(text: string): string {
  return `${text}*${checksumOf(text)}\n`;
}

/** Decodes a line without its line feed; `null` if it is damaged. */
export function decodeLine(line: string): string | null {
  const star = line.length - 5;
  if (star < 1 || line[star] !== "*") return null;
  const text = line.slice(0, star);
  return line.slice(star + 1) === checksumOf(text) ? text : null;
}

/** The texts of the complete lines, without damaged ones. */
export function textsIn(received: string): readonly string[] {
  const lines = received.split("\n").slice(0, -1);
  return lines.flatMap((line) => decodeLine(line.replace(/\r$/, "")) ?? []);
}

/** CRC-16/IBM-3740 (polynomial 0x1021, initial value 0xFFFF). */
function checksumOf(text: string): string {
  let crc = 0xffff;
  for (let index = 0; index < text.length; index++) {
    crc ^= (text.charCodeAt(index) & 0xff) << 8;
    for (let bit = 0; bit < 8; bit++) crc = ((crc << 1) ^ (crc & 0x8000 ? 0x1021 : 0)) & 0xffff;
  }
  return crc.toString(16).toUpperCase().padStart(4, "0");
}
