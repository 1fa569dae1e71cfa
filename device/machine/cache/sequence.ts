/** Elements in order, as an immutable B-tree: a change copies one path, so snapshots and the leader's copy share the rest. */

/** The most elements of a leaf, and the most branches of any other node. Two neighbours together have more than half of it. */
const widthMax = 64;

/** `range` reads this many elements at a time. */
const pageSize = 256;

/** A sequence, or a branch of one. Positions count from 0. All leaves have the same depth. */
export class Sequence<Element> {
  readonly size: number;
  /** The summed length of the elements that are strings. */
  readonly textBytes: number;
  /** At most one of the two is not empty. */
  readonly #elements: readonly Element[];
  readonly #branches: readonly Sequence<Element>[];

  /** Without arguments, creates the empty sequence. */
  constructor(elements: readonly Element[] = none, branches: readonly Sequence<Element>[] = none) {
    this.#elements = elements;
    this.#branches = branches;
    this.size = elements.length;
    this.textBytes = 0;
    for (const element of elements) if (typeof element === "string") this.textBytes += element.length;
    for (const { size, textBytes } of branches) {
      this.size += size;
      this.textBytes += textBytes;
    }
  }

  at(position: number): Element | undefined {
    let rest = position;
    for (const branch of this.#branches) {
      if (rest < branch.size) return branch.at(rest);
      rest -= branch.size;
    }
    return this.#elements[rest];
  }

  /** The elements from `start` to before `end`. */
  *range(start: number, end: number, isReversed = false): Generator<Element> {
    for (let done = 0; done < end - start; done += pageSize) {
      const page: Element[] = [];
      if (isReversed) this.#collect(Math.max(start, end - done - pageSize), end - done, page);
      else this.#collect(start + done, Math.min(end, start + done + pageSize), page);
      yield* isReversed ? page.reverse() : page;
    }
  }

  /** The number of leading elements for which `isBefore` holds. It must hold for no later one. */
  count(isBefore: (element: Element) => boolean): number {
    let [low, high] = [0, this.size];
    while (low < high) {
      const middle = (low + high) >>> 1;
      const element = this.at(middle);
      if (element !== undefined && isBefore(element)) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  /** Returns the sequence without `count` elements from `start` on, and with `added` in their place. */
  splice(start: number, count: number, added: Element | null): Sequence<Element> {
    const first = Math.min(start, this.size);
    let root = new Sequence<Element>(none, this.#splice(first, first + count, added));
    while (root.#branches.length === 1) root = root.#branches[0] ?? root;
    return root;
  }

  #collect(start: number, end: number, found: Element[]): void {
    let offset = 0;
    for (const branch of this.#branches) {
      if (offset < end && offset + branch.size > start) branch.#collect(start - offset, end - offset, found);
      offset += branch.size;
    }
    found.push(...this.#elements.slice(Math.max(start, 0), end));
  }

  /** Returns the nodes that replace this one: none, one or two. */
  #splice(start: number, end: number, added: Element | null): readonly Sequence<Element>[] {
    if (this.#branches.length === 0) {
      const elements = this.#elements.toSpliced(start, end - start, ...(added === null ? none : [added]));
      return halvesOf(elements).map((half) => new Sequence(half));
    }
    const branches: Sequence<Element>[] = [];
    let [offset, waiting] = [0, added];
    for (const branch of this.#branches) {
      const [from, to] = [Math.max(start - offset, 0), Math.min(end - offset, branch.size)];
      offset += branch.size;
      if (waiting !== null && from <= branch.size) {
        for (const node of branch.#splice(from, to, waiting)) node.#appendTo(branches);
        waiting = null;
      } else if (to <= from) {
        branch.#appendTo(branches);
      } else if (to - from < branch.size) {
        for (const node of branch.#splice(from, to, null)) node.#appendTo(branches);
      }
    }
    return halvesOf(branches).map((half) => new Sequence<Element>(none, half));
  }

  /** Merges narrow neighbours, so that removals free their nodes too. */
  #appendTo(nodes: Sequence<Element>[]): void {
    const last = nodes[nodes.length - 1];
    if (last === undefined || last.#width + this.#width > widthMax / 2) nodes.push(this);
    else {
      const [elements, branches] = [last.#elements.concat(this.#elements), last.#branches.concat(this.#branches)];
      nodes[nodes.length - 1] = new Sequence(elements, branches);
    }
  }

  get #width(): number {
    return this.#elements.length + this.#branches.length;
  }
}

const none: readonly never[] = [];

function halvesOf<Part>(parts: readonly Part[]): readonly (readonly Part[])[] {
  if (parts.length > widthMax) return [parts.slice(0, widthMax / 2), parts.slice(widthMax / 2)];
  return parts.length === 0 ? none : [parts];
}
