"use strict";
/** A native UDP handle in the simulated network. Methods return 0 or an error number. */

/** @import { Place, SocketEvent } from "../../protocol/sockets.ts" */
/** @import { UdpHandle } from "../internals.ts" */
/** @import { Binding } from "./machine.cjs" */
const { AsyncResource } = require("node:async_hooks");
const { constants: system } = require("node:os");
const { requestRealNetwork } = require("../bench.cjs");
const { defined } = require("../defined.cjs");
const { nativeBinding } = require("../intercept.cjs");
const { inStep, replaceHandles, uv } = require("./handles.cjs");
const { Ports, addressesOf, socketAddress, sourceFor } = require("./machine.cjs");
const { register, unregister } = require("./open-sockets.cjs");
const { callSocket } = require("./socket-calls.cjs");

const { UDP, constants } = defined(nativeBinding("udp_wrap"));
const ports = new Ports();

const payloadBytesMax = { v4: 65_507, v6: 65_527 };
/** Linux's default. It doubles a size that a program sets. */
const bufferBytesDefault = 212_992;

const multicastMethods = ["addMembership", "addSourceSpecificMembership"];
const optionMethods = [
  "dropMembership",
  "dropSourceSpecificMembership",
  "setBroadcast",
  "setMulticastInterface",
  "setMulticastLoopback",
  "setMulticastTTL",
];

class UdpSocket {
  #handle;
  #context = new AsyncResource("Socket");
  /** @type {number | null} This and the next three are set when it is bound. */
  #id = null;
  /** @type {Place | null} */
  #local = null;
  #isV6 = false;
  /** @type {Binding | null} With the port 0 if the program has chosen none. */
  #binding = null;
  /** @type {(() => void) | null} Set while it has a port. */
  #freePort = null;
  /** @type {Place | null} Set while it is connected. */
  #remote = null;
  #isReceiving = false;
  /** The refusal of an earlier datagram. The next read or send reports it, and resets it to 0. */
  #status = 0;
  #bufferBytes = { receive: bufferBytesDefault, send: bufferBytesDefault };

  /** @param {UdpHandle} handle */
  constructor(handle) {
    this.#handle = handle;
  }

  get keepsAlive() {
    return this.#isReceiving && this.#handle.hasRef();
  }

  open() {
    requestRealNetwork("through a descriptor");
    return 0;
  }

  /** @type {(address: string, givenPort: number, flags?: number) => number} */
  bind(address, givenPort, flags = 0) {
    const addresses = addressesOf(address, (flags & constants.UV_UDP_IPV6ONLY) !== 0);
    if (addresses.length === 0) return uv.UV_EADDRNOTAVAIL;
    // Node does not validate this port. Its native code makes 16 bits of any value, such as a text from the environment.
    const port = givenPort & 0xffff;
    const binding = { addresses, port, isShared: (flags & system.UV_UDP_REUSEADDR) !== 0 };
    if (!ports.isFree(binding)) return uv.UV_EADDRINUSE;
    this.#binding = binding;
    this.#local = { address, port };
    this.#isV6 = address.includes(":");
    this.#id = register(this);
    this.#holdPort();
    return 0;
  }

  /** @type {(address: string, port: number) => number} */
  connect(address, port) {
    this.#holdPort();
    const remote = ports.route(address, port);
    if (remote === null) return uv.UV_ENETUNREACH;
    this.#associate(remote);
    return 0;
  }

