/** Splits one direction of a connection into HTTP/1 messages (RFC 9112). Bytes are strings with one character for each. */

/** A request has no `status`, which is 0 then. A response has an empty `method` and `target`. */
export type HttpHead = {
  readonly method: string;
  readonly target: string;
  readonly status: number;
  /** By name in lower case. The values of a repeated header are joined by commas, and those of `set-cookie` by line breaks. */
  readonly headers: ReadonlyMap<string, string>;
};

/** What one call of `read` has found of a message. */
export type HttpPart = {
  readonly head: HttpHead;
  readonly isFirst: boolean;
  readonly isLast: boolean;
  /** The next bytes of its body, without the framing of chunks. */
  readonly content: string;
};

/** What comes next in the body of a message. `bytes` counts down. */
type Expected =
  | { readonly kind: "content" | "chunk"; bytes: number }
  | { readonly kind: "chunk size" | "chunk end" | "trailer" | "nothing" };

/** The longest head that is read. */
export const headBytesMax = 256 << 10;
const startLines = {
  requests: /^(?<method>[A-Z-]+) (?<target>\S+) HTTP\/1\.\d\r$/,
  responses: /^HTTP\/1\.\d (?<status>\d{3})(?: [^\r]*)?\r$/,
};

/** Reads requests or responses, until the bytes turn out to be something else. */
export class HttpReader {
  /** Whether it has given up a message only for the length of its head. Never reset. */
  isHeadTooLong = false;
  readonly #kind: keyof typeof startLines;
  readonly #methodOfRequest: () => string | undefined;
  #buffer = "";
  /** `null` between two messages. */
  #message: { readonly head: HttpHead; expected: Expected } | null = null;
  /** Set after an upgrade, and at the first bytes that are not HTTP. Never reset. */
  #isForeign = false;
  /** Set at the first complete head. Never reset. */
  #hasReadHead = false;

  /** @param methodOfRequest For responses: that of the request which is answered next. */
  constructor(kind: keyof typeof startLines, methodOfRequest: () => string | undefined = () => undefined) {
    this.#kind = kind;
    this.#methodOfRequest = methodOfRequest;
  }

  /** Whether the present message has no length, so that the end of the connection completes it. */
  get endsWithConnection(): boolean {
    const expected = this.#message?.expected;
    return expected?.kind === "content" && expected.bytes === Number.POSITIVE_INFINITY;
  }

  /** Takes the next bytes, and returns those that are not HTTP. */
  read(data: string, onPart: (part: HttpPart) => void): string {
    this.#buffer += data;
    while (!this.#isForeign && this.#buffer !== "") {
      const isFirst = this.#message === null;
      const message = this.#message ?? this.#readHead();
      if (message === null) break;
      const content = this.#readContent(message);
      const isLast = message.expected.kind === "nothing";
      this.#message = isLast ? null : message;
      this.#isForeign ||= message.head.status === 101;
      if (isFirst || isLast || content !== "") onPart({ head: message.head, isFirst, isLast, content });
      if (!isLast) break;
    }
    return this.#isForeign ? this.#take(this.#buffer.length) : "";
  }

