/**
 * Bodies of asynchronous functions whose results must be the same on simulated and on real loopback sockets.
 * No result depends on chunk borders, buffer sizes, durations or the order of events at two different sockets.
 * They cover what the generated programs in `test/plain-node` do not.
 */

/** The names that the scenarios share. */
export const prelude = `
  import { AsyncLocalStorage } from "node:async_hooks";
  import dgram from "node:dgram";
  import dns from "node:dns";
  import { once } from "node:events";
  import http from "node:http";
  import net from "node:net";
  import { buffer, text } from "node:stream/consumers";
  import { promisify } from "node:util";
  const host = "127.0.0.1";
  const errorOf = (error) => error && [error.name, error.code, error.syscall].filter(Boolean).join(" ");
  const thrownBy = (call) => { try { call(); } catch (error) { return errorOf(error); } };
  // Unlike once(), this does not reject on an error.
  const next = (emitter, name) => new Promise((resolve) => emitter.once(name, resolve));
  const write = (socket, ...args) => new Promise((resolve) => socket.write(...args, resolve)).then(errorOf);
  const close = (...all) => Promise.all(all.map((each) => new Promise((resolve) => each.close(resolve)).then(errorOf)));
  const listen = (server) => once(server.listen(0, host), "listening").then(() => server.address().port);
  const bind = (socket) => once(socket.bind(0, host), "listening").then(() => socket.address().port);
  const closedPort = (server = net.createServer()) => listen(server).finally(() => close(server));
  // Reads a stream until it closes, and returns its events with adjacent chunks joined.
  const eventsOf = (stream) => {
    const seen = [];
    for (const name of ["connect", "ready", "timeout", "aborted", "end", "finish"]) {
      stream.on(name, () => seen.push(name));
    }
    stream.on("data", (chunk) => seen.push({ data: (seen.at(-1)?.data ? seen.pop().data : "") + chunk }));
    stream.on("error", (error) => seen.push(errorOf(error)));
    return next(stream, "close").then((hadError) => [...seen, hadError ? "close with error" : "close"]);
  };
  // Returns both ends of a connection. Its server no longer listens.
  const pair = async (serverOptions, clientOptions) => {
    const server = net.createServer(serverOptions);
    const client = net.connect({ host, port: await listen(server), ...clientOptions });
    const [[peer]] = await Promise.all([once(server, "connection"), once(client, "connect")]);
    server.close();
    return [client, peer];
  };
  const withHttp = async (options, handler, use) => {
    const server = http.createServer(options, handler);
    const port = await listen(server);
    const request = (more) => http.request({ host, port, agent: false, ...more });
    try {
      return await use({ server, port, request, url: "http://" + host + ":" + port });
    } finally {
      server.closeAllConnections();
      await close(server);
    }
  };
  const echo = (request, response) => request.pipe(response);
  const replyTo = (request) => once(request, "response").then(([response]) => text(response)).catch(errorOf);
  const head = (...lines) => [...lines, "", ""].join("\\r\\n");
  const statusesOf = async (socket) => (await text(socket)).match(/HTTP.1.1 [0-9]+/g);`;

