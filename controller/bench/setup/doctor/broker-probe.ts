/** Measures a broker's round trip, and whether it delays small messages. */

import { randomBytes } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { messageOf } from "../../../../device/errors.ts";
import { Connection } from "../../../../device/mqtt/connection.ts";
import { namesResolved } from "../../../../device/mqtt/host-names.ts";
import type { Keys } from "../../../../device/mqtt/keys.ts";
import type { Obstacle } from "../../../../device/mqtt/obstacle.ts";
import { controllerName, topicsOf } from "../../../../device/transport/topics.ts";
import { inTime } from "../../../base/in-time.ts";
import { patient } from "../../../base/patience.ts";

/** A broker that did not accept a connection. */
export type Unreachable = {
  readonly kind: "unreachable";
  readonly reason: string;
  readonly obstacle?: Obstacle | undefined;
};

/** The result of a probe. */
export type ProbeResult =
  | Unreachable
  /** Its certificate, which has this name, is from another authority. */
  | { readonly kind: "otherKeys"; readonly name: string }
  /** It accepted a connection, but did not deliver messages. */
  | { readonly kind: "silent" }
  | {
      readonly kind: "answers";
      /** The median time from publishing one message to receiving it. */
      readonly roundTripMs: number;
      /** The same for the slowest message of a burst. */
      readonly burstMs: number;
    };

/** The broker, and the keys for it. */
export type BrokerProbe = { readonly url: string; readonly cluster: string; readonly keys: Keys | null };

/** As long as a run waits. */
const upMsMax = 5_000;
const answerMsMax = 1_000;
const roundTripsBetween = 6;
const bursts = 7;
/** A burst's messages are far enough apart to be sent in separate segments. */
const burstLength = 4;
const burstGapMs = 2;

/**
 * Probes a broker. Never rejects, and ends within a few seconds.
 *
 * One connection publishes and another one subscribes. A client that only receives delays its acknowledgements by 40 ms, and a
 * broker with Nagle's algorithm (RFC 896) waits for them before it sends the next small message.
 */
export async function probeBroker(probe: BrokerProbe): Promise<ProbeResult> {
  const { cluster, keys } = probe;
  const name = keys === null ? `doctor-${randomBytes(4).toString("hex")}` : controllerName;
  // No board has this name, so only the probe receives these messages.
  const topic = topicsOf(cluster).boardRequest(`probe-${randomBytes(4).toString("hex")}`, name);
  const echo = new Echo();
  const clients: ProbeClient[] = [];
  try {
    await namesResolved([probe.url]);
    const subscriber = new ProbeClient(probe, (text) => echo.receive(text));
    const publisher = new ProbeClient(probe, () => undefined);
    clients.push(subscriber, publisher);
    const failures = await Promise.all(clients.map((client) => client.failure()));
    const [unreachable] = failures.filter((failure) => failure !== null);
    const { foreignName } = subscriber.connection;
    if (foreignName !== null) return { kind: "otherKeys", name: foreignName };
    if (unreachable !== undefined) return unreachable;
    await subscriber.subscribe(topic);
    return await measure(
      echo,
      (text) => subscriber.connection.publish(topic, text),
      (text) => publisher.connection.publish(topic, text),
    );
  } catch (error) {
    return { kind: "unreachable", reason: messageOf(error) };
  } finally {
    await Promise.all(clients.map(({ connection }) => connection.close()));
  }
}

type OnText = (text: string) => void;

async function measure(echo: Echo, publishBySubscriber: OnText, publish: OnText): Promise<ProbeResult> {
  const single: number[] = [];
  const slowest: number[] = [];
  for (let turn = 0; turn < bursts; turn += 1) {
    // Linux delays acknowledgements only after both sides have sent in turns, and must see that again after each delay.
    for (let at = 0; at < roundTripsBetween; at += 1) {
      const tookMs = await echo.of(publishBySubscriber, `single ${turn} ${at}`);
      if (tookMs === null) return { kind: "silent" };
      single.push(tookMs);
    }
    const pending: Promise<number | null>[] = [];
    for (let at = 0; at < burstLength; at += 1) {
      if (at > 0) await sleep(burstGapMs);
      pending.push(echo.of(publish, `burst ${turn} ${at}`));
    }
    const took = await Promise.all(pending);
    if (took.includes(null)) return { kind: "silent" };
    slowest.push(Math.max(...took.map((ms) => ms ?? 0)));
  }
  return { kind: "answers", roundTripMs: medianOf(single), burstMs: medianOf(slowest) };
}

/** A connection to the broker. */
class ProbeClient {
  readonly connection: Connection;
  readonly #isUp: Promise<true>;
  #failure: Unreachable = { kind: "unreachable", reason: "no answer", obstacle: { kind: "unanswered" } };

  /** @throws {RangeError} for an `mqtts` address without keys */
  constructor({ url, keys }: BrokerProbe, onText: OnText) {
    let noteUp = (): void => {};
    this.#isUp = new Promise((resolve) => {
      noteUp = () => resolve(true);
    });
    this.connection = new Connection({
      url,
      name: "doctor",
      keys,
      handlers: {
        up: noteUp,
        down: () => undefined,
        message: (_topic, payload) => onText(payload.toString("utf8")),
        failed: (reason, _isAbsent, obstacle) => {
          this.#failure = { kind: "unreachable", reason, obstacle };
        },
      },
    });
  }

  /** Resolves with `null` once connected, or with the reason if that takes too long. */
  async failure(): Promise<Unreachable | null> {
    return (await inTime(this.#isUp, patient(upMsMax))) === null ? this.#failure : null;
  }

  async subscribe(topic: string): Promise<void> {
    await inTime(new Promise<void>((resolve) => this.connection.subscribe(topic, resolve)), patient(answerMsMax));
  }
}

/** Measures the time until a published message returns. */
class Echo {
  readonly #pending = new Map<string, () => void>();

  receive(text: string): void {
    this.#pending.get(text)?.();
    this.#pending.delete(text);
  }

  /** Publishes a message and returns its round trip in milliseconds; `null` if it does not return. */
  async of(publish: OnText, text: string): Promise<number | null> {
    const fromMs = performance.now();
    const back = new Promise<number>((resolve) => {
      this.#pending.set(text, () => resolve(performance.now() - fromMs));
    });
    publish(text);
    return await inTime(back, patient(answerMsMax));
  }
}

function medianOf(numbers: readonly number[]): number {
  return numbers.toSorted((one, other) => one - other)[Math.floor(numbers.length / 2)] ?? 0;
}
