/** Splits one direction of a connection into HTTP/1 messages (RFC 9112). Bytes are strings with one character for each. */

/** A request has no `status`, which is 0 then. A response has an empty `method` and `target`. */
export type HttpHead = {
  readonly method: string;
  readonly target: string;
  readonly status: number;
  /** By name in lower case. */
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
  | { readonly kind: "chunk size" | "trailer" | "nothing" };

const headBytesMax = 256 << 10;
const startLines = {
  requests: /^(?<method>[A-Z-]+) (?<target>\S+) HTTP\/1\.\d\r$/,
  responses: /^HTTP\/1\.\d (?<status>\d{3})(?: [^\r]*)?\r$/,
};

/** Reads requests or responses, until the bytes turn out to be something else. */
export class HttpReader {
  readonly #kind: keyof typeof startLines;
  readonly #methodOfRequest: () => string | undefined;
  #buffer = "";
  /** `null` between two messages. */
  #message: { readonly head: HttpHead; expected: Expected } | null = null;
  /** Set after an upgrade, and at the first bytes that are not HTTP. Never reset. */
  #isForeign = false;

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
    // Other protocols need no line end, and no client of HTTP writes its first line in parts.
    const mayGoOn = lineEnd === -1 && this.#kind === "responses" && "HTTP/1.".startsWith(buffer.slice(0, 7));
    const end = buffer.indexOf("\r\n\r\n");
    this.#isForeign = (start === null && !mayGoOn) || (end === -1 && buffer.length > headBytesMax);
    if (start === null || end === -1) return null;
    const lines = this.#take(end + 4).split("\r\n");
    const headers = new Map(
      lines.slice(1, -2).map((line) => {
        const colon = line.indexOf(":");
        return [line.slice(0, colon).toLowerCase(), line.slice(colon + 1).trim()];
      }),
    );
    const { method = "", target = "", status = 0 } = start.groups ?? {};
    const head = { method, target, status: Number(status), headers };
    return { head, expected: this.#bodyOf(head) };
  }

  #bodyOf({ status, headers }: HttpHead): Expected {
    const isResponse = this.#kind === "responses";
    if (isResponse && (status < 200 || status === 204 || status === 304 || this.#methodOfRequest() === "HEAD"))
      return { kind: "nothing" };
    if (/chunked$/i.test(headers.get("transfer-encoding") ?? "")) return { kind: "chunk size" };
    const bytes = Number(headers.get("content-length") ?? (isResponse ? Number.POSITIVE_INFINITY : 0));
    return bytes > 0 ? { kind: "content", bytes } : { kind: "nothing" };
  }

  /** Reads as much of the body as has arrived. */
  #readContent(message: { expected: Expected }): string {
    let content = "";
    while (message.expected.kind !== "nothing" && !this.#isForeign) {
      const { expected } = message;
      if (expected.kind === "content" || expected.kind === "chunk") {
        const piece = this.#take(expected.bytes);
        content += piece;
        expected.bytes -= piece.length;
        if (expected.bytes > 0) break;
        message.expected = { kind: expected.kind === "chunk" ? "chunk size" : "nothing" };
        continue;
      }
      const lineEnd = this.#buffer.indexOf("\r\n");
      if (lineEnd === -1) break;
      const line = this.#take(lineEnd + 2).slice(0, -2);
      if (expected.kind === "trailer") message.expected = line === "" ? { kind: "nothing" } : expected;
      // An empty line ends the chunk before.
      else if (line !== "") message.expected = this.#chunkOf(line);
    }
    return content;
  }

  #chunkOf(sizeLine: string): Expected {
    const bytes = Number.parseInt(sizeLine, 16);
    this.#isForeign = !(bytes >= 0);
    return bytes > 0 ? { kind: "chunk", bytes } : { kind: "trailer" };
  }

  #take(length: number): string {
    const taken = this.#buffer.slice(0, length);
    this.#buffer = this.#buffer.slice(taken.length);
    return taken;
  }
}