  #readHead(): { readonly head: HttpHead; expected: Expected } | null {
    const buffer = this.#buffer;
    const lineEnd = buffer.indexOf("\n");
    const start = lineEnd === -1 ? null : startLines[this.#kind].exec(buffer.slice(0, lineEnd));
    const end = buffer.indexOf("\r\n\r\n");
    const isTooLong = (end === -1 ? buffer.length : end + 4) > headBytesMax;
    this.isHeadTooLong = isTooLong && start !== null;
    this.#isForeign = isTooLong || (lineEnd === -1 ? !this.#mayBecomeStartLine(buffer) : start === null);
    if (this.#isForeign || start === null || end === -1) return null;
    // V8's slices keep their whole string alive, so a recorded header would keep the body. These are copies.
    const headers = headersOf(structuredClone(buffer.slice(0, end)).split("\r\n").slice(1));
    const { method = "", target = "", status = 0 } = structuredClone({ ...start.groups });
    const head = headers && { method, target, status: Number(status), headers };
    const expected = head && this.#bodyOf(head);
    this.#isForeign = expected === null;
    if (head === null || expected === null) return null;
    this.#take(end + 4);
    this.#hasReadHead = true;
    return { head, expected };
  }

  /** Other protocols need no line end, so the first request must have its first line in one piece. A full window can cut a later one. */
  #mayBecomeStartLine(text: string): boolean {
    if (this.#kind === "responses") return "HTTP/1.".startsWith(text.slice(0, 7));
    return this.#hasReadHead && /^[A-Z-]+(?: |$)/.test(text);
  }

  /** `null` if the length of the body is malformed or ambiguous. */
  #bodyOf({ status, headers }: HttpHead): Expected | null {
    const isResponse = this.#kind === "responses";
    if (isResponse && (status < 200 || status === 204 || status === 304 || this.#methodOfRequest() === "HEAD"))
      return { kind: "nothing" };
    const [coding, length] = [headers.get("transfer-encoding"), headers.get("content-length")];
    if (length !== undefined) {
      return coding === undefined && /^\d{1,15}$/.test(length) ? { kind: "content", bytes: Number(length) } : null;
    }
    if (/(?:^|[ ,])chunked$/i.test(coding ?? "")) return { kind: "chunk size" };
    if (isResponse) return { kind: "content", bytes: Number.POSITIVE_INFINITY };
    return coding === undefined ? { kind: "nothing" } : null;
  }

  /** Reads as much of the body as has arrived. */
  #readContent(message: { expected: Expected }): string {
    let content = "";
    while (message.expected.kind !== "nothing") {
      const { expected } = message;
      if (expected.kind === "content" || expected.kind === "chunk") {
        const piece = this.#take(expected.bytes);
        content += piece;
        expected.bytes -= piece.length;
        if (expected.bytes > 0) break;
        message.expected = { kind: expected.kind === "chunk" ? "chunk end" : "nothing" };
        continue;
      }
      const lineEnd = this.#buffer.indexOf("\r\n");
      const next = lineEnd === -1 ? null : afterLine(expected.kind, this.#buffer.slice(0, lineEnd));
      this.#isForeign = lineEnd === -1 ? this.#buffer.length > headBytesMax : next === null;
      if (next === null) break;
      this.#take(lineEnd + 2);
      message.expected = next;
    }
    return content;
  }

  #take(length: number): string {
    const taken = this.#buffer.slice(0, length);
    this.#buffer = this.#buffer.slice(taken.length);
    return taken;
  }
}

/** The `headers` of a head with these lines; `null` if a line is no header. */
export function headersOf(lines: readonly string[]): ReadonlyMap<string, string> | null {
  const headers = new Map<string, string>();
  for (const line of lines) {
    const name = /^[\w!#$%&'*+.^`|~-]+(?=:)/.exec(line)?.[0].toLowerCase();
    if (name === undefined) return null;
    const [earlier, value] = [headers.get(name), line.slice(name.length + 1).trim()];
    if (earlier === undefined) headers.set(name, value);
    else if (name === "set-cookie") headers.set(name, `${earlier}\n${value}`);
    // Node's client keeps the first type too.
    else if (name !== "content-type") headers.set(name, `${earlier}, ${value}`);
  }
  return headers;
}

/** What follows a line of a chunked body; `null` if it is malformed. */
function afterLine(kind: Expected["kind"], line: string): Expected | null {
  if (kind === "trailer") return { kind: line === "" ? "nothing" : "trailer" };
  if (kind === "chunk end") return line === "" ? { kind: "chunk size" } : null;
  if (!/^[\da-f]+[ \t]*(?:;|$)/i.test(line)) return null;
  const bytes = Number.parseInt(line, 16);
  return bytes > 0 ? { kind: "chunk", bytes } : { kind: "trailer" };
}
