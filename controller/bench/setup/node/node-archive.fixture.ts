/** Archives of Node for tests. */

import { gzipSync } from "node:zlib";

const blockBytes = 512;

/** An archive with a folder such as `node-v26.1.0-linux-arm64`. Its `bin/node` is a script that prints the folder's version. */
export function nodeArchive(folder: string, script = `echo ${folder.split("-")[1]}`): Uint8Array {
  const program = Buffer.from(`#!/bin/sh\n${script}\n`);
  const header = Buffer.alloc(blockBytes);
  header.write(`${folder}/bin/node`);
  header.write("0000755\0", 100);
  header.write(`${program.length.toString(8).padStart(11, "0")}\0`, 124);
  header.write("        0", 148);
  const sum = header.reduce((total, byte) => total + byte, 0);
  header.write(`${sum.toString(8).padStart(6, "0")}\0 `, 148);
  // Two empty blocks end the archive.
  return gzipSync(Buffer.concat([header, program], (Math.ceil(program.length / blockBytes) + 3) * blockBytes));
}
