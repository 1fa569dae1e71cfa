/** The real client and server, with what users have in their `~/.ssh/config`. */

import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { delimiter, join } from "node:path";
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { useTemporaryFolder } from "../../../../test/folders.fixture.ts";
import { lacks } from "../../../../test/parts.fixture.ts";
import { findSshLogin, recordSshLogin, sshKeyOf } from "../../keys/ssh-logins.ts";
import { createHosts } from "./command-host.ts";

describe.skipIf(lacks("root", "ssh", "sshd"))("commands over SSH", () => {
  const folder = useTemporaryFolder();
  const keys = join(folder, "keys/ssh");
  const otherKeys = [1, 2, 3, 4, 5, 6, 7].map((number) => `other-${number}`);
  const server = createServer({ pauseOnConnect: true }, (socket) => {
    spawn("/usr/sbin/sshd", ["-i", "-f", join(folder, "sshd_config")], { stdio: [socket, socket, "ignore"] });
    socket.destroy();
  });
  const route = () => `HostName 127.0.0.1\nPort ${server.address().port}`;
  const ownLogin = () =>
    `${route()}\nIdentityFile ${keys}/controller.key\nHostKeyAlias pi-1\nUserKnownHostsFile ${keys}/pi-1.known_hosts`;

  beforeAll(async () => {
    recordSshLogin(folder, "pi-1", "root");
    for (const name of otherKeys) sshKeyOf(folder, name);
    writeFileSync(join(folder, "authorized"), sshKeyOf(folder, "controller").publicKey);
    const settings = [`HostKey ${keys}/pi-1.key`, `AuthorizedKeysFile ${folder}/authorized`, `SetEnv HOME=${folder}`];
    writeFileSync(join(folder, "sshd_config"), [...settings, "StrictModes no", "AcceptEnv *"].join("\n"));
    mkdirSync("/run/sshd", { recursive: true, mode: 0o755 });
    // SSH ignores $HOME. A later -F replaces this one, as it replaces the user's file.
    const ssh = execFileSync("which", ["ssh"], { encoding: "utf8" }).trim();
    writeFileSync(join(folder, "ssh"), `#!/bin/sh\nexec ${ssh} -F ${folder}/config "$@"`, { mode: 0o755 });
    await once(server.listen(0, "127.0.0.1"), "listening");
  });
  afterAll(() => server.close());

  let boardCount = 0;

  function boardWith(config: string, login = findSshLogin(folder, "pi-1")) {
    writeFileSync(join(folder, "config"), config);
    vi.stubEnv("PATH", `${folder}${delimiter}${process.env["PATH"]}`);
    vi.stubEnv("ADRIFT_PATIENCE", "10");
    // A process reads the route to each host only once.
    boardCount += 1;
    const host = `127.0.1.${boardCount}`;
    const hosts = createHosts(() => ({ kind: "ssh", host, user: null, ...(login && { login }) }));
    onTestFinished(async () => {
      await hosts.close();
      vi.unstubAllEnvs();
    });
    return hosts.hostOf("pi-1");
  }

  async function expectEcho(board): Promise<void> {
    const result = await board.run(["sh", "-c", 'cat; printf %s "$LC_ALL"'], "a\n", new AbortController().signal);
    expect(result).toEqual({ status: 0, out: "a\n", err: "" });
  }

  const interactive = [
    "RemoteCommand tmux attach",
    "RequestTTY force",
    "PermitLocalCommand yes\nLocalCommand echo hello",
    "ExitOnForwardFailure yes\nLocalForward /absent/socket localhost:1",
    "LogLevel DEBUG",
  ];

  test.each([
    ...interactive,
    "PreferredAuthentications password",
    "HostKeyAlgorithms ssh-rsa",
    "ProxyCommand false",
    "SetEnv LC_ALL=de_DE.UTF-8",
  ])("given %j for all hosts, then the bench's login works", async (setting) => {
    await expectEcho(boardWith(`Host 127.0.1.*\n${route()}\nHost *\n${setting}`));
  });

  test("given more keys in the agent than the server lets a client try, then the bench's login works", async () => {
    const socket = join(folder, "agent");
    const agent = spawn("ssh-agent", ["-D", "-a", socket], { stdio: "ignore" });
    onTestFinished(() => void agent.kill());
    await expect.poll(() => existsSync(socket)).toBe(true);
    vi.stubEnv("SSH_AUTH_SOCK", socket);
    const files = otherKeys.map((name) => `${keys}/${name}.key`);
    execFileSync("ssh-add", ["-q", ...files]);
    const identities = files.map((file) => `IdentityFile ${file}`).join("\n");
    await expectEcho(boardWith(`${identities}\nHost 127.0.1.*\n${route()}`));
  });

  test.each(["gate", "gate,root@door"])("given the jump hosts %s for a board, then they are used", async (jumps) => {
    const config = `Host 127.0.1.*\n${route()}\nProxyJump ${jumps}\nHost gate door\n${ownLogin()}`;
    const onConnection = vi.fn();
    server.on("connection", onConnection);
    await expectEcho(boardWith(config));
    expect(onConnection).toHaveBeenCalledTimes(jumps.split(",").length + 1);
  });

  test.each(interactive)("given %j, then the user's own login works too", async (setting) => {
    await expectEcho(boardWith(`${ownLogin()}\n${setting}`, null));
  });

  test("given a command that is held, when it is ended, then it has finished on the other machine", async () => {
    const board = boardWith(ownLogin(), null);
    const held = board.hold(["sh", "-c", 'touch "$0/held"; cat; touch "$0/released"', folder]);
    await expect.poll(() => existsSync(join(folder, "held"))).toBe(true);
    await held.end();
    expect(await held.ended).toMatchObject({ status: 0 });
    expect(existsSync(join(folder, "released"))).toBe(true);
  });
});
