/** The objects that a script with probes calls while it runs. They only keep references, and read no value. */

import type { DeclarationSite, FunctionSite, Sites, StatementSite } from "./sites.ts";

/** One load of the script. Each start of a node has its own. */
export type Instance = {
  isLoading: boolean;
  /** Its first call, which usually is that of the node's function. `null` until then. */
  first: Call | null;
  /** The instances of classes which that call has created, unless a variable has turned out to lead to them. */
  made: readonly object[];
};

/** One call of a learner's function. */
export type Call = {
  readonly site: FunctionSite;
  readonly scope: Scope;
  /** The call that ran last when this one began. */
  readonly caller: Call | null;
  /** By position: the latest scope of each block in it. `null` until it has one. */
  blocks: Map<number, Scope> | null;
  /** How many statements it has run, and the latest of them. */
  statements: number;
  latest: StatementSite | null;
  /** The call to which it has passed its input on. */
  delegate: Call | null;
  /** Whether it has passed on several parameters, as a wrapper does that goes on afterwards. */
  isWrapper: boolean;
  result: unknown;
};

/** What all scopes of a script share. */
export type Context = {
  readonly sites: Sites;
  /** By function of the learner: the scope that has created it. */
  readonly closures: WeakMap<object, Scope>;
  /** By instance or class: the functions that read its private fields, by their names. */
  readonly privateFields: WeakMap<object, Readonly<Record<string, () => unknown>>>;
  /** The call that has begun, continued or been returned to last. Reset for each turn. */
  running: Call | null;
  /** These two are not called while the script loads. */
  onCall(call: Call): void;
  onStatement(site: StatementSite): void;
};

/** More instances than these are data, and not the node itself. */
const madeMax = 8;

/** The variables of the script, of one call, or of one run of a block. */
export class Scope {
  readonly parent: Scope | null;
  readonly instance: Instance;
  /** The declarations that have run, with the functions that read their variables. */
  readonly declarations = new Map<DeclarationSite, () => readonly unknown[]>();
  readonly #context: Context;
  /** `null` outside of functions. */
  #call: Call | null;

  constructor(context: Context, parent: Scope | null = null) {
    this.#context = context;
    this.parent = parent;
    this.instance = parent?.instance ?? { isLoading: true, first: null, made: [] };
    this.#call = parent === null ? null : parent.#call;
  }

  /** This scope and those around it. The script's is last. */
  get chain(): readonly Scope[] {
    return [this, ...(this.parent?.chain ?? [])];
  }

  /** The script has run to its end. */
  loaded(): void {
    this.instance.isLoading = false;
  }

  /** A function that this scope has created is called. Returns its scope. */
  enter(index: number): Scope {
    const context = this.#context;
    const scope = new Scope(context, this);
    const caller = context.running;
    const site = siteAt(context.sites.functions, index);
    const call: Call = {
      site,
      scope,
      caller,
      blocks: null,
      statements: 0,
      latest: null,
      delegate: null,
      isWrapper: false,
      result: undefined,
    };
    scope.#call = call;
    context.running = call;
    if (caller?.latest?.passedOn && !caller.isWrapper) {
      caller.delegate = call;
      caller.isWrapper = caller.latest.passedOn > 1;
    }
    if (this.instance.isLoading) return scope;
    this.instance.first ??= call;
    context.onCall(call);
    return scope;
  }

  /** A block begins. Returns its scope. */
  block(position: number): Scope {
    const scope = new Scope(this.#context, this);
    if (this.#call !== null) {
      this.#call.blocks ??= new Map();
      this.#call.blocks.set(position, scope);
    }
    return scope;
  }

  /** A declaration has run. */
  declare(index: number, read: () => readonly unknown[]): void {
    this.declarations.set(siteAt(this.#context.sites.declarations, index), read);
  }

  /** A statement begins. */
  at(index: number): void {
    const call = this.#call;
    if (call === null) return;
    this.#context.running = call;
    call.statements += 1;
    call.latest = siteAt(this.#context.sites.statements, index);
    if (!call.isWrapper) call.delegate = null;
    this.marks(index);
  }

  /** A `break` or `continue` begins. It does no work, so only its line counts. */
  marks(index: number): void {
    if (!this.instance.isLoading) this.#context.onStatement(siteAt(this.#context.sites.statements, index));
  }

  /** The function returns `result`. */
  returns(result: unknown): unknown {
    if (this.#call !== null) this.#call.result = result;
    this.#context.running = this.#call?.caller ?? null;
    return result;
  }

  /** This scope has created a function, or an object literal with functions. Returns it. */
  holds(created: object): object {
    const { closures } = this.#context;
    const fields =
      typeof created === "function" ? [{ value: created }] : Object.values(Object.getOwnPropertyDescriptors(created));
    for (const { value, get = value } of fields as readonly PropertyDescriptor[]) {
      if (typeof get === "function" && !closures.has(get)) closures.set(get, this);
    }
    return created;
  }

  /** A class of this scope, or one of its instances, is being created. */
  owns(owner: object, readers: Readonly<Record<string, () => unknown>>): void {
    const { privateFields, running } = this.#context;
    const { instance } = this;
    privateFields.set(owner, { ...privateFields.get(owner), ...readers });
    const isMadeByFirst = running !== null && running === instance.first && typeof owner === "object";
    if (isMadeByFirst && instance.made.length < madeMax) instance.made = [...instance.made, owner];
  }
}

function siteAt<Site>(sites: readonly Site[], index: number): Site {
  const site = sites[index];
  if (site === undefined) throw new RangeError(`The script has no site ${index}.`);
  return site;
}
