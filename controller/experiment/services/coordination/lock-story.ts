/**
 * The story of a lock: which clients held it, what a holder believed while it was cut off or paused, and how many
 * clients woke up when it was free. Clients that only take turns share a line.
 */

import type { LockEvent } from "../../../../sim/services/coordination/applications/application.ts";
import type { StoryLine } from "../../../base/story-line.ts";
import { count, listed } from "../../../base/words.ts";
import { shortToken } from "./holders.ts";

/** The story lines for all locks. */
export function lockStoryOf(events: readonly LockEvent[]): readonly StoryLine[] {
  const story = new LockStory();
  for (const event of events) story.add(event);
  return story.finish();
}

/** The latest holder, and whether it has released the lock. */
type Handover = { readonly from: string; readonly isReleased: boolean };

/** A client that got the lock from another one that had released it. */
type Turn = { readonly atUs: number; readonly client: string; readonly token: number };

class LockStory {
  readonly #lines: StoryLine[] = [];
  readonly #waiting = new Set<string>();
  /** The clients that are cut off or paused, or were when they lost the lock. */
  readonly #away = new Map<string, "doubts" | "sleeps">();
  /** The token of each client that has got the lock, and has not given it up. */
  readonly #tokens = new Map<string, number>();
  #woken = 0;
  #latestToken = 0;
  #handover: Handover | null = null;
  #isExplained = false;
  #turns: Turn[] = [];

  add({ atUs, client, lock, change }: LockEvent): void {
    switch (change.type) {
      case "waits":
        this.#waiting.add(client);
        return;
      case "wakes":
        this.#waiting.delete(client);
        this.#woken += 1;
        return;
      case "holds":
        this.#away.delete(client);
        if (this.#tokens.get(client) === shortToken(change.token)) {
          this.#addLine(atUs, `${client} is sure again that it has the lock: its session was confirmed.`);
        } else this.#acquired({ atUs, client, token: shortToken(change.token) }, lock, change.path);
        return;
      case "doubts":
        this.#away.set(client, change.type);
        this.#addLine(atUs, `${client} gets no confirmation that it still has the lock, and stops its work.`);
        return;
      case "sleeps":
        this.#away.set(client, change.type);
        this.#addLine(atUs, `${client} has the lock, and is paused in the middle of its work.`);
        return;
      case "refused":
        this.#addLine(atUs, `the boards refuse a write of ${client}, since it names a lock that no longer exists.`);
        return;
      case "releases":
        this.#tokens.delete(client);
        // If the start of its turn was discarded, this is the first event that names this holder.
        this.#handover = { from: client, isReleased: true };
        return;
      case "loses":
        this.#tokens.delete(client);
        this.#addLine(atUs, this.#lossOf(client));
        return;
      case "dies":
        this.#tokens.delete(client);
        this.#waiting.delete(client);
        if (this.#holder === client) this.#addLine(atUs, `${client} had the lock, and has died with its machine.`);
        return;
      default:
        change satisfies never;
    }
  }

  finish(): readonly StoryLine[] {
    this.#addTurns();
    return this.#lines;
  }

  get #holder(): string | null {
    return this.#handover?.isReleased === false ? this.#handover.from : null;
  }

  #acquired(turn: Turn, lock: string, path: string): void {
    const { atUs, client, token } = turn;
    const before = this.#handover;
    const woken = this.#woken;
    const isGreater = token > this.#latestToken;
    const named = isGreater ? `the greater token ${token}` : `the token ${token}, after ${this.#latestToken}`;
    this.#latestToken = token;
    this.#tokens.set(client, token);
    this.#woken = 0;
    if (before === null) {
      const elected = path.startsWith("/elections/") ? "is elected: it " : "";
      this.#addLine(atUs, `${client} ${elected}is the first to get the lock "${lock}", with the token ${token}.`);
    } else if (before.isReleased && this.#isExplained && isGreater) {
      this.#turns.push(turn);
    } else {
      const how = before.isReleased
        ? `${before.from} releases the lock, and ${client} gets it`
        : `${client} gets the lock`;
      // A holder that has released the lock may already wait for its next turn.
      const waiting = [...this.#waiting].filter((name) => name !== before.from).length;
      const wakes = `${woken} of ${count(woken + waiting, "waiting client")} woke up`;
      this.#addLine(atUs, `${how}, with ${named}: ${wakes}.`);
      this.#isExplained ||= before.isReleased;
    }
    // Until this holder releases the lock, assume that the next client takes over from an absent holder.
    this.#handover = { from: client, isReleased: false };
  }

  #lossOf(client: string): string {
    const why = this.#away.get(client);
    this.#away.delete(client);
    if (why === "sleeps") return `${client} continues. Its lock is lost, but its next line may still be a write.`;
    return why === "doubts" ? `${client} gives up the lock: its session has expired.` : `${client} has lost the lock.`;
  }

  #addLine(atUs: number, text: string): void {
    this.#addTurns();
    this.#lines.push({ atUs, kind: "clients", text });
  }

  /** Summarizes the turns that went like the handover already explained. */
  #addTurns(): void {
    const turns = this.#turns;
    const [first, last] = [turns[0], turns.at(-1)];
    this.#turns = [];
    if (first === undefined || last === undefined) return;
    const names = [...new Set(turns.map(({ client }) => client))].sort();
    const text =
      turns.length === 1
        ? `${first.client} has the next turn, with the greater token ${last.token}.`
        : `${listed(names)} take ${turns.length} turns, each with a greater token, up to ${last.token}.`;
    this.#lines.push({ atUs: first.atUs, kind: "clients", text });
  }
}
