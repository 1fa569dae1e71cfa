/** `adrift adopt` on machines in namespaces, with real ssh, sshd, sudo and accounts. Only systemd is a stand-in. */

import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { lacks } from "../parts.fixture.ts";
import { boardNames, Classroom, classroomParts } from "./classroom.fixture.ts";
import { checkout } from "./machine.fixture.ts";

const password = " it's $ecret\\n ü";
const logins = "kitchen ada-2@192.168.7.12 ada-2@192.168.7.13";
const adopt = `npx adrift adopt ${logins} --node ~/node.tar.gz`;
const unattended = "--yes --sudo-password-stdin <~/passwords";
const sshConfiguration = `Host kitchen
  HostName 192.168.7.11
  Port 2222
  User ada-2
Host *
  RemoteCommand tmux attach
  RequestTTY force
  StrictHostKeyChecking accept-new`;
const ownersSettings = `hostname; id ada-2; ip -4 -brief address; sshd -T -C user=ada-2; sudo -l -U ada-2
  cat /etc/hosts /etc/fstab /etc/ssh/ssh_host_*.pub /home/ada-2/.ssh/authorized_keys`;
/** The boards see the checkout, which may be in one of these folders. */
const traces = `find /etc /opt /usr/local/lib /usr/lib/sysusers.d /var/lib /tmp -maxdepth 3 -samefile '${checkout}' -prune -o -name '*adrift*' -prune`;

