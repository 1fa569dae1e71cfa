import { PassThrough } from "node:stream";
import { text } from "node:stream/consumers";
import { expect, test } from "vitest";
import { splitOutput } from "./shared-output.ts";

test.each([
  ["whole lines", 'é\n\0adrift\0{"a":"€"}\n\0adrift\0{}\nend\n', '{"a":"€"}\n{}\n', "é\nend\n"],
  ["a message within a line of the log", "be\0adrift\0{}\ngin\n", "{}\n", "begin\n"],
  ["parts of the mark in the log", "\0\0adr\0adrift\0{}\n\0adrif", "{}\n", "\0\0adr\0adrif"],
])("given %s, then every split of the output gives the same messages and log", async (_, output, ...expected) => {
  const bytes = Buffer.from(output);
  const pairs = Array.from(bytes, (_, at) => [bytes.subarray(0, at), bytes.subarray(at)]);
  for (const pieces of [...pairs, Array.from(bytes, (byte) => Buffer.of(byte))]) {
    const source = new PassThrough();
    const messages: string[] = [];
    const log = splitOutput(source, (piece) => messages.push(piece));
    for (const piece of pieces) await new Promise((resolve) => source.write(piece, resolve));
    source.end();
    const logged = await text(log);
    expect([messages.join(""), logged]).toEqual(expected);
  }
});