/** By topic. */
export const scenarios: Readonly<Record<string, string>> = {
  "connecting and accepting": `
    let accepted;
    // The bytes may arrive in several chunks.
    const answer = (peer) => peer.on("data", (chunk) => chunk.includes("g") && peer.end("pong"));
    const server = net.createServer((peer) => (accepted = eventsOf(answer(peer))));
    const client = net.connect(await listen(server), host);
    const stateOf = () => [client.connecting, client.pending, client.readyState];
    const states = [stateOf()];
    for (const name of ["connect", "close"]) client.on(name, () => states.push(stateOf()));
    client.setNoDelay().setKeepAlive(true, 1000).unref().ref().write("ping");
    const events = [await eventsOf(client), await accepted];
    return [events, states, await close(server), server.address(), await close(server)];`,
  "listening on all interfaces, and ending before the connection is open": `
    const server = net.createServer({ allowHalfOpen: true }, (peer) => {
      // Without IPv6 the machine reports plain IPv4 addresses.
      const prefix = server.address().address === "::" ? "::ffff:" : "";
      const addresses = [peer.localAddress, peer.remoteAddress].map((address) => address === prefix + host);
      peer.on("end", () => peer.end(addresses.join())).resume();
    }).listen(0);
    const { port } = server.address();
    const events = await eventsOf(net.connect(port, host).end());
    const [error] = await once(net.createServer().listen(port, host), "error");
    return [events, errorOf(error), await close(server)];`,
  addresses: `
    const ends = await pair({}, { localAddress: host });
    const seen = ends.map((end, at) => [
      end.localAddress, end.localFamily, end.remoteAddress, end.remoteFamily, { ...end.address(), port: 0 },
      end.remotePort === ends[1 - at].localPort, end.localPort === end.remotePort,
    ]);
    await Promise.all(ends.map((end) => eventsOf(end.end())));
    return [seen, ends.map((end) => [end.address(), end.remoteAddress, end.localPort])];`,
  "encodings, corked and empty writes, and byte counts": `
    const [client, peer] = await pair();
    const encodings = ["utf8", "utf-8", "ascii", "latin1", "binary", "utf16le", "ucs2", "hex", "base64", "base64url"];
    const chunks = encodings.map((name) => ["c3a9é€😀", name]);
    chunks.push([""], [Buffer.alloc(0)], [new Uint8Array([0, 255])]);
    const [received, results] = [buffer(peer), []];
    for (const chunk of chunks) results.push([await write(client, ...chunk), client.bytesWritten]);
    for (const batch of [chunks, [[""], [""]], [[Buffer.from("abcd").subarray(1, 3)], [Buffer.from("e")]]]) {
      client.cork();
      const writes = batch.map((chunk) => write(client, ...chunk));
      client.uncork();
      results.push(await Promise.all(writes));
    }
    await eventsOf(client.end());
    return [results, (await received).toString("hex"), client.bytesWritten, client.bytesRead, peer.bytesRead];`,
  "a buffer that is reused after its write": `
    const [client, peer] = await pair({ pauseOnConnect: true });
    const bytes = Buffer.alloc(2);
    for (const letter of "abc") await write(client, bytes.fill(letter));
    return Promise.all([eventsOf(client.end()), text(peer)]);`,
  "a large echo": `
    const [client, peer] = await pair();
    const sent = Buffer.from(new Uint32Array(1e6).map((_, at) => at).buffer);
    peer.pipe(peer);
    return [sent.equals(await buffer(client.end(sent))), client.bytesRead, client.bytesWritten, peer.bytesRead];`,
  "back-pressure": `
    const [client, peer] = await pair({ pauseOnConnect: true });
    const seen = [client.write(Buffer.alloc(32e6), () => seen.push("written"))];
    // The other direction stays open while this one is blocked.
    await Promise.all([write(peer, "still open"), once(client, "data")]);
    seen.push(client.writableNeedDrain, client.writableLength, peer.bytesRead);
    client.on("drain", () => seen.push("drain") && client.end());
    await Promise.all([once(peer.resume(), "close"), once(client, "close")]);
    return [seen, peer.bytesRead];`,
  "a refused connection, and a retry with the same socket": `
    const server = net.createServer((peer) => peer.end("welcome"));
    const [openPort, port] = [await listen(server), await closedPort()];
    const client = net.connect(port, host);
    const [error, events] = await Promise.all([next(client, "error"), eventsOf(client)]);
    const fields = [error.message.replace(port, "port"), error.errno, error.address, error.port === port];
    return [fields, events, await eventsOf(client.connect(openPort, host).resume()), await close(server)];`,
  "a write before a refusal": `
    const client = net.connect(await closedPort(), host);
    return Promise.all([write(client, "early"), eventsOf(client)]);`,
  "connecting to localhost": `
    const server = net.createServer((peer) => peer.end("welcome"));
    const seen = [];
    for (const port of [await listen(server), await closedPort()]) {
      for (const options of [{ autoSelectFamily: true }, { autoSelectFamily: false, family: 4 }]) {
        const client = net.connect({ host: "localhost", port, autoSelectFamilyAttemptTimeout: 1e5, ...options });
        // The machine decides whether localhost has a second address, and so whether the error is an aggregate.
        const reply = text(client).catch((error) => error.errors?.find(({ address }) => address === host) ?? error);
        seen.push(await reply.then((each) => each.code ?? each));
      }
    }
    return [seen, await close(server)];`,
  "falling back to a second address": `
    const server = net.createServer((peer) => peer.end(peer.remoteAddress));
    const lookup = (_name, _options, then) => then(null, [{ address: "::1", family: 6 }, { address: host, family: 4 }]);
    const options = { host: "localhost", lookup, autoSelectFamily: true, autoSelectFamilyAttemptTimeout: 1e5 };
    const events = await eventsOf(net.connect({ ...options, port: await listen(server) }));
    const [error] = await once(net.connect({ ...options, port: await closedPort() }), "error");
    await close(server);
    return [events, error.name, error.errors.map(({ address }) => address), error.errors[1].code];`,
  "a port in use, and localPort": `
    const [first, second] = [net.createServer((peer) => peer.end(String(peer.remotePort))), net.createServer()];
    const port = await listen(first);
    const [error] = await once(second.listen(port, host), "error");
    const localPort = await closedPort();
    const seen = [errorOf(error), second.listening, await eventsOf(net.connect({ host, port, localPort: port }))];
    seen.push(Number(await text(net.connect({ host, port, localPort }))) === localPort);
    await close(first);
    await once(second.listen(port, host), "listening");
    return [seen, await close(second)];`,
  "maxConnections, and closing a server with an open connection": `
    const server = Object.assign(net.createServer((peer) => peer.pipe(peer)), { maxConnections: 1 });
    const port = await listen(server);
    const client = net.connect(port, host);
    await Promise.all([once(server, "connection"), once(client, "connect")]);
    const [[dropped], events] = await Promise.all([once(server, "drop"), eventsOf(net.connect(port, host))]);
    const seen = [dropped.remoteAddress, dropped.localPort === port, events];
    const closed = close(server).then(() => client.writableEnded);
    seen.push(await eventsOf(net.connect(port, host)), await promisify(server.getConnections).call(server));
    return [seen, await text(client.end("still served")), await closed];`,
  "the onread option": `
    const [bytes, seen] = [Buffer.alloc(4), { text: "", sameBuffer: true }];
    const callback = (count, given) => {
      seen.text += given.toString("latin1", 0, count);
      seen.sameBuffer &&= given === bytes;
      setImmediate(() => client.resume());
      return false;
    };
    const [client, peer] = await pair({}, { onread: { buffer: bytes, callback } });
    await Promise.all([eventsOf(peer.end("longer than the buffer")), once(client, "close")]);
    return [seen, client.bytesRead];`,
  "abort signals": `
    const controller = new AbortController();
    const { signal } = controller;
    const server = net.createServer().listen({ host, port: 0, signal });
    const [[client, peer], port] = [await pair({}, { signal }), await closedPort()];
    const events = [client, peer, net.connect({ host, port, signal })].map(eventsOf);
    process.nextTick(() => controller.abort());
    return Promise.all([...events, once(server, "close")]);`,
  "idle timeouts, which reads and writes restart": `
    const [client, peer] = await pair();
    const events = [eventsOf(client), eventsOf(peer.setTimeout(1).setTimeout(0))];
    await once(client.setTimeout(5), "timeout");
    for (const writer of [client, peer]) await Promise.all([once(client, "timeout"), write(writer, "x")]);
    client.setTimeout(0).end();
    return Promise.all(events);`,
  "an idle timeout that a write postpones": `
    const [client, peer] = await pair();
    let writeMs;
    setTimeout(() => {
      writeMs = performance.now();
      client.write("x");
    }, 10);
    await once(client.setTimeout(30), "timeout");
    // A delay can only lengthen this time. Without the restart it would be 20 ms.
    const postponed = performance.now() - writeMs > 25;
    return [postponed, await Promise.all([client.setTimeout(0).end(), peer].map(eventsOf))];`,
  "asynchronous context": `
    const [storage, seen] = [new AsyncLocalStorage(), {}];
    const note = (name) => () => { seen[name] = storage.getStore() ?? "none"; };
    const server = net.createServer((peer) => peer.on("data", note("peer data")).pipe(peer));
    const port = await storage.run("listen", listen, server.on("connection", note("connection")));
    const client = storage.run("connect", () => net.connect(port, host));
    for (const name of ["connect", "data", "end", "close"]) client.on(name, note(name));
    await once(client, "connect");
    await storage.run("write", () => once(client.end("x", note("finish")), "close"));
    const socket = storage.run("create", () => dgram.createSocket("udp4")).on("message", note("message"));
    const target = await storage.run("bind", bind, socket);
    storage.run("send", () => socket.send("x", target, host, note("sent")));
    await once(socket, "message");
    await close(server, socket);
    await new Promise((done) => storage.run("lookup", dns.lookup, "localhost", () => done(note("lookup")())));
    return Object.entries(seen).sort();`,
  "HTTP keep-alive and closeIdleConnections": `
    return withHttp({ keepAliveTimeout: 1e5 }, echo, async ({ server, request }) => {
      const [agent, seen] = [new http.Agent({ keepAlive: true, maxSockets: 1 }), []];
      server.on("connection", () => seen.push("connection"));
      const post = (body) => replyTo(request({ agent, method: "POST" }).end(body));
      const [[socket], first] = await Promise.all([once(agent, "free"), post("first")]);
      seen.push(first, await Promise.all(["second", "queued"].map(post)));
      server.closeIdleConnections();
      await once(socket, "close");
      seen.push(await post("third"));
      agent.destroy();
      return seen;
    });`,
  "HTTP server timeouts": `
    const options = { keepAliveTimeout: 5, keepAliveTimeoutBuffer: 5, connectionsCheckingInterval: 5 };
    const cases = [
      [{}, head("GET / HTTP/1.1", "Host: a")],
      [{ headersTimeout: 20 }, "GET / HTTP/1.1"],
      [{ requestTimeout: 20 }, head("PUT / HTTP/1.1", "Host: a", "Content-Length: 9")],
    ];
    return Promise.all(cases.map(([more, sent]) => withHttp({ ...options, ...more }, echo, async ({ port }) => {
      const client = net.connect(port, host);
      client.write(sent);
      // On a busy machine the timeout can precede the request and cause a reset, so only the status is compared.
      return (await eventsOf(client)).find(({ data }) => data).data.slice(0, 12);
    })));`,
  "HTTP client timeouts": `
    return withHttp({}, () => {}, async ({ request }) => {
      const idle = request().setTimeout(5, () => idle.destroy()).end();
      return Promise.all([idle, request({ signal: AbortSignal.timeout(5) }).end()].map(replyTo));
    });`,
  "streamed HTTP bodies, 100-continue and trailers": `
    return withHttp({}, echo, async ({ server, request }) => {
      const sent = request({ method: "POST", headers: { expect: "100-continue" } });
      const [[received]] = await Promise.all([once(server, "request"), once(sent, "continue")]);
      sent.write("a");
      const [response] = await once(sent, "response");
      const events = eventsOf(response);
      await once(response, "data");
      sent.addTrailers({ sum: "2" });
      sent.end("b");
      return [await events, response.headers["transfer-encoding"], response.complete, received.trailers];
    });`,
  "pipelined and malformed HTTP requests": `
    const get = (path, ...more) => head("GET " + path + " HTTP/1.1", "Host: a", ...more);
    const handler = ({ url }, response) => setTimeout(() => response.writeHead(Number(url.slice(1))).end(), 1);
    const inputs = [get("/201") + get("/202") + get("/203", "Connection: close"), "\\0", head("GET /200 HTTP/1.1")];
    return withHttp({}, handler, ({ port }) => Promise.all(inputs.map((input) => {
      const client = net.connect(port, host, () => client.write(input));
      return statusesOf(client);
    })));`,
  "an HTTP body that ends with the connection": `
    return withHttp({}, (_request, response) => response.write("body", () => response.end()), async ({ port }) => {
      const client = net.connect(port, host);
      client.write(head("GET / HTTP/1.0"));
      return (await text(client)).replace(/Date: .*/, "Date");
    });`,
  "closing an HTTP server during a request": `
    return withHttp({}, () => {}, async ({ server, request }) => {
      const reply = replyTo(request().end());
      const [, response] = await once(server, "request");
      const closed = close(server);
      const refusal = await replyTo(request().end());
      response.end("finished");
      return [refusal, await reply, await closed];
    });`,
  "an HTTP upgrade": `
    return withHttp({}, echo, async ({ server, request }) => {
      server.on("upgrade", (_request, socket) => {
        socket.write(head("HTTP/1.1 101 Switching Protocols", "Connection: upgrade", "Upgrade: echo") + "hello ");
        socket.pipe(socket);
      });
      const sent = request({ headers: { connection: "upgrade", upgrade: "echo" } }).end();
      const [response, socket, start] = await once(sent, "upgrade");
      return [response.statusCode, start + (await text(socket.end("echo")))];
    });`,
  "HTTP requests that either side aborts": `
    return withHttp({}, () => {}, async ({ server, request }) => {
      const upload = request({ method: "POST" });
      upload.flushHeaders();
      const [received, response] = await once(server, "request");
      const seen = await Promise.all([eventsOf(received), eventsOf(response), replyTo(upload.destroy())]);
      for (const abort of ["destroy", "resetAndDestroy"]) {
        server.once("request", ({ socket }) => socket[abort]());
        seen.push(await replyTo(request().end()));
      }
      server.once("request", (_request, partial) => partial.write("part", () => partial.destroy()));
      return [...seen, await next(request().end(), "response").then(eventsOf)];
    });`,
  "fetch, and the Date header": `
    return withHttp({}, echo, async ({ url }) => {
      const [body, startMs] = ["é".repeat(1e5), Date.now()];
      const response = await fetch(url, { method: "POST", body });
      // Node caches the header for a second, and a busy machine delays its renewal.
      const dateMs = Date.parse(response.headers.get("date"));
      return [response.status, (await response.text()) === body, dateMs > startMs - 6e4, dateMs <= Date.now()];
    });`,
  "fetch failures": `
    const failureOf = (error) => [error.name, error.message, error.cause?.code];
    return withHttp({}, () => {}, async ({ server, url }) => {
      const seen = [await fetch("http://" + host + ":" + (await closedPort())).catch(failureOf)];
      for (const abort of ["destroy", "resetAndDestroy"]) {
        const fetched = fetch(url);
        const [{ socket }, response] = await once(server, "request");
        response.flushHeaders();
        const body = (await fetched).text();
        socket[abort]();
        seen.push(await body.catch(failureOf));
      }
      return [...seen, await fetch(url, { signal: AbortSignal.timeout(5) }).catch(failureOf)];
    });`,
  datagrams: `
    const [sender, receiver] = [dgram.createSocket("udp4"), dgram.createSocket("udp4")];
    const [port, send, seen] = [await bind(receiver), promisify(sender.send).bind(sender), []];
    for (const message of ["é", "", [], ["a", Buffer.from("b")], new Uint8Array([99]), Buffer.alloc(65507, "d")]) {
      const [[bytes, from], count] = await Promise.all([once(receiver, "message"), send(message, port, "localhost")]);
      seen.push([count, String(bytes).slice(-2), { ...from, port: from.port === sender.address().port }]);
    }
    seen.push(sender.address().address, await send(Buffer.alloc(65508), port, host).catch(errorOf));
    return [seen, await send("lost", port, host), await close(sender, receiver), thrownBy(() => sender.address())];`,
  "connected datagram sockets": `
    const [socket, partner, stranger] = [1, 2, 3].map(() => dgram.createSocket("udp4"));
    const port = await bind(partner);
    await promisify(socket.connect).call(socket, port, host);
    const seen = [socket.address().address, { ...socket.remoteAddress(), port: socket.remoteAddress().port === port }];
    const received = once(socket, "message");
    await promisify(stranger.send).call(stranger, "stranger", socket.address().port, host);
    partner.once("message", (bytes, from) => partner.send(bytes, from.port, from.address));
    socket.send(Buffer.from("an echo"), 3, 4);
    seen.push(String((await received)[0]), await close(partner, stranger));
    socket.send("refused");
    seen.push(errorOf(await next(socket, "error")));
    socket.disconnect();
    return [seen, thrownBy(() => socket.remoteAddress()), await close(socket)];`,
  "datagram ports and options": `
    const [first, second] = [dgram.createSocket("udp4"), dgram.createSocket("udp4")];
    const unbound = [() => first.address(), () => first.getRecvBufferSize(), () => first.setBroadcast(true)];
    const [seen, port] = [unbound.map(thrownBy), await bind(first)];
    second.bind(port, host);
    seen.push(errorOf(await next(second, "error")), first.setTTL(9), thrownBy(() => first.setTTL(0)));
    first.setRecvBufferSize(1e4);
    first.setSendBufferSize(1e4);
    seen.push(first.getRecvBufferSize() >= 1e4, first.getSendBufferSize() >= 1e4, first.getSendQueueCount());
    await close(first);
    await once(second.bind(String(port), host), "listening");
    return [seen, second.address().port === port, await close(second)];`,
  "looking up localhost": `
    const all = await dns.promises.lookup("localhost", { all: true });
    return [
      await new Promise((resolve) => dns.lookup("localhost", 4, (...args) => resolve(args))),
      await promisify(dns.lookup)("localhost", { family: 4 }), await dns.promises.lookup("localhost", 4),
      all.find(({ family }) => family === 4), await dns.promises.lookup(host, { all: true }),
    ];`,
};
