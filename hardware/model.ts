/**
 * A bench with all defaults filled in and all names resolved.
 *
 * The cables form a graph. Its nodes are the boards, the brokers' own machines, the switches and the controller. Only
 * switches forward frames, so a board with two cables does not connect them.
 */

/** The name of a node: `[a-z][a-z0-9-]*`, unique among boards, brokers and switches. */
export type NodeName = string;

/** The node of the controller's laptop, on which clients run. The name is reserved. */
export const controllerNode: NodeName = "controller";

/** The complete description of a bench. */
export type Bench = {
  readonly name: string;
  /** The cluster's name in MQTT topics (`adrift/<cluster>/...`). */
  readonly cluster: string;
  readonly timing: Timing;
  /** An experiment's own setting wins. Missing: the leader pushes. */
  readonly raft?: { readonly replication: Replication } | undefined;
  /** Missing: emulated hardware acts at once. */
  readonly delays?: Delays | undefined;
  /** The size beyond which the state may not grow. Missing: what the smallest board's memory allows. */
  readonly quotaMegabytes?: number | undefined;
  /** Whether learners' programs on a rack may use its network. */
  readonly allowNetwork?: boolean | undefined;
  /** The protocols of other systems that boards serve, by name; `null`: closed. Missing: the kind of bench decides. */
  readonly protocols?: Readonly<Record<string, ProtocolChoice | null>> | undefined;
  readonly boards: readonly Board[];
  readonly brokers: readonly Broker[];
  readonly switches: readonly Switch[];
  readonly cables: readonly Cable[];
  /** All cutters that are declared or used by a cable. */
  readonly cutters: readonly Cutter[];
  /** The devices that can switch off boards. This cuts no cable. */
  readonly powerSources: readonly PowerSource[];
  readonly controller: Controller;
  /** Missing: the default for an Uno. */
  readonly panel?: Panel | undefined;
};

/** Whether the leader pushes entries to its followers, or they pull them. */
export type Replication = "push" | "pull";

/** An enabled protocol, as written: the protocol itself has the defaults. */
export type ProtocolChoice = { readonly port: number | null; readonly settings: Readonly<Record<string, unknown>> };

/** The control panel: an Arduino with StandardFirmata. A part is missing if it has no pin. */
export type Panel = {
  /** `null`: the only USB serial port that the bench does not use otherwise. */
  readonly serialPort: string | null;
  /** The pins of the first boards' buttons and LEDs, in the order of the boards. */
  readonly buttons: readonly PanelPin[];
  readonly leds: readonly PanelPin[];
  readonly knob: string | null;
  readonly servo: PanelPin | null;
};

/** A pin as it is printed on the Arduino: `7`, or `A0`. */
export type PanelPin = number | string;

/** Raft's timers. Each election timeout is random, from `electionMinMs` to `electionMaxMs`. */
export type Timing = {
  readonly heartbeatMs: number;
  readonly electionMinMs: number;
  readonly electionMaxMs: number;
  /** The interval between small appends to a follower that commits do not need; 0: no batches. Missing: 10 ms. */
  readonly batchMs?: number | undefined;
};

/** The delays of real hardware, for benches that emulate it. A rack has its own, and ignores these. */
export type Delays = {
  /** From the return of a board's power to the start of its process. */
  readonly bootMs: number;
  /** From the heal of a cable to its link: a random time from 60% of this to all of it. */
  readonly linkMs: number;
  /** A cutter or a power source carries out a command after a random time up to this. */
  readonly switchingMs: number;
  /** The share of their commands that have no effect, and time out. */
  readonly timeoutPercent: number;
};

/** A machine that runs one Raft node. */
export type Board = {
  readonly name: NodeName;
  /** The broker from which it receives its messages. */
  readonly inbox: NodeName;
  /** Its host name or IP address on a rack; `null` on benches that create their boards. */
  readonly address: string | null;
  /** The outlet that feeds it. */
  readonly power: PowerOutlet | null;
  /** The controller's serial port at the board's console, such as `/dev/ttyUSB0`. */
  readonly console: string | null;
};

/** An MQTT broker. */
export type Broker = {
  readonly name: NodeName;
  /** The board on which it runs, or its own name if it has its own machine. */
  readonly node: NodeName;
  /** `host` or `host:port` on a rack; `null` on benches that create their brokers. */
  readonly address: string | null;
};

