import { beforeAll, describe, expect, test } from "vitest";
import { lacks } from "../parts.fixture.ts";
import { homeParts } from "./home.fixture.ts";
import { slowly, useHome } from "./steps.fixture.ts";

const boards = ["one", "two"];

/** A script that replaces the firewall with one that admits SSH, and then applies these rules. */
function firewall(...rules: readonly string[]): string {
  const all = ["ct state established accept", "iif lo accept", "tcp dport 22 accept", ...rules];
  const chain = `chain input { type filter hook input priority 0; policy drop; ${all.join("; ")}; }`;
  return `nft flush ruleset; nft 'table inet filter { ${chain}; }'`;
}

describe.skipIf(lacks(...homeParts))("two Pis with the usual obstacles", () => {
  const home = useHome(boards);
  const [one, two] = [home.guest("one"), home.guest("two")];
  const admitMdns = "udp dport 5353 accept";

  /** Runs the one command that a screen advises. */
  async function follow(screen: string, name: string): Promise<void> {
    const commands = screen.match(/(?<=: )sudo .*/g);
    expect(commands, screen).toHaveLength(1);
    await home.guest(name).sh(String(commands));
  }

  async function rename(name: string): Promise<void> {
    await two.sh(`hostnamectl hostname ${name}; systemctl restart avahi-daemon`);
    await awaitLogin(name);
  }

  async function awaitLogin(name: string): Promise<void> {
    await expect.poll(async () => (await home.attempt(`ssh pi@${name}.local true`)).status, slowly).toBe(0);
  }

  async function nameAfterReboot(): Promise<string> {
    await two.cutPower();
    await two.switchOn();
    const name = (
      await two.sh("systemctl start multi-user.target; cloud-init status --wait >&2 || true; hostname")
    ).trim();
    await awaitLogin(name);
    return name;
  }

  beforeAll(async () => {
    const key = home.ownersKey();
    await Promise.all(boards.map((hostname) => home.startOwned({ hostname, user: "pi", key })));
    home.mirrorNode();
    await home.type("printf 'IdentityFile ~/.ssh/pis\\nStrictHostKeyChecking accept-new\\n' >~/.ssh/config");
  });

  test("a name that cloud-init undoes gets a warning, and survives a reboot after the advised command", async () => {
    await rename("attic");
    const plan = "adrift adopt pi@one.local pi@attic.local --dry-run";
    const screen = await home.type(plan);
    expect(screen).toContain("cloud-init changes its host name to two, and attic.local stops resolving");
    expect(await home.type(`adrift adopt pi@${await two.address()} --dry-run`)).not.toContain("next boot");
    expect(await nameAfterReboot()).toBe("two");

    await rename("attic");
    await follow(screen, "two");
    expect(await home.type(plan)).not.toContain("next boot");
    expect(await nameAfterReboot()).toBe("attic");
  });

  test.each(["drop", "reject"])("a firewall that admits only SSH (%s) is named, and its advice works", async (rule) => {
    await two.sh(firewall(rule));
    const adopt = `adrift adopt pi@one.local pi@${await two.address()}`;
    const { status, screen } = await home.attempt(adopt);
    expect(screen).toContain("A firewall blocks TCP port 8883 from this computer and one, and mDNS");
    expect([status, await home.type("ls"), await two.sh("ls /opt")]).toEqual([
      64,
      expect.not.stringContaining("bench"),
      "",
    ]);
    await follow(screen, "two");
    expect(await home.type(`${adopt} --dry-run`)).not.toContain("firewall");
  });

  test("a firewall that admits only the laptop is found from a member that is not named", async () => {
    await home.type("adrift adopt pi@one.local");
    await two.sh(firewall(admitMdns, `ip saddr ${await home.guest("laptop").address()} accept`));
    const { screen } = await home.attempt("adrift adopt pi@attic.local");
    expect(screen).toContain("pi@attic.local: A firewall blocks TCP port 8883 from one.");
    await two.sh("nft flush ruleset");
  });

  test("a member's own firewall is named while its board runs", async () => {
    await one.sh(firewall(admitMdns));
    const { screen } = await home.attempt("adrift adopt pi@attic.local");
    expect(screen).toContain("one: A firewall blocks TCP port 8883 from this computer and attic.");
    await follow(screen, "one");
  });

  test("when a firewall starts after the plan, then the wait shows its reason, and ends with the port", async () => {
    const dropIn = "/etc/systemd/system/adrift.service.d/firewall.conf";
    await two.sh(`cat >/root/firewall <<'END'\n${firewall(admitMdns)}\nEND
      printf '[Service]\\nExecStartPre=+sh /root/firewall\\n' | install -D -m 644 /dev/stdin ${dropIn}`);
    const { status, screen } = await home.attempt("adrift adopt pi@attic.local");
    expect(screen).toMatch(/^waiting: attic .*A firewall blocks TCP port 8883 from this computer and one/ms);
    expect(status).toBe(1);
    await two.sh(`rm ${dropIn}`);
    await follow(screen, "two");
    await home.type("adrift adopt pi@attic.local");
  });

  test("a stuck holder of the installer's lock is named, and the removal gives up and leaves no waiting step", async () => {
    await two.sh(
      "systemd-run --service-type=notify -p NotifyAccess=all flock /run/adrift-adopt.lock sh -c 'systemd-notify --ready; sleep infinity'",
    );
    const { status, screen } = await home.attempt("adrift adopt --remove pi@attic.local");
    expect(screen).toMatch(/: waiting for another installation .*sleep infinity.*without progress, gave up/s);
    expect(status).toBe(1);
    await expect.poll(() => two.sh("pgrep -c -x flock"), slowly).toBe("1\n");
  });
});
