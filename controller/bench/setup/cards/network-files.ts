/** A board's address, for the two programs that manage the network of a system. */

/** Every address is on a /24 network, which the boards share with the controller. */
export const prefixLength = 24;

/**
 * DHCP without a time limit, and a link-local address, so that boards on a switch without a router find each other by mDNS.
 * NetworkManager's files have numbers for "infinity" and "enabled".
 */
const automaticAddress = "method=auto\ndhcp-timeout=2147483647\nlink-local=3";

/** NetworkManager never rewrites a keyfile, unlike those of netplan, which a power cut can leave empty. */
export function networkManagerFile(address: string | null, card: string): string {
  const uuid = card.replace(/^(.{8})(.{4})(.{4})(.{4})(.{12}).*$/, "$1-$2-$3-$4-$5");
  return `[connection]
id=adrift
uuid=${uuid}
type=ethernet
autoconnect-priority=100

[ipv4]
${address === null ? automaticAddress : `method=manual\naddress1=${address}/${prefixLength}`}

[ipv6]
method=link-local
`;
}

/** For systemd-networkd, on the image of Adrift. */
export function networkdFile(address: string): string {
  return `[Match]
Type=ether

[Network]
Address=${address}/${prefixLength}
LinkLocalAddressing=yes
ConfigureWithoutCarrier=yes
`;
}
