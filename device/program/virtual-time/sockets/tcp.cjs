"use strict";
/** A native TCP handle in the simulated network: it listens, or is one end of a connection. Methods return 0 or an error number. */

/** @import { Place, SocketEvent } from "../../protocol/sockets.ts" */
/** @import { Request, TcpHandle } from "../internals.ts" */
const { AsyncResource } = require("node:async_hooks");
const { requestRealNetwork } = require("../bench.cjs");
const { defined } = require("../defined.cjs");
const { callerFile, intercept, nativeBinding } = require("../intercept.cjs");
const { inStep, replaceHandles, uv } = require("./handles.cjs");
const { adaptHttpServer, servesHttp } = require("./http-server.cjs");
const { Ports, addressesOf, isServer, socketAddress, sourceFor } = require("./machine.cjs");
const { register, unregister } = require("./open-sockets.cjs");
const { callSocket } = require("./socket-calls.cjs");
const { StreamReader } = require("./stream-reader.cjs");
const { StreamWriter } = require("./stream-writer.cjs");

const { TCP, constants } = defined(nativeBinding("tcp_wrap"));
const ports = new Ports();

/** What libuv and Linux use unless the program gives a value. */
const keepAliveDefaults = { idleSeconds: 7_200, intervalSeconds: 1, probes: 10 };

/** @type {Record<string, BufferEncoding>} */
const encodings = { Ascii: "latin1", Latin1: "latin1", Utf8: "utf8", Ucs2: "utf16le" };

/** @type {(handle: TcpHandle) => TcpSocket} */
let socketOf;

class TcpSocket {
  #handle;
  #context = new AsyncResource("Socket");
  /** @type {number | null} Set once it listens, connects or is accepted. */
  #id = null;
  #isV6 = false;
  /** @type {(Place & { addresses?: string[], isChosen?: boolean }) | null} */
  #local = null;
  /** @type {Place | null} Set when it is connected. */
  #remote = null;
  /**
   * Node's request, until the connection is established or has failed.
   *
   * @type {{ request: Partial<Request>, remote: Place, context: AsyncResource } | null}
   */
  #connecting = null;
  /** @type {(() => void) | null} Set while it listens. */
  #freePort = null;
  #isClosed = false;
  /** Whether TLS will take the socket over once it is connected. */
  #awaitsTls = false;
  #reader;
  #writer;

  /** @param {TcpHandle} handle */
  constructor(handle) {
    this.#handle = handle;
    this.#reader = new StreamReader(handle, this.#context, () => defined(this.#id));
    this.#writer = new StreamWriter(this.#context, () => defined(this.#id));
  }

  /** Without this mark, Node's HTTP parser reads through JavaScript. TLS asserts it. */
  get isStreamBase() {
    return /^node:.*tls/.test(callerFile());
  }

