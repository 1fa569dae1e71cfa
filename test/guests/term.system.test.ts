import { beforeAll, describe, expect, test } from "vitest";
import { lacks } from "../parts.fixture.ts";
import { homeParts } from "./home.fixture.ts";
import { Writers } from "./running-writers.fixture.ts";
import { useHome } from "./steps.fixture.ts";

const boards = ["one", "two", "three", "four", "five"];
const comment = "# Ask Ada before you unplug these.";

/** Addresses change hands in this test, so Ada's SSH remembers no host keys. */
const sshConfiguration = `Host 192.168.1.*
  IdentityFile ~/.ssh/pis
  StrictHostKeyChecking no
  UserKnownHostsFile /dev/null`;

describe.skipIf(lacks(...homeParts))("a term with Pis, without an edit by hand, while clients write", () => {
  const home = useHome([...boards, "spare"]);
  let writers: Writers;

  /** `current` is a link to the folder that Ada uses. */
  const type = (line: string) => home.type(`cd current; ${line}`);

  async function start(hostname: string): Promise<void> {
    await home.startOwned({ hostname, user: "pi", key: home.ownersKey() });
  }

  async function loginsOn(names: readonly string[]): Promise<string> {
    const addresses = await Promise.all(names.map((name) => home.guest(name).address()));
    return addresses.map((address) => `pi@${address}`).join(" ");
  }

  /** Presses Ctrl-C when the command prints `moment`, and repeats it. Returns what the first attempt has printed. */
  async function adopt(names: readonly string[], options: string, moment: RegExp): Promise<string> {
    const line = `adrift adopt ${await loginsOn(names)} ${options}`;
    const { status, screen } = await home.attempt(`cd current; ${line}`, moment);
    expect(status, screen).toBe(130);
    await type(line);
    return screen;
  }

  /** Checks that the command has left just these voters, and waits until the clients are served. */
  async function expectVoters(names: readonly string[]): Promise<void> {
    const { members } = JSON.parse(await type("adrift members --json --timeout 30s"));
    const voters = names.toSorted().map((board) => ({ board, role: "voter", isUp: true }));
    expect(members.slice(0, names.length)).toMatchObject(voters);
    expect(members.slice(names.length)).not.toContainEqual(expect.objectContaining({ member: expect.any(String) }));
    await writers.expectProgress();
  }

  beforeAll(async () => {
    home.mirrorNode();
    await home.type(
      `mkdir first second; ln -s first current; sed -i '1i ${sshConfiguration.replaceAll("\n", "\\n")}' ~/.ssh/config`,
    );
    writers = await Writers.start(home, "/home/ada/pis/current");
    await Promise.all(boards.map(start));
  });

  test("two Pis form a cluster", async () => {
    await adopt(["one", "two"], "", /two: installing/);
    await type(`echo '${comment}' >>bench.yaml`);
    await expectVoters(["one", "two"]);
  });

  test("three more become voters", async () => {
    await adopt(["three", "four", "five"], "", /restarting with the new list/);
    await expectVoters(boards);
  });

  test("when all get other addresses, mostly each other's, then they return", async () => {
    let free = "192.168.1.60";
    for (const guest of boards.map((name) => home.guest(name))) {
      const former = await guest.address();
      await guest.reserve(free);
      await guest.sh("nmcli device disconnect eth0; nmcli device connect eth0");
      expect(await guest.address()).toBe(free);
      free = String(former);
    }
    await adopt(boards, "", /three: installing/);
    await expectVoters(boards);
  });

  test("a spare Pi takes the place of a dead one", async () => {
    await home.guest("two").cutPower();
    await start("spare");
    const screen = await adopt(["spare"], "--replace", /restarting with the new list/);
    expect(screen).toMatch(/→ two, at \S+ replaces that member/);
    await expectVoters(boards);
    expect(await type("cat bench.yaml")).toContain(comment);
  });

  test("from an empty folder, the cluster gets new keys, and the old ones stop working", async () => {
    const pis = boards.map((name) => (name === "two" ? "spare" : name));
    const address = await home.guest("one").address();
    const ssh = `ssh -F none -o StrictHostKeyChecking=no -o BatchMode=yes -i first/keys/ssh/controller.key adrift-admin@${address} true`;
    await home.type(`${ssh} && ln -sfn second current`);
    await adopt(pis, "--new-keys", /three: installing/);
    await expectVoters(boards);
    expect(await home.attempt(ssh)).toMatchObject({
      status: 255,
      screen: expect.stringContaining("Permission denied"),
    });
    // With the new authority's certificate, only the brokers can object.
    const stolen = "cp -r first stolen; cat second/keys/authority.pem >>stolen/keys/authority.pem; cd stolen";
    const { status, screen } = await home.attempt(`${stolen}; adrift get shared`);
    expect([status, screen]).toEqual([1, expect.stringContaining("No broker of adopted could be reached")]);
  });

  test("two members are drained and removed", async () => {
    await adopt(["one", "five"], "--remove", /removing \S+ and/);
    await expectVoters(["two", "three", "four"]);
    expect(await type("cat bench.yaml")).not.toMatch(/\b(?:one|five)\b/);
    expect(await type("adrift doctor")).toMatch(/logins +ok/);
  });

  test("the history is valid, and every acknowledged write is there", () => writers.expectNothingLost());
});
