/** Bodies of asynchronous functions whose results must be the same in virtual and in real time. */

/** The names that the scenarios share. */
export const prelude = `
  import { AsyncLocalStorage } from "node:async_hooks";
  import { execFileSync } from "node:child_process";
  import crypto from "node:crypto";
  import { getEventListeners, once } from "node:events";
  import fs from "node:fs";
  import files from "node:fs/promises";
  import { pipeline } from "node:stream/promises";
  import { scheduler, setInterval as ticks, setTimeout as wait } from "node:timers/promises";
  import { promisify } from "node:util";
  import zlib from "node:zlib";
  const errorOf = (error) => [error.name, error.code, error.message, error.cause];
  const thrownBy = (call) => { try { call(); } catch (error) { return errorOf(error); } };`;

/** By topic. */
export const scenarios: Readonly<Record<string, string>> = {
  "timer objects": `
    const seen = [];
    clearTimeout(String(setTimeout(() => seen.push("id"))));
    setTimeout(() => seen.push("closed")).close().refresh();
    setTimeout(() => seen.push("disposed"))[Symbol.dispose]();
    for (const nothing of [null, undefined, {}]) clearInterval(nothing);
    await new Promise((resolve) => setTimeout(function () {
      if (seen.push(this.unref().hasRef()) < 3) this.ref().refresh();
      else resolve();
    }));
    seen.push(await new Promise((resolve) => setTimeout((...args) => resolve(args), "1", 2, 3)));
    return [seen, setTimeout.name, await promisify(setTimeout)(1, "value"), await scheduler.wait(1)];`,
  "aborted timers": `
    const controller = new AbortController();
    const { signal } = controller;
    await wait(1, 0, { signal });
    const listeners = getEventListeners(signal, "abort").length;
    const waits = [wait(1e6, 0, { signal }), ticks(1e6, 0, { signal }).next()];
    controller.abort("why");
    waits.push(wait(1, 0, { signal }), wait(1, 0, { signal: 1 }));
    const errors = await Promise.all(waits.map((each) => each.catch(errorOf)));
    return [listeners, errors, await wait(1e6, 0, { signal: AbortSignal.timeout(1) }).catch(({ cause }) => cause.name)];`,
  "asynchronous context": `
    const storage = new AsyncLocalStorage();
    const starts = [setTimeout, (then) => fs.stat(".", then), (then) => zlib.gzip("", then), (then) => crypto.randomInt(9, then)];
    return Promise.all(starts.map((start, at) =>
      new Promise((resolve) => storage.run(at, start, () => resolve(storage.getStore())))));`,
  "events of the process": `
    let exits = 0;
    process.on("beforeExit", () => (exits += 1));
    setTimeout(() => { throw new Error("timer"); });
    const [first, origin] = await once(process, "uncaughtException");
    fs.stat(".", () => { throw new Error("file"); });
    return [first.message, origin, (await once(process, "uncaughtException"))[1], exits];`,
  "invalid arguments": `
    return [
      () => setTimeout("code"), () => AbortSignal.timeout(-1), () => process.hrtime(1), () => crypto.randomInt(2, 1),
      () => crypto.randomBytes(-1), () => crypto.randomFillSync(Buffer.alloc(1), 2), () => crypto.randomUUID(1),
      () => crypto.getRandomValues(new Float32Array(1)), () => crypto.scrypt(1, 2, 3, () => {}),
      () => fs.fsync(-1, () => {}), () => fs.close("1", () => {}), () => fs.stat(1, () => {}),
      () => fs.writeFile("x", 1, () => {}), () => fs.writeFile("x", "", "no encoding", () => {}),
    ].map(thrownBy);`,
  clocks: `
    class Day extends Date {}
    const [start, mark] = [process.hrtime(), performance.mark("start")];
    for (const endMs = Date.now() + 3; Date.now() < endMs; );
    return [
      new Day() instanceof Day, Date.now === Date.now, new Date(0), typeof Date(), process.hrtime(start)[1] > 0,
      Math.abs(performance.timeOrigin + mark.startTime - Date.now()) < 1e5, performance.measure("", "start").duration > 1,
      new Intl.DateTimeFormat("en", { year: "numeric" }).format() - new Date().getFullYear(),
      globalThis.Temporal?.Now.plainDateISO().year - new Date().getFullYear(),
    ];`,
  "a synchronous sleep": `
    const [startMs, cells] = [Date.now(), new Int32Array(new SharedArrayBuffer(4))];
    const results = [Atomics.wait(cells, 0, 1, 1e6), Atomics.wait(cells, 0, 0, 3)];
    return [results, Date.now() > startMs, process.hrtime.bigint() < process.hrtime.bigint()];`,
  randomness: `
    const filled = (buffer) => Array.from(new BigUint64Array(buffer), Boolean);
    return [
      filled(crypto.randomFillSync(new BigUint64Array(4).subarray(1), 1, 1).buffer),
      filled(await promisify(crypto.randomFill)(new ArrayBuffer(24), 8, 16)),
      crypto.randomInt(-3, -2), (await promisify(crypto.randomBytes)(5)).length, crypto.randomUUID()[14],
    ];`,
  "files and directories": `
    await files.mkdir("a/b", { recursive: true });
    await Promise.all([files.writeFile("a/one", "31", "hex"), promisify(fs.writeFile)("a/two", "22")]);
    await files.cp("a", "c", { recursive: true });
    const sizes = await Promise.all(["one", "two", "one", "two"].map((name) => promisify(fs.stat)("c/" + name)));
    const names = [];
    for await (const { name } of await files.opendir("c")) names.push(name);
    const directory = await promisify(fs.opendir)("a/b");
    const ends = [await directory.read(), await directory.close(), await directory.close().catch(errorOf)];
    await files.rm("c", { recursive: true });
    return [sizes.map(({ size }) => size), names.sort(), ends, await files.readFile("c/one").catch(errorOf)];`,
  "a handle that closes during a write": `
    const handle = await files.open("handle", "w");
    await Promise.all([handle.write("text"), handle.close()]);
    return [await files.readFile("handle", "utf8"), await handle.sync().catch(errorOf)];`,
  "streams and compression": `
    await pipeline(["x".repeat(1e5)], zlib.createGzip(), fs.createWriteStream("packed"));
    await pipeline(fs.createReadStream("packed"), zlib.createGunzip(), fs.createWriteStream("plain"));
    zlib.createBrotliCompress().end("dropped").destroy();
    return [fs.statSync("plain").size, await promisify(zlib.gunzip)("damaged").catch(errorOf)];`,
  "other work in threads": `
    return [
      Buffer.from(await crypto.subtle.digest("SHA-1", Buffer.from("a"))), await crypto.subtle.digest().catch(errorOf),
      await promisify(crypto.pbkdf2)("a", "b", 1, 4, "sha1"), Object.keys(await promisify(crypto.generateKeyPair)("ed25519")),
      String(await WebAssembly.compile(Buffer.from("0061736d01000000", "hex"))), await new Blob(["b"]).text(),
    ];`,
  "open broadcast channels": `
    const [sender, receiver] = [new BroadcastChannel("room"), new BroadcastChannel("room")];
    const received = new Promise((resolve) => receiver.addEventListener("message", ({ data }) => resolve(data)));
    await wait(1);
    sender.postMessage("hello");
    return [await Promise.race([received, wait(60_000, "late")]), sender instanceof BroadcastChannel];`,
  "classes with another clock": `
    class Upload extends File {}
    const { File: Imported } = await import("node:buffer");
    const file = new File(["text"], "a", { type: "text/plain" });
    return [
      Imported === File, file.constructor === File, new Upload([], "b") instanceof Upload, structuredClone(file).name, file.type,
      thrownBy(() => new File([])), thrownBy(() => new PerformanceMark("a", 1)), performance.mark("a") instanceof PerformanceMark,
    ];`,
  contexts: `
    const vm = await import("node:vm");
    const [empty, own] = [{}, { Date: 1, Math: 2 }];
    return [
      vm.runInNewContext("[new Date(0) instanceof Object, Object.keys(globalThis)]", empty), Object.keys(empty),
      vm.runInNewContext("[Date, Math]", own), own, thrownBy(() => vm.runInContext("1", {})),
    ];`,
  "observers and locks": `
    const entries = new Promise((resolve) => new PerformanceObserver(resolve).observe({ entryTypes: ["gc", "mark"] }));
    performance.mark("seen");
    const order = [];
    await Promise.all([20, 1].map((ms) => navigator.locks.request("a", async () => order.push(await wait(ms, ms)))));
    return [(await entries).getEntriesByType("mark").length, order];`,
  "a synchronous child process": `
    return execFileSync(process.execPath, ["-e", "setTimeout(console.log, 1, 'child')"], { encoding: "utf8" });`,
};
