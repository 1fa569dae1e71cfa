/** What drivers need from the controller. Tests and namespace benches provide their own versions. */

import type { Bench, Cable, NodeName } from "../../../hardware/bench.ts";
import type { SshLogin } from "../keys/ssh-logins.ts";
import type { CircuitState, OpenCutter, PairCutter } from "./cutter.ts";

/** The dependencies of a driver. */
export type CutterContext = {
  readonly bench: Bench;
  /** The folder to which paths in the bench's file are relative, such as `passwordFile`. */
  readonly folder: string;
  /** The machine on which a driver runs commands: a board (`firewall`), the host of a GPIO chip, or the controller. */
  readonly hostOf: (name: HostName) => CommandHost;
  /** The person at the bench, for the driver `hand`. */
  readonly person: Person;
  /**
   * The state of a cable, derived from the boards' connections or carriers; `null` if it cannot be observed. Must be fast:
   * the driver `hand` calls it repeatedly.
   */
  readonly circuitSeen: (cable: Cable) => CircuitState | null;
  /** The cutter of virtual cables; `null` on benches with real cables. */
  readonly virtual: OpenCutter | null;
  /** Opens the cutter of Adrift's brokers; `null` if the bench uses other brokers. */
  readonly openBrokers: (() => Promise<PairCutter>) | null;
};

/** Identifies a machine: by its name on the bench, or by its address and user. */
export type HostName = NodeName | { readonly host: string; readonly user: string | null };

/** Runs commands on this machine, over SSH, or in a network namespace. */
export type CommandHost = {
  /** Used in messages, such as `pi-1 (ssh root@192.168.7.11)`. */
  readonly name: string;
  /** How another process reaches the same machine. */
  readonly place: HostPlace;
  /** Resolves when the command has ended. @throws {CutterFailure} if it cannot start, or the signal is aborted first */
  run(command: readonly string[], input: CommandInput, signal: AbortSignal): Promise<CommandResult>;
  /** Starts a command that has an effect while it runs, such as `gpioset`. */
  hold(command: readonly string[]): HeldCommand;
};

/** How to reach a machine. With `user: null`, that of `login` counts; without both, the user's SSH configuration. */
export type HostPlace =
  | { readonly kind: "here" }
  | { readonly kind: "ssh"; readonly host: string; readonly user: string | null; readonly login?: SshLogin }
  | { readonly kind: "namespace"; readonly namespace: string };

/** The standard input of a command. */
export type CommandInput = string | Uint8Array;

export type CommandResult = { readonly status: number; readonly out: string; readonly err: string };

/** A command that runs until `end` is called. It must end with its standard input: no signal reaches it over SSH. */
export type HeldCommand = {
  /** Resolves when the command has ended for any reason. */
  readonly ended: Promise<CommandResult>;
  /** Resolves when the command has ended. */
  end(): Promise<void>;
};

/** A cable that a person is asked to pull or plug in. */
export type PersonTask = { readonly cable: string; readonly to: "pull" | "plugIn" };

export type PersonAnswer = "entered" | "declined" | "outdated" | "absent";

/** The person at the bench. */
export type Person = {
  /**
   * Shows a request. Resolves with `entered` when the person presses Enter, with `declined` if the person will not do it, with
   * `outdated` when `signal` is aborted because the request no longer applies, and with `absent` if there is no person.
   *
   * @param task What the request is about, for a picture of the bench.
   */
  ask(request: string, signal: AbortSignal, task?: PersonTask): Promise<PersonAnswer>;
};