  get keepsAlive() {
    const isActive = this.#freePort !== null || this.#connecting !== null || this.#reader.isReading;
    return (isActive || this.#writer.queuedBytes > 0) && this.#handle.hasRef();
  }

  get bytesRead() {
    return this.#reader.bytesRead;
  }

  get bytesWritten() {
    return this.#writer.bytesWritten;
  }

  get writeQueueSize() {
    return this.#writer.queuedBytes;
  }

  open() {
    requestRealNetwork("through a descriptor");
    return 0;
  }

  /** TLS works on the native socket, with its own randomness. A connection that fails never gets that far. */
  noteTls() {
    if (this.#remote === null) this.#awaitsTls = true;
    else requestRealNetwork("with TLS");
  }

  /** @type {(address: string, port: number, flags?: number) => number} */
  bind(address, port, flags = 0) {
    const addresses = addressesOf(address, (flags & constants.UV_TCP_IPV6ONLY) !== 0);
    if (addresses.length === 0) return uv.UV_EADDRNOTAVAIL;
    if (!ports.isFree({ addresses, port })) return uv.UV_EADDRINUSE;
    this.#isV6 = address.includes(":");
    this.#local = { address, addresses, port: port || ports.nextFree(), isChosen: port > 0 };
    return 0;
  }

  /** @type {(address: string, port: number, flags?: number) => number} */
  bind6(address, port, flags) {
    return this.bind(address, port, flags);
  }

  listen() {
    const { addresses: bound, port, isChosen } = defined(this.#local);
    // No other node could find this port, so it is meant for programs on the real machine.
    if (!isServer && !isChosen) requestRealNetwork("of this machine");
    if (this.#freePort !== null) return 0;
    const addresses = defined(bound);
    this.#freePort = ports.take({ addresses, port });
    if (this.#freePort === null) return uv.UV_EADDRINUSE;
    this.#id = register(this);
    const kind = { isEphemeral: !isChosen, servesHttp: servesHttp(this.#handle) };
    callSocket({ call: "listen", id: this.#id, protocol: "tcp", addresses, port, ...kind });
    return 0;
  }

  /** @type {(request: Request, address: string, port: number) => number} */
  connect(request, address, port) {
    const remote = ports.route(address, port);
    if (remote === null) return uv.UV_ENETUNREACH;
    this.#isV6 = address.includes(":");
    this.#local = { address: sourceFor(remote.address), port: this.#local?.port ?? ports.nextFree() };
    this.#connecting = { request, remote, context: new AsyncResource("Connect") };
    this.#id = register(this);
    callSocket({ call: "connect", id: this.#id, local: this.#local, remote });
    return 0;
  }

  /** @type {(request: Request, address: string, port: number) => number} */
  connect6(request, address, port) {
    return this.connect(request, address, port);
  }

  /** @param {object} result */
  getsockname(result) {
    if (this.#local === null) return uv.UV_EBADF;
    Object.assign(result, socketAddress(this.#local, this.#isV6));
    return 0;
  }

  /** @param {object} result */
  getpeername(result) {
    if (this.#remote === null) return uv.UV_ENOTCONN;
    Object.assign(result, socketAddress(this.#remote, this.#isV6));
    return 0;
  }

  setNoDelay() {
    return 0;
  }

  setTypeOfService() {
    return 0;
  }

  getTypeOfService() {
    return 0;
  }

  /** @type {(isEnabled: boolean, idleSeconds?: number, intervalSeconds?: number, probes?: number) => number} */
  setKeepAlive(isEnabled, idleSeconds, intervalSeconds, probes) {
    const keepAlive = {
      idleSeconds: idleSeconds || keepAliveDefaults.idleSeconds,
      intervalSeconds: intervalSeconds || keepAliveDefaults.intervalSeconds,
      probes: probes || keepAliveDefaults.probes,
    };
    // Node calls this again once it is connected.
    if (this.#remote !== null)
      callSocket({ call: "keepAlive", id: defined(this.#id), keepAlive: isEnabled ? keepAlive : null });
    return 0;
  }

  readStart() {
    if (this.#remote === null) return uv.UV_ENOTCONN;
    this.#reader.start();
    return 0;
  }

  readStop() {
    this.#reader.stop();
    return 0;
  }

  hasPendingRead() {
    return this.#reader.hasUnread;
  }

  /** @param {Uint8Array} buffer */
  useUserBuffer(buffer) {
    this.#reader.userBuffer = buffer;
  }

  /** @type {(request: Request | null, bytes: Uint8Array) => number | object} */
  writeBuffer(request, bytes) {
    return this.#remote === null ? uv.UV_EBADF : this.#writer.write(request, bytes);
  }

  /**
   * @param {Request | null} request
   * @param {(Buffer | string)[]} chunks Unless `areBuffers`, each chunk is followed by its encoding.
   * @param {boolean} areBuffers
   */
  writev(request, chunks, areBuffers) {
    /** @type {(chunk: Buffer | string, at: number) => Buffer} */
    const bufferOf = (chunk, at) =>
      typeof chunk === "string" ? Buffer.from(chunk, /** @type {BufferEncoding} */ (chunks[at + 1])) : chunk;
    const buffers = areBuffers
      ? /** @type {Buffer[]} */ (chunks)
      : chunks.flatMap((chunk, at) => (at % 2 === 0 ? [bufferOf(chunk, at)] : []));
    return this.writeBuffer(request, Buffer.concat(buffers));
  }

  /** @param {Request} request */
  shutdown(request) {
    if (this.#remote === null) return uv.UV_ENOTCONN;
    this.#writer.end(() => request.oncomplete(0));
    return 0;
  }

  /** @param {() => void} onClosed */
  reset(onClosed) {
    if (this.#writer.hasEnded) {
      this.#handle.close(onClosed);
      return uv.UV_EINVAL;
    }
    this.#release(true);
    this.#handle.close(onClosed);
    return 0;
  }

  close() {
    // As in Linux, closing a socket with unread data resets its connection.
    this.#release(this.#reader.hasUnread);
    return () => this.#writer.complete(uv.UV_ECANCELED);
  }

  /** @param {SocketEvent} event */
  receive(event) {
    const { kind } = event;
    if (kind === "accepted") this.#accept(event);
    else if (this.#connecting !== null) this.#finishConnect(kind === "error" ? uv[`UV_${event.code}`] : 0);
    else if (kind === "data") this.#reader.add(Buffer.from(event.base64, "base64"));
    else if (kind === "window") this.#writer.extendWindow(event.bytes);
    else if (kind === "end") this.#reader.end(uv.UV_EOF);
    else if (kind === "error") this.#break(uv[`UV_${event.code}`]);
  }

  /** @param {boolean} isReset */
  #release(isReset) {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#reader.stop();
    this.#writer.stop();
    this.#freePort?.();
    if (this.#id === null) return;
    unregister(this.#id);
    callSocket({ call: isReset ? "reset" : "close", id: this.#id });
  }

  /**
   * The new socket exists at once, since further events for it may follow in the same turn.
   *
   * @type {(event: SocketEvent & { kind: "accepted" }) => void}
   */
  #accept({ acceptedId, local, remote }) {
    const handle = new TCP(constants.SOCKET);
    const socket = socketOf(handle);
    socket.#id = register(socket, acceptedId);
    socket.#isV6 = this.#isV6;
    socket.#local = local;
    socket.#remote = remote;
    inStep(this.#context, () => {
      if (this.#isClosed) return void handle.reset();
      callSocket({ call: "accept", id: acceptedId });
      this.#handle.onconnection(0, handle);
      adaptHttpServer(handle);
    });
  }

  /** @param {number} status */
  #finishConnect(status) {
    const { request, remote, context } = defined(this.#connecting);
    this.#connecting = null;
    if (status === 0) this.#remote = remote;
    if (this.#awaitsTls) this.noteTls();
    inStep(context, () => {
      if (!this.#isClosed) request.oncomplete?.(status, this.#handle, request, status === 0, status === 0);
    });
  }

  /** @type {(status: number) => void} As in Linux, a reset after the peer's FIN shows only when the program writes. */
  #break(status) {
    const writeStatus = this.#reader.hasEnded && status === uv.UV_ECONNRESET ? uv.UV_EPIPE : status;
    this.#reader.end(status);
    this.#writer.break(writeStatus);
  }
}

for (const [name, encoding] of Object.entries(encodings)) {
  /** @type {(this: TcpSocket, request: Request | null, text: string) => number | object} */
  const write = function (request, text) {
    return this.writeBuffer(request, Buffer.from(text, encoding));
  };
  Reflect.set(TcpSocket.prototype, `write${name}String`, write);
}

/** Replaces the methods of Node's TCP handles. */
function replaceTcp() {
  /** @type {(keyof TcpSocket)[]} */
  const getters = ["isStreamBase", "bytesRead", "bytesWritten", "writeQueueSize"];
  const others = ["constructor", "close", ...getters];
  const methods = Object.getOwnPropertyNames(TcpSocket.prototype).filter((name) => !others.includes(name));
  socketOf = replaceHandles(TCP, { create: (handle) => new TcpSocket(handle), methods, getters });
  intercept(defined(nativeBinding("tls_wrap")), "wrap", (wrap, args) => {
    const [handle] = args;
    if (handle instanceof TCP) socketOf(handle).noteTls();
    else requestRealNetwork("with TLS");
    return wrap(...args);
  });
}

module.exports = { replaceTcp };
