/** The parts of Node that the preload uses and `@types/node` lacks. No compiler checks these shapes: the system tests do. */

import type { OutgoingMessage } from "node:http";

/** A function whose arguments and result are only passed on. */
export type Method = (...args: unknown[]) => unknown;

/** The signature of a method: the last one if it has several, and `Method` if it is not declared. */
export type MethodOf<Owner, Name> = Name extends keyof Owner
  ? Owner[Name] extends (...args: infer Args) => infer Result
    ? (...args: Args) => Result
    : Method
  : Method;

/** A native class. */
export type Class<Instance> = { readonly prototype: Instance; new (...args: unknown[]): Instance };

/** Node's object for a pending native call. */
export type Request = { oncomplete: Method };

/** The global object, which lacks WebAssembly with `--jitless`. */
export type WasmGlobal = { WebAssembly?: { compile(bytes: unknown): unknown; Module: new (bytes: unknown) => object } };

/** `node:module`. */
export type ModuleLoader = {
  enableCompileCache(folder: string): unknown;
  flushCompileCache(): void;
  /** Finds the file for a call of `require`. */
  _resolveFilename(
    name: string,
    parent: { filename?: string | null; paths?: string[] } | null | undefined,
    isMain?: boolean,
    options?: { paths?: unknown; conditions?: unknown },
  ): string;
};

/** The results of `process.binding`. */
export type Bindings = {
  fs: FsBinding;
  spawn_sync: { spawn(options: { args: string[] }): { status: number | null } };
  zlib: Record<string, { prototype?: Partial<Codec> }>;
  uv: Record<`UV_${ErrorCode}`, number>;
  tcp_wrap: { TCP: Class<TcpHandle>; constants: Record<"SOCKET" | "UV_TCP_IPV6ONLY", number> };
  udp_wrap: { UDP: Class<UdpHandle>; constants: Record<"UV_UDP_IPV6ONLY", number> };
  stream_wrap: Record<"kReadBytesOrError" | "kArrayBufferOffset" | "kBytesWritten" | "kLastWriteWasAsync", number> & {
    streamBaseState: Int32Array;
    /** Missing in early versions of Node 26. */
    kLastWriteErr?: number;
  };
  cares_wrap: {
    getaddrinfo(request: Request, name: string, family: number): number;
    getnameinfo(request: Request, address: string, port: number): number;
    ChannelWrap: Class<object>;
  };
  pipe_wrap: { Pipe: Class<object> };
  tls_wrap: { wrap: Method };
};

/** What Node passes on to start a child process. */
export type SpawnOptions = { file: string; args?: string[]; cwd?: string | undefined };

type ErrorCode =
  | `E${"ADDRINUSE" | "ADDRNOTAVAIL" | "CONNREFUSED" | "CONNRESET" | "NOTCONN" | "TIMEDOUT"}`
  | `E${"AI_AGAIN" | "AI_NODATA" | "BADF" | "CANCELED" | "INVAL" | "MSGSIZE" | "NETUNREACH" | "NOENT" | "OF" | "PIPE"}`;

/** An asynchronous call ends with an `FSReqCallback` or with `kUsePromises`. */
export type FsBinding = FileFunctions & {
  readonly FSReqCallback: Class<Request>;
  readonly FileHandle: Class<{ close(): Promise<void> }>;
  readonly kUsePromises: symbol;
  close(descriptor: number): void;
  stat: Stat<NativePath>;
  lstat: Stat<NativePath>;
  fstat: Stat<number>;
  [job: `${string}Job`]: Class<Job>;
};

type Stat<File> = (file: File, isBigint: boolean, request: undefined, mayThrow: boolean) => StatValues | undefined;

/** The fields of `stat`. Most calls share one array. */
export type StatValues = Float64Array | BigInt64Array;

/** The native functions that change files, with their results on success. Early versions of Node 26 lack some. */
export type FileFunctions = {
  open(path: NativePath, flags: number, mode: number): number;
  openFileHandle(path: NativePath, flags: number): { fd: number };
  readFileUtf8(file: NativePath | number, flags: number): string;
  writeBuffer(descriptor: number, bytes: Uint8Array, offset: number, length: number, position: Position): number;
  writeBuffers(descriptor: number, chunks: Uint8Array[], position: Position): number;
  writeString(descriptor: number, text: string, position: Position): number;
  writeFileUtf8(file: NativePath | number, text: string, flags: number, mode: number): void;
  ftruncate(descriptor: number, length: number): void;
  mkdtemp(prefix: NativePath): NativePath;
  mkstemp(prefix: NativePath): [path: NativePath, descriptor: number];
} & Record<"fsync" | "fdatasync", (descriptor: number, request?: Request | symbol) => unknown> &
  Record<"unlink" | "rmdir" | "rmSync" | "mkdir", (path: NativePath) => unknown> &
  Record<
    "rename" | "link" | "symlink" | "copyFile" | "cpSyncOverrideFile" | "cpSyncCopyDir",
    (from: NativePath, to: NativePath) => void
  >;

