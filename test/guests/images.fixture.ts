/** Images of cards for guests. Only their boot partitions have content. */

import { execFileSync } from "node:child_process";
import { makeStockImage } from "../../controller/bench/setup/cards/stock-card.fixture.ts";

/** The password of all accounts that people use. */
export const password = "it's $ecret";

/** The effective settings of pi-gen's `stage1/00-boot-files` and `stage2/04-cloud-init`, with its spelling of `instance_id`. */
const stockFiles = {
  "config.txt": "auto_initramfs=1\narm_64bit=1\n",
  "cmdline.txt": "console=serial0,115200 console=tty1 root=PARTUUID=1234abcd-02 rootwait resize\n",
  "meta-data": "dsmode: local\ninstance_id: rpios-image\n",
  "user-data": "#cloud-config\n",
  "network-config": "# Only comments.\n",
};

/** What an owner enters in Raspberry Pi Imager. `key` is a public key for SSH. */
export type Owner = { readonly hostname: string; readonly user: string; readonly key?: string };

/** Makes an image like the download of Raspberry Pi OS Lite, with room for Node. */
export function makeDownloadedImage(path: string): void {
  makeStockImage(path, stockFiles, 96 << 20);
}

/** Makes an image with SSH and an account, whose sudo asks for the password. */
export function makeOwnersImage(path: string, { hostname, user, key }: Owner): void {
  const hash = execFileSync("openssl", ["passwd", "-6", password], { encoding: "utf8" }).trim();
  const account = { name: user, groups: "sudo", lock_passwd: false, hashed_passwd: hash };
  const settings = {
    hostname,
    manage_etc_hosts: true,
    users: [key === undefined ? account : { ...account, ssh_authorized_keys: [key] }],
    ssh_pwauth: key === undefined,
    // Debian's cloud-init does not know the dialog for a first user.
    bootcmd: ["systemctl disable --now --no-block userconfig.service"],
    runcmd: [`usermod --shell /bin/bash ${user}`, "systemctl enable --now ssh.service"],
  };
  makeStockImage(path, { ...stockFiles, "user-data": `#cloud-config\n${JSON.stringify(settings)}\n` });
}
