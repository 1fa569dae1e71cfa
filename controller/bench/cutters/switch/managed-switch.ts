/** The interface between the driver `switch` and the management protocols. */

/** The access to a managed switch. */
type SwitchAccess<Session> = {
  /** Begins a message: `The switch at 192.168.7.2`. */
  readonly name: string;
  /** Lets `use` make requests until the signal is aborted. @throws {CutterFailure} */
  connect<Result>(signal: AbortSignal, use: (session: Session) => Promise<Result>): Promise<Result>;
};

/** The access to its ports. `close` ends a connection that is kept between calls. */
export type ManagedSwitch = SwitchAccess<SwitchSession> & { close(): void };

/** A management protocol. Everything is read from the switch. */
export type SwitchSession = {
  /** Finds a port by its label. @throws {CutterFailure} that lists the labels if there is no such port */
  find(label: string): Promise<SwitchPort>;
  /** Whether each of these ports has a link. Leaves out ports that cannot be read. */
  links(labels: readonly string[]): Promise<ReadonlyMap<string, boolean>>;
  /**
   * The PoE outlets that are switched on and may belong to a port, and whether each delivers power.
   *
   * @param outlet the port's outlet, if the bench's file names it
   */
  feeds(port: SwitchPort, outlet: string | null): Promise<ReadonlyMap<string, boolean>>;
  setOpen(port: SwitchPort, open: boolean): Promise<void>;
  /** Whether the switch has its own address on this port. */
  isManagedOver(port: SwitchPort): Promise<boolean>;
  identify(): Promise<SwitchIdentity>;
};

/** A port. It may be open without a link to a device at the other end. */
export type SwitchPort = {
  readonly label: string;
  readonly id: string;
  readonly isOpen: boolean;
  readonly hasLink: boolean;
};

export type SwitchIdentity = {
  /** Product, version and address in one line. */
  readonly device: string;
  /** The labels of its ports. */
  readonly labels: readonly string[];
  /** The port or other interface with the switch's address; `null` if the switch does not report it. */
  readonly managementLabel: string | null;
  readonly remarks: readonly string[];
};

/** The access to the PoE outlets of a switch. */
export type PoeSwitch = SwitchAccess<PoeSession>;

/** A management protocol. Outlets are named as in the bench's file. */
export type PoeSession = {
  /** @throws {CutterFailure} that lists the outlets if there is no such outlet */
  isOn(channel: string): Promise<boolean>;
  /** Whether a device draws power from the outlet; `null` if the switch does not report it. */
  delivers(channel: string): Promise<boolean | null>;
  /** @throws {CutterFailure} if `turn` would refuse the outlet because of its settings */
  checkMode?(channel: string): Promise<unknown>;
  turn(channel: string, to: "on" | "off"): Promise<void>;
  /** @throws {CutterFailure} if the switch has no outlets */
  identify(): Promise<{ readonly device: string; readonly outlets: readonly string[] }>;
};
