import { execFileSync, spawnSync } from "node:child_process";
import { chmodSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, test, vi } from "vitest";
import type { Cable } from "../../../../hardware/bench.ts";
import { lacks } from "../../../../test/parts.fixture.ts";
import { type CutterPeer, describeCutter } from "../cutter.suite.ts";
import { CutterFailure } from "../cutter.ts";
import type { HostPlace } from "../cutter-context.ts";
import { openHost } from "../hosts/command-host.ts";
import { openFirewallCutter } from "./firewall.ts";
import { firewallBench, firewallParts, Namespaces } from "./firewall-namespaces.fixture.ts";

/** Never aborted. */
const { signal } = new AbortController();

const settings = { name: "firewall", driver: "firewall", user: null } as const;
const cables = [cable("uplink"), cable("trunk")] as const;

describe.skipIf(lacks(...firewallParts, "sshd"))("the firewall of a board", () => {
  describeCutter("a firewall cutter, on boards in network namespaces", async () => {
    const namespaces = await Namespaces.make();
    const cutter = await openFirewallCutter(settings, namespaces.context);
    return { cutter, cables, peer: peerOf(namespaces, { unplugged: null, silent: null }) };
  });

  describeCutter("a firewall cutter, over an SSH connection through the cable that it cuts", async () => {
    const namespaces = await Namespaces.make();
    const server = await SshServer.start(namespaces);
    const cutter = await openFirewallCutter(settings, namespaces.contextWith(server.place));
    const link = (state: "up" | "down") => void namespaces.in(namespaces.board, "ip", "link", "set", "eth0", state);
    const peer = peerOf(namespaces, {
      unplugged: { begin: () => server.stop(), end: () => server.listen() },
      silent: { begin: () => link("down"), end: () => link("up") },
    });
    return { cutter, cables, peer: { ...peer, dispose: () => server.dispose() } };
  });

  test("given a TCP connection, when the cable is cut, then sent data waits, and arrives once the cable is healed", async () => {
    await withNamespaces(async (namespaces) => {
      const cutter = await openFirewallCutter(settings, namespaces.context);
      const client = namespaces.start("client", namespaces.peer, "socat", "-", `TCP:${namespaces.address(0)}:4000`);
      let received = "";
      client.stdout?.on("data", (text) => {
        received += String(text);
      });
      client.stdin?.write("before\n");
      await expect.poll(() => received).toBe("before\n");
      await cutter.cut(cable("uplink"), "both", 60_000, signal);
      client.stdin?.write("meanwhile\n");
      expect(await namespaces.look(cable("uplink"))).toBe("both");
      expect(received).toBe("before\n");
      await cutter.heal(cable("uplink"), signal);
      await expect.poll(() => received, { timeout: 10_000 }).toBe("before\nmeanwhile\n");
      await cutter.close();
    });
  });

  test.each([
    ["mDNS", 5353],
    ["DHCP", 68],
  ])("given a cut cable, then %s still passes, so that the controller can find the board", async (_, port) => {
    await withNamespaces(async (namespaces) => {
      const cutter = await openFirewallCutter(settings, namespaces.context);
      await cutter.cut(cable("uplink"), "both", 60_000, signal);
      namespaces.start("responder", namespaces.board, "socat", `UDP4-LISTEN:${port}`, "PIPE");
      await expect.poll(() => namespaces.in(namespaces.board, "ss", "-Hlun", `sport = :${port}`)).not.toBe("");
      const client = namespaces.start("client", namespaces.peer, "socat", "-", `UDP4:${namespaces.address(0)}:${port}`);
      client.stdin?.write("query\n");
      await expect.poll(() => String(client.stdout?.read())).toBe("query\n");
      expect(await namespaces.look(cable("uplink"))).toBe("both");
      await cutter.close();
    });
  });

  test("given no cut cables, when the cutter is closed, then none of its rules is left on the board", async () => {
    await withNamespaces(async (namespaces) => {
      const cutter = await openFirewallCutter(settings, namespaces.context);
      await cutter.cut(cable("trunk"), "both", 60_000, signal);
      expect(namespaces.in(namespaces.board, "nft", "list", "ruleset")).toContain("adrift");
      await cutter.heal(cable("trunk"), signal);
      await cutter.close();
      expect(namespaces.in(namespaces.board, "nft", "list", "ruleset")).toBe("");
      expect(namespaces.in(namespaces.peer, "nft", "list", "ruleset")).toBe("");
    });
  });

  test("given an interface that the board does not have, when its cable is cut, then the error says what to write", async () => {
    await withNamespaces(async (namespaces) => {
      const cutter = await openFirewallCutter(settings, namespaces.context);
      const [first, second] = cable("uplink").ends;
      const wrong = { ...cable("uplink"), ends: [{ ...first, port: "wlan0" }, second] } as const;
      await expect(cutter.cut(wrong, "both", 1_000, signal)).rejects.toThrow(
        /has no interface wlan0.*"ip link" lists them/s,
      );
      await cutter.close();
    });
  });

  test("given an unknown host key, a rejected user key, or no SSH server, then each error says what to do", async () => {
    await withNamespaces(async (namespaces) => {
      const server = await SshServer.start(namespaces);
      const run = () => openHost("pi-1", server.place).run(["true"], "", signal);
      server.use(["-o", "UserKnownHostsFile=/dev/null", "-o", "StrictHostKeyChecking=yes"]);
      await expect(run()).rejects.toThrow(/does not know this host's key yet. Log in once/);
      server.use(["-o", "PubkeyAuthentication=no"]);
      await expect(run()).rejects.toThrow(/ssh-copy-id/);
      await server.stop();
      server.use([]);
      await expect(run()).rejects.toThrow(/no SSH server listens/);
      await expect(run()).rejects.toBeInstanceOf(CutterFailure);
      await server.dispose();
    });
  });
});

/** A real SSH server on the board, and a client with its own key in the other namespace. */
class SshServer {
  readonly #namespaces: Namespaces;
  readonly #folder = mkdtempSync(join(tmpdir(), "adrift-ssh-test-"));
  readonly #path = process.env["PATH"] ?? "";
  readonly place: HostPlace;

  private constructor(namespaces: Namespaces) {
    this.#namespaces = namespaces;
    this.place = { kind: "ssh", host: namespaces.address(0), user: "root" };
  }

  static async start(namespaces: Namespaces): Promise<SshServer> {
    const server = new SshServer(namespaces);
    try {
      server.#configure();
      await server.listen();
      return server;
    } catch (error) {
      await server.dispose();
      throw error;
    }
  }

  /** Sets more options of the client, besides its key. */
  use(options: readonly string[]): void {
    const client = join(this.#folder, "ssh");
    const own = ["-F", "none", "-i", `${this.#folder}/user`, "-o", "IdentitiesOnly=yes"];
    const trusting = ["-o", "UserKnownHostsFile=/dev/null", "-o", "StrictHostKeyChecking=no", "-o", "LogLevel=ERROR"];
    const words = ["ip", "netns", "exec", this.#namespaces.peer, "/usr/bin/ssh", ...own, ...options, ...trusting];
    writeFileSync(client, `#!/bin/sh\nexec ${words.join(" ")} "$@"\n`);
    chmodSync(client, 0o755);
  }

  #configure(): void {
    // sshd requires this folder, which normally its service creates.
    mkdirSync("/run/sshd", { recursive: true, mode: 0o755 });
    for (const name of ["host", "user"]) {
      execFileSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", join(this.#folder, name)]);
    }
    const lines = [
      `HostKey ${this.#folder}/host`,
      `AuthorizedKeysFile ${this.#folder}/user.pub`,
      "StrictModes no",
      "PermitRootLogin yes",
      "PasswordAuthentication no",
      "UsePAM no",
      "PidFile none",
      // Keeps the shell from reading the startup files of this machine's root.
      `SetEnv HOME=${this.#folder}`,
    ];
    writeFileSync(join(this.#folder, "sshd_config"), `${lines.join("\n")}\n`);
    this.use([]);
    process.env["PATH"] = `${this.#folder}:${this.#path}`;
  }

  async listen(): Promise<void> {
    const { board } = this.#namespaces;
    this.#namespaces.start("sshd", board, "/usr/sbin/sshd", "-D", "-e", "-f", join(this.#folder, "sshd_config"));
    const listens = () => expect(this.#namespaces.in(board, "ss", "-Hltn", "sport = :22")).not.toBe("");
    await vi.waitFor(listens, { timeout: 5_000 });
  }

  /** Ends the server and all its connections. */
  async stop(): Promise<void> {
    await this.#namespaces.stop("sshd");
    this.#endSessions();
  }

  async dispose(): Promise<void> {
    await this.stop();
    process.env["PATH"] = this.#path;
    await this.#namespaces.dispose();
    rmSync(this.#folder, { recursive: true, force: true });
  }

  #endSessions(): void {
    const { board } = this.#namespaces;
    const pids = execFileSync("ip", ["netns", "pids", board], { encoding: "utf8" }).trim().split("\n");
    for (const pid of pids.map(Number).filter((each) => each > 1)) {
      // The process may have ended since.
      const name = spawnSync("ps", ["-o", "comm=", "-p", String(pid)], { encoding: "utf8" }).stdout;
      if (name.startsWith("sshd")) process.kill(pid, "SIGKILL");
    }
  }
}

function peerOf(
  namespaces: Namespaces,
  { unplugged, silent }: Pick<CutterPeer["troubles"], "unplugged" | "silent">,
): CutterPeer {
  return {
    look: (each) => namespaces.look(each),
    change: (each, state) => {
      const isCut = state === "both";
      for (const set of ["cut_incoming", "cut_outgoing"]) {
        const element = `{ "${each.name === "uplink" ? "eth0" : "eth1"}" }`;
        const add = `add element inet adrift ${set} ${element}`;
        namespaces.in(
          namespaces.board,
          "nft",
          `${add}; ${isCut ? "" : `delete element inet adrift ${set} ${element}`}`,
        );
      }
    },
    troubles: { unplugged, silent, slow: null, wrong: null },
    leaseMsMin: 1_000,
    dispose: () => namespaces.dispose(),
  };
}

async function withNamespaces(run: (namespaces: Namespaces) => Promise<void>): Promise<void> {
  const namespaces = await Namespaces.make();
  try {
    await run(namespaces);
  } finally {
    await namespaces.dispose();
  }
}

function cable(name: string): Cable {
  const found = firewallBench.cables.find((each) => each.name === name);
  if (found === undefined) throw new Error(`There is no cable ${name}.`);
  return found;
}
