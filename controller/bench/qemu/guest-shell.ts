/**
 * A root shell in an emulated machine, over a separate console that does not depend on the network: systemd's debug shell, which
 * the bench enables on the kernel's command line.
 */

import { randomBytes } from "node:crypto";
import { connect, type Socket } from "node:net";
import { messageOf } from "../../../device/errors.ts";
import { BenchFailure } from "../../base/bench.ts";

/** A command's exit status, and its standard output and error. */
export type ShellResult = { readonly status: number; readonly out: string };

/** Runs commands in the root shell. */
export class GuestShell {
  readonly #path: string;
  readonly #name: string;
  /** Commands run one after the other, since they share the console. */
  #last: Promise<unknown> = Promise.resolve();

  /** @param path QEMU's socket for the console */
  constructor(name: string, path: string) {
    this.#name = name;
    this.#path = path;
  }

  /** Runs a shell command. @throws {BenchFailure} if the machine does not answer in time */
  run(line: string, withinMs: number): Promise<ShellResult> {
    const result = this.#last.then(() => this.#run(line, withinMs));
    this.#last = result.catch(() => undefined);
    return result;
  }

  async #run(line: string, withinMs: number): Promise<ShellResult> {
    const mark = randomBytes(6).toString("hex");
    const socket = connect(this.#path);
    socket.setEncoding("utf8");
    try {
      // The console echoes the input, so the marks are split: only the shell's output contains them joined.
      const typed = `echo "<${mark}""<"; { ${line}\n} 2>&1; echo ">${mark}"">$?."`;
      const output = await exchange(socket, `\n${typed}\n`, new RegExp(`>${mark}>(\\d+)\\.`), withinMs);
      const from = output.lastIndexOf(`<${mark}<`);
      const [end = "", status = "1"] = new RegExp(`>${mark}>(\\d+)\\.`).exec(output) ?? [];
      const out = output.slice(from + mark.length + 2, output.indexOf(end, from));
      return { status: Number(status), out: out.replaceAll("\r", "").trim() };
    } catch (error) {
      const why = messageOf(error);
      throw new BenchFailure(`${this.#name} does not answer on its console: ${why}.`);
    } finally {
      socket.destroy();
    }
  }
}

/** Sends input to the console, and waits for output that matches `answer`. */
function exchange(socket: Socket, typed: string, answer: RegExp, withinMs: number): Promise<string> {
  return new Promise((resolve, reject) => {
    let output = "";
    const timer = setTimeout(() => reject(new Error(`nothing within ${withinMs} ms`)), withinMs);
    const end = (settle: () => void): void => {
      clearTimeout(timer);
      settle();
    };
    socket.on("data", (text: string) => {
      output += text;
      if (answer.test(output)) end(() => resolve(output));
    });
    socket.once("error", (error) => end(() => reject(error)));
    socket.once("close", () => end(() => reject(new Error("the machine is off"))));
    socket.write(typed);
  });
}