/** A path, after Node has validated it. */
export type NativePath = string | Uint8Array;

/** Without one, or with -1, a write is at the descriptor's own. */
export type Position = number | bigint | null | undefined;

/** Several system calls in one request. */
export type Job = { run: Method; ondone: Method };

/** The native half of a stream of zlib. */
export type Codec = { write: Method; close(): void };

/** What TCP and UDP handles share. */
export type Handle = {
  close(onClosed?: () => void): void;
  getAsyncId(): number;
  getsockname(result: object): number;
  hasRef(): boolean;
};

/** Node sets the callbacks. `onread` returns the next buffer if the socket has the option `onread`. */
export type TcpHandle = Handle & {
  reset(): number;
  onconnection(status: number, accepted: TcpHandle): void;
  onread(bytes: ArrayBuffer | undefined): Uint8Array | undefined;
};

/** Node sets the callback. */
export type UdpHandle = Handle & {
  onmessage(lengthOrStatus: number, handle: UdpHandle, bytes?: Buffer, sender?: object): void;
};

/** Node's fields under private symbols, by the symbol's description. */
export type HiddenFields = {
  /** Of a TCP handle: its server, or its socket, which has a parser if it belongs to an HTTP server. */
  owner_symbol: NodeJS.EventEmitter & { parser?: HttpParser | null; server: object };
  "http.server.connections": HttpConnections;
};

/** Its callbacks have numbers. */
export type HttpParser = {
  readonly constructor: { readonly kOnMessageBegin: number };
  readonly incoming: { readonly complete: boolean } | null;
  [callback: number]: () => void;
};

/** The parsers of a server's connections. */
export type HttpConnections = {
  active(): HttpParser[];
  expired(headersMs: number, requestMs: number): HttpParser[];
};

/** `_header` is set by `_storeHeader`. */
export type HttpMessage = OutgoingMessage & { _header: string; _storeHeader: Method };

/** A `net.Socket`, with its timer under a symbol. */
export type TimedSocket = {
  _onTimeout(): void;
  [slot: symbol]: (NodeJS.Timeout & { _onTimeout?: unknown; _idleTimeout?: number }) | null;
};

/** A native connection. Of each pair of flags, `node:sqlite` has the first, and better-sqlite3 the second. */
export type SqliteConnection = Partial<Record<"isTransaction" | "inTransaction" | "isOpen", boolean>> & {
  readonly open?: boolean | Method;
  readonly function: Method;
  prepare(sql: string, ...rest: unknown[]): SqliteStatement;
};

/** The exports of `node:sqlite`. */
export type NodeSqlite = { DatabaseSync: Class<SqliteConnection>; StatementSync: Class<SqliteStatement> };

/** The exports of better-sqlite3's add-on. */
export type BetterSqlite = { Database: Class<SqliteConnection>; Statement: Class<SqliteStatement> };

/** The exports of sqlite3's add-on. */
export type Sqlite3 = Record<"Database" | "Statement" | "Backup", Class<object>>;

/** A function of the application. */
export type SqlFunction = { readonly name: string; readonly deterministic: boolean; readonly compute: Method };

/** Either library. */
export type SqliteLibrary = Readonly<BetterSqlite> & {
  /** Lets the program find another class in the place of `Database`. */
  replaceDatabase(replacement: Class<SqliteConnection>): void;
  /** Takes the arguments of the constructor. */
  opensReadOnly(args: unknown[]): boolean;
  /** The function takes any number of arguments, with integers as bigints. */
  define(connection: SqliteConnection, sqlFunction: SqlFunction): void;
  /** Opens a connection without such functions. Its statements return integers as bigints, which sets them apart from reals. */
  openPlain(): (sql: string) => SqliteStatement;
};

/** `node:sqlite` has the first switch for bigints, and better-sqlite3 the second. */
export type SqliteStatement = Record<"setReadBigInts" | "safeIntegers", (isEnabled: boolean) => void> & {
  get(...args: unknown[]): { result: unknown };
};

/** Deno's global object. */
export type DenoGlobal = { Deno: { permissions: { querySync(request: { name: string }): { state: string } } } };
