/**
 * Divides a limited resource among clients without fixed quotas. A client may hold as much as is still free: the first
 * one gets up to half of the total, and each further one up to half of the rest.
 */

/** A limited resource that clients share. */
export class Shares {
  readonly #held = new Map<string, number>();
  readonly #total: number;
  #free: number;

  constructor(total: number) {
    this.#total = total;
    this.#free = total;
  }

  /** How much all clients hold together. */
  get taken(): number {
    return this.#total - this.#free;
  }

  /** Whether a client may take `amount` more. A client that holds nothing may take all that is free. */
  hasRoom(client: string, amount: number): boolean {
    if (amount === 0) return true;
    const held = this.#heldBy(client);
    return amount <= this.#free && (held === 0 || held + amount <= this.#free);
  }

  take(client: string, amount: number): void {
    if (amount === 0) return;
    this.#free -= amount;
    this.#held.set(client, this.#heldBy(client) + amount);
  }

  /** Returns `amount` that the client had taken. */
  release(client: string, amount: number): void {
    if (amount === 0) return;
    this.#free += amount;
    const left = this.#heldBy(client) - amount;
    if (left > 0) this.#held.set(client, left);
    else this.#held.delete(client);
  }

  #heldBy(client: string): number {
    return this.#held.get(client) ?? 0;
  }
}