  /** As in Linux, the socket loses a port that the program has not chosen. */
  disconnect() {
    this.#associate(null);
    if (this.#binding?.port !== 0) return 0;
    this.#releasePort();
    this.#local = { ...defined(this.#local), port: 0 };
    return 0;
  }

  /** @param {object} result */
  getsockname(result) {
    if (this.#local === null) return uv.UV_EBADF;
    const address = this.#remote === null ? this.#local.address : sourceFor(this.#remote.address);
    Object.assign(result, socketAddress({ ...this.#local, address }, this.#isV6));
    return 0;
  }

  /** @param {object} result */
  getpeername(result) {
    if (this.#remote === null) return uv.UV_ENOTCONN;
    Object.assign(result, socketAddress(this.#remote, this.#isV6));
    return 0;
  }

  /**
   * Returns the length plus 1, which Node takes to mean that the datagram has left. A connected socket gets no address.
   *
   * @type {(request: unknown, chunks: Uint8Array[], count: number, port: number, address: unknown) => number}
   */
  send(_request, chunks, _count, port, address) {
    const bytes = Buffer.concat(chunks);
    this.#holdPort();
    if (bytes.length > payloadBytesMax[this.#isV6 ? "v6" : "v4"]) return uv.UV_EMSGSIZE;
    if (this.#status !== 0) return this.#takeStatus();
    const remote = typeof address === "string" ? ports.route(address, port) : this.#remote;
    if (remote === null) return uv.UV_ENETUNREACH;
    const local = { address: sourceFor(remote.address), port: defined(this.#local).port };
    callSocket({ call: "send", id: defined(this.#id), local, remote, base64: bytes.toString("base64") });
    return bytes.length + 1;
  }

  recvStart() {
    this.#isReceiving = true;
    return 0;
  }

  recvStop() {
    this.#isReceiving = false;
    return 0;
  }

  /** The result of setting an option that changes nothing in a network without routers. */
  setOption() {
    return this.#local === null ? uv.UV_EBADF : 0;
  }

  /** @param {number} hops */
  setTTL(hops) {
    return hops >= 1 && hops <= 255 ? this.setOption() : uv.UV_EINVAL;
  }

  /**
   * A size of 0 only reads it. A failure is described in `error`.
   *
   * @type {(bytes: number, isForReceiving: boolean, error: object) => number | undefined}
   */
  bufferSize(bytes, isForReceiving, error) {
    if (this.#local === null) {
      const syscall = `uv_${isForReceiving ? "recv" : "send"}_buffer_size`;
      Object.assign(error, { errno: uv.UV_EBADF, code: "EBADF", message: "bad file descriptor", syscall });
      return undefined;
    }
    const buffer = isForReceiving ? "receive" : "send";
    if (bytes > 0) this.#bufferBytes[buffer] = 2 * bytes;
    return this.#bufferBytes[buffer];
  }

  close() {
    this.#isReceiving = false;
    if (this.#id === null) return;
    this.#releasePort();
    unregister(this.#id);
  }

  /** @param {SocketEvent} event */
  receive(event) {
    if (event.kind === "error") this.#status = uv[`UV_${event.code}`];
    inStep(this.#context, () => {
      if (this.#isReceiving && this.#status !== 0) this.#handle.onmessage(this.#takeStatus(), this.#handle);
      if (!this.#isReceiving || event.kind !== "datagram") return;
      const bytes = Buffer.from(event.base64, "base64");
      this.#handle.onmessage(bytes.length, this.#handle, bytes, socketAddress(event.remote, this.#isV6));
    });
  }

  #holdPort() {
    if (this.#freePort !== null) return;
    const binding = defined(this.#binding);
    const port = binding.port || ports.nextFree();
    this.#freePort = ports.take({ ...binding, port });
    this.#local = { ...defined(this.#local), port };
    const listening = { addresses: binding.addresses, port, isEphemeral: binding.port === 0 };
    callSocket({ call: "listen", id: defined(this.#id), protocol: "udp", ...listening });
  }

  #releasePort() {
    this.#freePort?.();
    this.#freePort = null;
    callSocket({ call: "close", id: defined(this.#id) });
  }

  /** @param {Place | null} remote */
  #associate(remote) {
    this.#remote = remote;
    callSocket({ call: "associate", id: defined(this.#id), remote });
  }

  #takeStatus() {
    const status = this.#status;
    this.#status = 0;
    return status;
  }
}

for (const name of /** @type {const} */ (["bind", "connect", "send"]))
  Reflect.set(UdpSocket.prototype, `${name}6`, UdpSocket.prototype[name]);
for (const name of optionMethods) Reflect.set(UdpSocket.prototype, name, UdpSocket.prototype.setOption);
for (const name of multicastMethods) {
  Reflect.set(UdpSocket.prototype, name, () => {
    requestRealNetwork("with multicast");
    return 0;
  });
}

/** Replaces the methods of Node's UDP handles. */
function replaceUdp() {
  const others = ["constructor", "close"];
  const methods = Object.getOwnPropertyNames(UdpSocket.prototype).filter((name) => !others.includes(name));
  replaceHandles(UDP, { create: (handle) => new UdpSocket(handle), methods, getters: [] });
}

module.exports = { replaceUdp };
