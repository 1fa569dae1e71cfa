import { expect, test } from "vitest";
import { type BootState, losesHostsEntry, nameAfterBoot } from "./host-names.ts";

const userData = (settings: string): readonly string[] => [`#cloud-config\nmanage_etc_hosts: true\n${settings}`];
const system = "preserve_hostname: false\ncloud_init_modules: [set_hostname, update_hostname, update_etc_hosts]";
const kernel = ["rootwait ds=nocloud;i=imager-1"];

/** A Pi that Imager has named `one`, and its owner `alpha`. */
function renamed(changes: BootState["files"] = {}): BootState {
  const files = {
    hostName: ["alpha\n"],
    hosts: ["127.0.1.1 one one\n192.168.1.7 two # not three\n"],
    system: [system],
    userData: userData("hostname: one"),
    cachedUserData: userData("hostname: one"),
    instance: ["imager-1\n"],
    lastSet: ['{ "fqdn": "one", "hostname": "one" }'],
    lastUpdate: ["one\n"],
  };
  return { hasCloudInit: true, files: { ...files, ...changes } };
}

test.each<[string, BootState["files"], string]>([
  ["a new name", {}, "one"],
  ["no new name", { hostName: ["one"] }, "one"],
  ["the new name on the card too", { userData: userData("hostname: alpha") }, "alpha"],
  ["the same, but cached user-data", { userData: userData("hostname: alpha"), kernel }, "one"],
  ["a new name only on the card", { hostName: ["one"], userData: userData("hostname: beta") }, "beta"],
  [
    "preserve_hostname only on the card, which is read too late",
    { userData: userData("preserve_hostname: true") },
    "one",
  ],
  ["preserve_hostname in cloud.cfg.d", { system: [system, "preserve_hostname: yes"] }, "alpha"],
  ["user-data without a name", { userData: userData(""), cachedUserData: userData("") }, "alpha"],
  ["user-data with a full name", { cachedUserData: userData("hostname: one\nfqdn: one.home.arpa") }, "alpha"],
  ["cloud-init=disabled", { kernel: ["rootwait cloud-init=disabled\n"] }, "alpha"],
  ["user-data that is not YAML", { userData: userData("hostname: [") }, "one"],
  ["user-data with an unknown alias", { userData: userData("password: *secret") }, "one"],
])("given %s, then the name after a boot is known", (_, changes, name) => {
  expect(nameAfterBoot(renamed(changes))).toBe(name);
});

test("without cloud-init, both the name and /etc/hosts stay", () => {
  const state = { ...renamed(), hasCloudInit: false };
  expect([nameAfterBoot(state), losesHostsEntry(state, "two")]).toEqual(["alpha", false]);
});

test("manage_etc_hosts removes the entries that its template lacks", () => {
  expect(["two", "three"].map((host) => losesHostsEntry(renamed(), host))).toEqual([true, false]);
  expect(losesHostsEntry(renamed({ hostsTemplate: ["192.168.1.7 two"] }), "two")).toBe(false);
});
