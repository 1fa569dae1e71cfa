/** Inline commands: lines that people type into `telnet` or `nc`. */

const escapes: Readonly<Record<string, string>> = { n: "\n", r: "\r", t: "\t", b: "\b", a: "\x07" };

/** Splits a line into words as Redis does. Returns `null` if a quote is not closed, or its word continues after it. */
export function splitInline(line: string): string[] | null {
  const words: string[] = [];
  const word = /[ \t-\r]*([^ \t\r\n"']*)(?:"((?:\\.|[^"\\])*)"|'((?:\\'|\\(?!')|[^'\\])*)')?/sy;
  for (;;) {
    const [, bare = "", double, single] = word.exec(line) ?? [];
    const following = line.charAt(word.lastIndex);
    if (!/^[ \t-\r]?$/.test(following)) return null;
    const quoted = double?.replace(/\\(x[0-9a-fA-F]{2}|.)/gs, unescaped) ?? single?.replaceAll("\\'", "'");
    if (bare === "" && quoted === undefined) return words;
    // A joined string is a copy. A part of the line would keep the whole line in memory as long as the key exists.
    words.push([...bare, ...(quoted ?? "")].join(""));
  }
}

function unescaped(_: string, code: string): string {
  return code.length === 3 ? String.fromCharCode(Number.parseInt(code.slice(1), 16)) : (escapes[code] ?? code);
}