export type Switch = {
  readonly name: NodeName;
  /** The labels of its ports, as on its front or in its `ifName`: the declared ones, or those that cables use. */
  readonly ports: readonly string[];
};

/** A port for one end of a cable. */
export type Port = {
  readonly node: NodeName;
  /** For a switch, a label of its `ports`; for a board or a broker's machine, its network interface, usually `eth0`. */
  readonly port: string;
};

/** A link between two ports. */
export type Cable = {
  readonly name: string;
  readonly ends: readonly [Port, Port];
  readonly cutter: CableCutter;
  readonly speedMbps: number;
};

/** The cutter that opens a cable, and its channel (a relay, a pin, a line) if it has several. */
export type CableCutter = { readonly name: string; readonly channel: string | null };

/** A device or method that can open cables. */
export type Cutter = { readonly name: string } & CutterSettings;

/** The driver of a cutter and its settings. */
export type CutterSettings =
  /** Relays on a microcontroller with Firmata or Adrift's firmware; a cable's channel is the pin or the relay. */
  | { readonly driver: "relay"; readonly serialPort: string; readonly firmware: "firmata" | "adrift" }
  /** A USB relay board of the LCUS kind; a cable's channel is the relay's number. */
  | { readonly driver: "usb-relay"; readonly serialPort: string }
  /** A managed switch that closes its own ports. */
  | ({
      readonly driver: "switch";
      readonly switch: NodeName;
      /** Ports that are never closed: the uplink, and the port over which the switch is managed. */
      readonly protectedPorts: readonly string[];
    } & SwitchManagement)
  /** Lines of a GPIO chip, named by its label; a cable's channel is the line's number. */
  | {
      readonly driver: "gpio";
      readonly chip: string;
      /** Whether a relay opens its cable while the line is low. */
      readonly activeLow: boolean;
      /** The machine with the chip, reached by SSH; `null` for this one. */
      readonly host: string | null;
    }
  /** Drop rules on the boards, set by SSH as this user (`null`: SSH's default). Supports one-way cuts. */
  | { readonly driver: "firewall"; readonly user: string | null }
  /** The embedded brokers withhold messages between boards, for partitions that no cable can cause. */
  | { readonly driver: "broker" }
  /** A person is asked to pull the cable. */
  | { readonly driver: "hand" }
  /** The bench's own method: in the simulator, a forwarder of local processes, or a virtual machine's network card. */
  | { readonly driver: "virtual" };

/** Access to a managed switch. The password is in a separate file, so that stored runs do not contain it. */
export type SwitchManagement = {
  readonly protocol: "snmp-v3" | "snmp-v2c" | "mikrotik";
  /** `host` or `host:port`. */
  readonly address: string;
  /** `null` for SNMP v2c, which has no users. */
  readonly user: string | null;
  /**
   * A file with the password, or with the community for SNMP v2c. For SNMP v3, a second line may contain a separate
   * pass-phrase for privacy. A relative path starts at the folder of the bench's file.
   */
  readonly passwordFile: string;
  /** The algorithms of an SNMP v3 user. One that is left out is found by trying. */
  readonly authentication?: "md5" | "sha1" | "sha224" | "sha256" | "sha384" | "sha512" | undefined;
  readonly privacy?: "des" | "aes" | "aes256" | "aes256-cisco" | "none" | undefined;
};

/** An outlet of a power source. */
export type PowerOutlet = { readonly name: string; readonly channel: string };

/** A device that can switch boards off and on. */
export type PowerSource = { readonly name: string } & PowerSettings;

/** The driver of a power source and its settings. */
export type PowerSettings =
  /** Power over Ethernet from a switch; an outlet is a port's number, `group.port`, or on a MikroTik a port's name. */
  | ({ readonly driver: "poe" } & SwitchManagement)
  /** A USB hub with switchable ports, controlled by uhubctl; an outlet is the port's number. */
  | { readonly driver: "usb-hub"; readonly location: string };

export type CutterDriver = CutterSettings["driver"];

/** The laptop that runs experiments and clients. Its own links are never cut. */
export type Controller = {
  /** The switches to which it is connected. */
  readonly switches: readonly NodeName[];
};
