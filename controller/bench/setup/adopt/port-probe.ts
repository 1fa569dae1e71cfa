/**
 * Tries real connections between machines. On a Pi this uses Perl, which every Debian system has, while Node may be missing. A
 * refusal proves nothing without a listener, since a firewall may reject packets as well as drop them.
 */

import { once } from "node:events";
import { connect } from "node:net";
import { addressesOf } from "../../../../device/mqtt/host-names.ts";
import { inTime } from "../../../base/in-time.ts";
import { patient } from "../../../base/patience.ts";

/** Runs a command on a machine, and returns its output. @throws {BenchFailure} */
export type Run = (command: readonly string[]) => Promise<string>;

/** A TCP port of a machine. */
export type Endpoint = { readonly host: string; readonly port: number };

/** An attempt to connect. `address` is what the host resolved to, and `null` if it did not resolve. */
export type Attempt = Endpoint & { readonly address: string | null; readonly isOpen: boolean };

/** Enough for a lost SYN to be sent again twice. */
const connectSecondsMax = 4;
const lookupSecondsMax = 12;
const listenSecondsMax = 120;

/**
 * Listens on each address and port that is free, or becomes free; a running board answers on its own. The kernel completes the
 * connections. The listener ends with the calling shell, so that an interrupted adoption leaves no port in use.
 */
const listener = String.raw`
  use IO::Socket::INET;
  my ($seconds, $addresses, @ports) = @ARGV;
  my %sockets;
  sub takeFreePorts {
    for my $address (split(" ", $addresses)) {
      $sockets{"$address:$_"} ||= IO::Socket::INET->new(LocalAddr => "$address:$_", Listen => 128, ReuseAddr => 1) for @ports;
    }
  }
  takeFreePorts();
  my $shell = getppid();
  if (my $child = fork() // die "fork: $!") { print "listener=$child\n"; exit; }
  close(STDOUT);
  close(STDERR);
  alarm($seconds);
  while (kill(0, $shell)) {
    select(undef, undef, undef, 0.02);
    takeFreePorts();
  }`;

/** Connects to all endpoints at once, and prints a line for each: its position, its address, and 1 if it is open. */
const dialer = String.raw`
  use IO::Socket::IP;
  my ($lookupSeconds, $connectSeconds, @endpoints) = @ARGV;
  for my $at (0 .. $#endpoints) {
    next if fork() // die "fork: $!";
    my ($host, $port) = split(" ", $endpoints[$at]);
    my $lookup = 'getent ahostsv4 "$0" || getent ahostsv4 "$0"';
    open(my $found, "-|", "timeout", $lookupSeconds, "sh", "-c", $lookup, $host) or die "getent: $!";
    my ($address) = (<$found> // "-") =~ /^(\S+)/;
    my $isOpen = $address ne "-" && IO::Socket::IP->new(PeerHost => $address, PeerPort => $port, Timeout => $connectSeconds);
    print "attempt=$at $address ", $isOpen ? 1 : 0, "\n";
    exit;
  }
  1 while wait() > 0;`;

/** Sends an mDNS query. The kernel delivers a copy to the sender, through the same rules as a packet from the network. */
const mdnsEcho = String.raw`
  use IO::Select;
  use IO::Socket::INET;
  use Socket qw(IPPROTO_IP IP_ADD_MEMBERSHIP pack_ip_mreq);
  my $group = inet_aton("224.0.0.251");
  my $socket = IO::Socket::INET->new(Proto => "udp", LocalAddr => "224.0.0.251:5353", ReuseAddr => 1) or exit;
  setsockopt($socket, IPPROTO_IP, IP_ADD_MEMBERSHIP, pack_ip_mreq($group, INADDR_ANY)) or exit;
  my $query = pack("n6 (C/a)3 n2", 0, 0, 1, 0, 0, 0, "adrift-$$", "local", "", 1, 1);
  send($socket, $query, 0, pack_sockaddr_in(5353, $group)) or $!{EPERM} or exit;
  my $until = time() + 2;
  while (time() < $until && IO::Select->new($socket)->can_read(1)) {
    recv($socket, my $packet, 512, 0);
    exit if $packet eq $query;
  }
  print "dropped\n";`;

/** Makes ports answer on these IPv4 addresses, and returns the function that ends it. @param run a child of a lasting shell */
export async function listenOn(
  run: Run,
  addresses: readonly string[],
  ports: readonly number[],
): Promise<() => Promise<void>> {
  const output = await run(perl(listener, [patient(listenSecondsMax), addresses.join(" "), ...ports]));
  const [, pid = ""] = /^listener=(\d+)$/m.exec(output) ?? [];
  return async () => void (await run(["sh", "-c", 'kill "$0" || true', pid]));
}

/** Connects from a Pi. The result lacks the endpoints on which it has not reported. */
export async function dialFrom<E extends Endpoint>(
  run: Run,
  endpoints: readonly E[],
): Promise<readonly (E & Attempt)[]> {
  if (endpoints.length === 0) return [];
  const words = endpoints.map(({ host, port }) => `${host} ${port}`);
  const output = await run(perl(dialer, [patient(lookupSecondsMax), patient(connectSecondsMax), ...words]));
  return endpoints.flatMap((endpoint, at) => {
    const [, address, isOpen] = new RegExp(`^attempt=${at} (\\S+) ([01])$`, "m").exec(output) ?? [];
    return address === undefined
      ? []
      : [{ ...endpoint, address: address === "-" ? null : address, isOpen: isOpen === "1" }];
  });
}

/** Connects from this machine. */
export async function dialFromHere({ host, port }: Endpoint): Promise<Attempt> {
  const found = await inTime(
    addressesOf(host).catch(() => null),
    patient(lookupSecondsMax * 1_000),
  );
  const address = found?.find(({ family }) => family === 4)?.address ?? null;
  if (address === null) return { host, port, address, isOpen: false };
  const socket = connect(port, address);
  const connecting = once(socket, "connect").catch(() => null);
  const isOpen = (await inTime(connecting, patient(connectSecondsMax * 1_000))) !== null;
  socket.destroy();
  return { host, port, address, isOpen };
}

/** Whether a Pi's own firewall drops mDNS. A lookup does not show it, since answers stay in caches for two minutes. */
export async function dropsMdns(run: Run): Promise<boolean> {
  return (await run(perl(mdnsEcho, []))).split("\n").includes("dropped");
}

function perl(script: string, words: readonly (string | number)[]): readonly string[] {
  return ["perl", "-e", script, "--", ...words.map(String)];
}