// The tests are the steps of one visit, in their order.
describe.skipIf(lacks(...classroomParts))("given three running Pis with their owner's settings", () => {
  let room: Classroom;
  let before: readonly string[];
  const onAll = (script: string): readonly string[] => boardNames.map((name) => room.board(name).sh(script));
  const bootRecordOf = (name: string): string => room.board(name).sh("cat /var/lib/adrift/log/boot");

  async function type(line: string, expected = 0, passwords: readonly string[] = []): Promise<string> {
    const { status, screen } = await room.type(line, passwords);
    expect(status, screen).toBe(expected);
    return screen;
  }

  async function untilDone(command: string): Promise<string> {
    return await type(`for _ in $(seq 10); do npx adrift ${command} --bench bench.yaml && exit; sleep 1; done; false`);
  }

  beforeAll(async () => {
    room = await Classroom.create();
    const node = `node-v26.1.0-linux-${process.arch}`;
    const key = room.laptop.sh(`cd /home/teacher; mkdir .ssh my-rack other
      ssh-keygen -q -t ed25519 -N '' -f .ssh/id_ed25519; cat .ssh/id_ed25519.pub
      echo '${sshConfiguration}' >.ssh/config
      printf '#!/bin/sh\\nexec ${process.execPath} "$@"\\n' | install -D /dev/stdin ${node}/bin/node
      tar --owner=1000 -czf node.tar.gz ${node}
      cat >passwords <<'END'\n${password}\n${password}\nthird\nEND
      chown -R teacher .`);
    for (const [at, name] of boardNames.entries()) {
      room.board(name).sh(`hostname raspberrypi; echo '127.0.1.1 raspberrypi' >>/etc/hosts
        ip address add 192.168.7.1${at + 1}/24 dev eth0
        useradd --create-home --groups sudo --shell /bin/bash ada-2; cd /home/ada-2
        chpasswd <<'END'\nada-2:${at < 2 ? password : "third"}\nEND
        mkdir .ssh; echo '${key}' >.ssh/authorized_keys
        echo 'printf Willkommen; echo Achtung >&2; umask 077; echo $PPID >connection; export LANGUAGE=de' >.bashrc
        printf 'Port ${at === 0 ? 2222 : 22}\\nAllowUsers ada-2\\nAllowGroups sudo\\nBanner /etc/hosts\\n' >>/etc/ssh/sshd_config
        ssh-keygen -A; systemctl start ssh
        until ss -Hltn | grep -q .; do sleep 0.1; done`);
    }
    room.board("pi-2").sh("ip link add wlan0 up type veth peer radio; ip link set radio up");
    before = onAll(`${ownersSettings}\n${traces} -print`);
  });
  afterAll(() => room?.close());

  test.each([
    [`${adopt} --dry-run ${unattended}`, 0, "may use sudo without a password"],
    [`${adopt} --yes </dev/null`, 64, "kitchen: sudo needs a password"],
    [`head -n 1 ~/passwords | ${adopt} --yes --sudo-password-stdin`, 1, "192.168.7.13: sudo rejects the password"],
    [`${adopt.replace("ada-2@192.168.7.12", "ssh://ada-2@192.168.7.11:2222")} ${unattended}`, 64, "the same machine"],
    [`${adopt.replace("7.13", "7.11")} ${unattended}`, 1, "Connection refused"],
  ])("%s changes nothing", async (line, status, message) => {
    expect(await type(line, status)).toContain(message);
    expect(onAll(`${ownersSettings}\n${traces} -print`)).toEqual(before);
    expect(room.laptop.sh("ls -A /home/teacher/my-rack")).toBe("");
  });

  test("when the installation is interrupted before and after a first log, then a repeat forms the cluster", async () => {
    before = onAll(ownersSettings);
    for (const fault of ["kill -KILL $PPID", '/usr/bin/mv "$@"; kill $(cat /home/ada-2/connection)']) {
      const mv = `#!/bin/sh\nif [ "$2" != /var/lib/adrift/first-log/log ]; then exec /usr/bin/mv "$@"; fi; ${fault}`;
      room.board("pi-2").sh(`echo '${mv}' | install /dev/stdin /usr/sbin/mv`);
      expect(await type(`${adopt} ${unattended}`, 1)).toContain("repeat this command");
      expect(room.board("pi-2").sh("ls /etc/enabled")).not.toContain("adrift");
    }
    room.board("pi-2").sh("rm /usr/sbin/mv");
    const screen = await type(adopt, 0, ["wrong", password, "", "third"]);
    expect(screen).toContain("Wrong password.");
    expect(screen.match(/\S+ is on Wi-Fi/g)).toEqual(["pi-2 is on Wi-Fi"]);
    expect(screen).not.toMatch(/ecret|third/);
    for (const name of boardNames) expect(bootRecordOf(name)).toContain(`"member":"${name}"`);
    await untilDone("put colour green");
  });

  test("the owner's settings stay, root owns Node, and no copy of the keys is left", () => {
    expect(onAll(ownersSettings)).toEqual(before);
    expect(onAll("find /opt/adrift ! -user root; find /tmp -maxdepth 1 -name 'adrift-adopt.*'").join("")).toBe("");
  });

  test("a folder with the same bench but other keys is refused, and a login by password asks once", async () => {
    room.board("pi-3").sh("mv /home/ada-2/.ssh /home/ada-2/keys");
    const line = `cp bench.yaml ../other; cd ../other; npx adrift init; ${adopt} ${unattended}`;
    expect(await type(line, 64, ["third"])).toContain("the data of another cluster");
    room.board("pi-3").sh("mv /home/ada-2/keys /home/ada-2/.ssh");
  });

  test("removal leaves only the data, and can be repeated", async () => {
    await type(`npx adrift adopt --remove ${logins} ${unattended}`);
    await type(`npx adrift adopt --remove ${logins} ${unattended}`);
    expect(await type("npx adrift doctor --bench bench.yaml", 1)).toMatch(/adopt\s+USER@192\.168\.7\.12/);
    const left = room.board("pi-1").sh(`${traces} -newer /etc/os-release -print | sort; ! id adrift-admin 2>/dev/null`);
    expect(left).toBe("/var/lib/adrift\n/var/lib/adrift-authority.pem\n");
    expect(onAll(ownersSettings)).toEqual(before);
  });

  test("when they are adopted again, then the data is back, and a board that has lost it gets no second vote", async () => {
    room.board("pi-3").sh("rm -r /var/lib/adrift");
    await type(`${adopt} ${unattended}`);
    expect(await untilDone("get colour")).toContain("green");
    await expect.poll(() => bootRecordOf("pi-3"), { timeout: 60_000 }).toContain('"member":"pi-3.');
  });

  test("a repeat needs no archive, since the boards have Node", async () => {
    expect(await type(`npx adrift adopt ${logins} ${unattended}`)).toContain(
      `Node: ${process.version}, already installed`,
    );
    expect(await untilDone("get colour")).toContain("green");
  });
});
