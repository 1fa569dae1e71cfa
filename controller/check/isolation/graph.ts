/** A directed graph with bounded searches for short paths and cycles. */

/** A vertex. Those without an `owner` only connect others, and add nothing to the length of a path. */
export class Vertex<Owner, Label> {
  readonly owner: Owner | null;
  readonly edges: { readonly to: Vertex<Owner, Label>; readonly label: Label | null }[] = [];
  /** The number of the last search that reached it. */
  search = 0;
  /** For Tarjan's algorithm, and reset by it: the order of the visit, and the lowest one in reach. */
  index = 0;
  low = 0;
  /** The same for all vertices of a strongly connected component; 0 while that is open. */
  component = 0;

  constructor(owner: Owner | null) {
    this.owner = owner;
  }
}

/** A path, from its end backwards. */
export type Path<Owner, Label> = {
  readonly end: Vertex<Owner, Label>;
  /** The label of the last edge. */
  readonly label: Label | null;
  readonly before: Path<Owner, Label> | null;
  /** How many of its edges lead to a vertex with an owner. */
  readonly length: number;
};

/** After a cycle is found, the search for a shorter one follows this many edges. */
const shorteningStepsMax = 2_000_000;

/** The vertices of one graph. */
export class Graph<Owner, Label> {
  readonly #vertices: Vertex<Owner, Label>[] = [];
  #searchCount = 0;

  /** Adds a vertex. */
  add(owner: Owner | null): Vertex<Owner, Label> {
    const vertex = new Vertex<Owner, Label>(owner);
    this.#vertices.push(vertex);
    return vertex;
  }

  /**
   * Visits the shortest path to each vertex in reach, `start` included if it lies on a cycle, until `visit` returns
   * `stop` or `stepsMax` edges were followed. Returns how many were.
   */
  explore(
    start: Vertex<Owner, Label>,
    stepsMax: number,
    visit: (path: Path<Owner, Label>) => "follow" | "skip" | "stop",
  ): number {
    this.#searchCount += 1;
    let steps = 0;
    let level: Path<Owner, Label>[] = [{ end: start, label: null, before: null, length: 0 }];
    while (level.length > 0) {
      const next: Path<Owner, Label>[] = [];
      for (const before of level) {
        for (const { to, label } of before.end.edges) {
          if (steps === stepsMax) return steps;
          steps += 1;
          if (to.search === this.#searchCount) continue;
          to.search = this.#searchCount;
          const path = { end: to, label, before, length: before.length + (to.owner === null ? 0 : 1) };
          const choice = visit(path);
          if (choice === "stop") return steps;
          if (choice === "follow") (to.owner === null ? level : next).push(path);
        }
      }
      level = next;
    }
    return steps;
  }

  /** A short cycle; `null` only if there is none. */
  shortCycle(): Path<Owner, Label> | null {
    const found: { cycle: Path<Owner, Label> | null } = { cycle: null };
    let steps = 0;
    for (const start of this.#onCycles()) {
      if (start.owner === null) continue;
      steps += this.explore(start, Number.POSITIVE_INFINITY, (path) => {
        if (path.length >= (found.cycle?.length ?? Number.POSITIVE_INFINITY)) return "skip";
        if (path.end !== start) return path.end.component === start.component ? "follow" : "skip";
        found.cycle = path;
        return "stop";
      });
      if (steps > shorteningStepsMax || found.cycle?.length === 2) break;
    }
    return found.cycle;
  }

  /** The vertices of all strongly connected components with more than one (Tarjan, without recursion). */
  #onCycles(): Vertex<Owner, Label>[] {
    for (const vertex of this.#vertices) vertex.index = vertex.component = 0;
    const open: Vertex<Owner, Label>[] = [];
    const components: Vertex<Owner, Label>[][] = [];
    let visits = 0;
    const enter = (vertex: Vertex<Owner, Label>) => {
      visits += 1;
      vertex.index = vertex.low = visits;
      open.push(vertex);
      return { vertex, next: 0 };
    };
    for (const root of this.#vertices) {
      if (root.index !== 0) continue;
      const calls = [enter(root)];
      for (let call = calls.at(-1); call !== undefined; call = calls.at(-1)) {
        const { vertex } = call;
        const to = vertex.edges[call.next]?.to;
        if (to?.index === 0) calls.push(enter(to));
        else if (to !== undefined) {
          if (to.component === 0) vertex.low = Math.min(vertex.low, to.low);
          call.next += 1;
        } else {
          calls.pop();
          if (vertex.low !== vertex.index) continue;
          const component = open.splice(open.lastIndexOf(vertex));
          for (const each of component) each.component = vertex.index;
          if (component.length > 1) components.push(component);
        }
      }
    }
    return components.sort((one, other) => one.length - other.length).flat();
  }
}
