/** A home: a router, a laptop with the built package, some Pis, and Ada, who types commands and pulls cables. */

import { type ChildProcessWithoutNullStreams, execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { stripVTControlCharacters } from "node:util";
import { builtCommand } from "../../controller/base/command.fixture.ts";
import { Guest, guestScripts } from "./guest.fixture.ts";
import { makeDownloadedImage, makeOwnersImage, type Owner, password } from "./images.fixture.ts";

/** What this computer needs for a home. */
export const homeParts = ["root", "mmdebstrap", "systemd-nspawn", "dnsmasq", "ip", "mcopy", "openssl", "python3"];

/** The exit status of a line, and all that it has left on the terminal. */
export type Typed = { readonly status: number | null; readonly screen: string };

/** The folder on the laptop in which Ada works. */
const workFolder = "/home/ada/pis";

/** The questions of Adrift, ssh and sudo, and the requests of a run. */
const prompts =
  /to continue: |\[fingerprint\]\)\? |(?<secret>[Pp]assword(?: for [^:\n]*)?: )|\p{Cc}[^\p{Cc}]*?(?<verb>Pull|Plug).*? cable (?<cable>[\w-]+) \(/gu;

/** All machines end when it is closed, or with this process. */
export class Home {
  readonly #folder: string;
  readonly #guests = new Map<string, Guest>();
  #router: { readonly child: ChildProcessWithoutNullStreams; readonly ended: Promise<unknown> } | null = null;
  /** What Ada's shell runs before each line. */
  #exports = "";

  /** @param folder is empty, and takes 400 MB for each machine */
  constructor(folder: string) {
    this.#folder = folder;
  }

  /** Starts the router and the laptop. The first call on a computer builds the guests' system, which takes minutes. */
  async open(): Promise<void> {
    // Ctrl-C must not interrupt its cleanup.
    const child = spawn("bash", [join(guestScripts, "router.sh"), this.#folder], { detached: true });
    this.#router = { child, ended: once(child, "close") };
    const errors = await Promise.race([text(child.stderr), once(child.stdout, "data").then(() => null)]);
    if (errors !== null) throw new Error(`The router does not start: ${errors}`);
    await this.#startLaptop();
  }

  async close(): Promise<void> {
    this.#router?.child.stdin.end();
    await this.#router?.ended;
  }

  /** The machine with this label, which may not have a system yet. */
  guest(name: string): Guest {
    const guest = this.#guests.get(name) ?? new Guest(this.#folder, name);
    this.#guests.set(name, guest);
    return guest;
  }

  /** The path on this computer of a file in Ada's working folder. */
  pathOf(file: string): string {
    return join(this.guest("laptop").root, workFolder, file);
  }

  /** Starts a machine that knows nothing of Adrift, and waits for its login. @param options for systemd-nspawn */
  async startOwned(owner: Owner, ...options: readonly string[]): Promise<void> {
    const guest = this.guest(owner.hostname);
    const image = `${guest.root}.img`;
    makeOwnersImage(image, owner);
    await guest.install(image);
    await guest.switchOn(...options);
    await guest.sh("systemctl start cloud-init.target");
  }

  /** The public key with which Ada logs in on her own Pis. */
  ownersKey(): string {
    return readFileSync(this.pathOf("../.ssh/pis.pub"), "utf8").trim();
  }

  /** Makes the router offer this computer's Node in the layout of nodejs.org, and Ada use it. Returns the mirror's URL, for `sudo`. */
  mirrorNode(): string {
    // Cards get the archive for arm64, but guests run on this computer's processor.
    const names = new Set([process.arch, "arm64"].map((arch) => `node-${process.version}-linux-${arch}`));
    const script = `
      mkdir -p node/latest-v26.x && cd node/latest-v26.x
      for name in ${[...names].join(" ")}; do
        install -D "$0" $name/bin/node
        tar -c --owner=1000 --remove-files $name | gzip -1 >$name.tar.gz
      done
      sha256sum *.tar.gz >SHASUMS256.txt`;
    execFileSync("sh", ["-ec", script, process.execPath], { cwd: join(this.#folder, "www") });
    const url = "http://router.home.arpa/node";
    this.#exports = `export NODEJS_ORG_MIRROR=${url};`;
    return url;
  }

  /**
   * Types a line on Ada's terminal. Confirms questions, enters her password, and pulls cables on request.
   *
   * @param stopAt the output at which she presses Ctrl-C
   */
  async attempt(line: string, stopAt?: RegExp): Promise<Typed> {
    const shell = ["script", "-qefc", `stty cols 200; cd ${workFolder}; ${this.#exports} ${line}`, "/dev/null"];
    const terminal = this.guest("laptop").spawn("runuser", "--user=ada", "--", ...shell);
    const closed = once(terminal, "close");
    let screen = "";
    let answered = 0;
    for await (const chunk of terminal.stdout.setEncoding("utf8")) {
      if (stopAt?.test(screen + chunk) && !stopAt.test(screen)) terminal.stdin.write("\x03");
      screen += chunk;
      for (const { groups } of [...screen.matchAll(prompts)].slice(answered)) {
        const { secret, verb, cable } = groups ?? {};
        if (cable === undefined) terminal.stdin.write(`${secret === undefined ? "yes" : password}\n`);
        else await this.guest(cable).setCable(verb === "Pull" ? "down" : "up");
        answered += 1;
      }
    }
    const [status] = await closed;
    const lines = screen.split(/\r*\n/).map((each) => stripVTControlCharacters(each.split("\r").at(-1) ?? ""));
    return { status, screen: lines.join("\n") };
  }

  /** Types a line, and returns what it has printed. @throws if it fails */
  async type(line: string): Promise<string> {
    const { status, screen } = await this.attempt(line);
    if (status !== 0) throw new Error(`${line} ended with status ${status}:\n${screen}`);
    return screen;
  }

  async #startLaptop(): Promise<void> {
    await this.startOwned(
      { hostname: "laptop", user: "ada" },
      `--bind-ro=${process.execPath}:/usr/local/bin/node`,
      `--bind-ro=${join(await builtCommand(), "../..")}:/usr/local/lib/adrift`,
      `--bind-ro=${join(import.meta.dirname, "../../node_modules")}:/usr/local/lib/node_modules`,
    );
    await this.guest("laptop").sh(`
      ln -s ../lib/adrift/bin/adrift.mjs /usr/local/bin/adrift
      install -d -o ada -g ada ${workFolder}`);
    await this.type(readFileSync(join(guestScripts, "laptop.sh"), "utf8"));
    makeDownloadedImage(this.pathOf("../raspios-lite.img"));
    await this.type("xz -0 <../raspios-lite.img >raspios-lite.img.xz");
  }
}
