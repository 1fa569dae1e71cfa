/**
 * Inserts probes into a learner's script, for the run that is shown or explained. Checks run the script without them.
 *
 * JavaScript cannot list the variables of a closure or the private fields of an object, so the script must offer them. Each
 * function, and each block with variables, opens a `Scope`. After a declaration, it gives that scope a function which reads the
 * new variables. Each statement reports that it runs. So `(a) => { let b = a; }` becomes, with shorter names:
 *
 *     outer.holds((a) => { const s = outer.enter(0); s.declare(0, () => [a]); s.at(0); let b = a; s.declare(1, () => [b]); })
 *
 * Probes add no line and no stack frame, and leave callees alone, whose text appears in error messages.
 */

import {
  type Insertion,
  insertionsFor,
  type SyntaxNode,
  type Wrapping,
  withInsertions,
} from "../diagnosis/instrument.ts";
import type { Bundle } from "../script/learner.ts";
import { createPlaceFinder } from "../script/places.ts";
import {
  type DeclarationSite,
  type FunctionSite,
  type Probes,
  probeHook,
  type Sites,
  type StatementSite,
} from "./sites.ts";
import {
  bodyOf,
  capturedIn,
  childrenOf,
  definitionsIn,
  enclosing,
  initializerOf,
  isFunction,
  isFunctionValue,
  nameOfFunction,
  outermost,
} from "./syntax.ts";

/** The statements with which esbuild and Sucrase import and export. */
const compilersStatement =
  /^(?:var __\w+ = |__export\(|var \w+_exports = \{\};|var \w+ = (?:__toESM\()?require\(|var _\w+ = _interop)/;

/** A learner who has taken a run over repeats it with the same script after each action. */
let latest: { readonly plain: Bundle; readonly probed: Bundle } | null = null;

/** The same script with probes. One that the parser does not fully understand stays as it is. */
export function withProbes(plain: Bundle): Bundle {
  if (latest?.plain.code !== plain.code || latest.plain.map !== plain.map) latest = { plain, probed: probe(plain) };
  return latest.probed;
}

function probe({ code, map }: Bundle): Bundle {
  const writer = new ProbeWriter(code);
  const insertions = insertionsFor(code, [(node) => writer.rewrite(node)]);
  if (insertions === null || code === "") return { code, map };
  const { functions, statements, declarations } = writer;
  const probes = { functions, statements, declarations, ...positionsIn({ code, map }, insertions) };
  return { code: withInsertions(code, insertions), map, probes };
}

/** Writes the probes of one script, and collects their sites. */
class ProbeWriter {
  readonly functions: FunctionSite[] = [];
  readonly statements: StatementSite[] = [];
  readonly declarations: DeclarationSite[] = [];
  readonly #code: string;
  /** The open scopes around the node that is being rewritten, the innermost last. */
  #scopes: OpenScope[] = [];
  /** The end of the latest statement that a compiler has added. */
  #skippedTo = 0;

  constructor(code: string) {
    this.#code = code;
  }

  /** Call this for each node in the order of the text, outer ones first. */
  rewrite(node: SyntaxNode): readonly Wrapping[] {
    this.#scopes = this.#scopes.filter(({ to }) => node.from < to);
    if (node.name === "Script") return this.#script(node);
    if (node.parent?.name === "Script" && compilersStatement.test(this.#textOf(node))) this.#skippedTo = node.to;
    if (node.from < this.#skippedTo) return [];
    const fn = node.parent !== null && isFunction(node.parent) ? node.parent : null;
    const isBody = fn !== null && bodyOf(fn).from === node.from;
    return [
      ...(isBody ? this.#body(fn, node) : []),
      ...(node.name === "Block" && !isBody ? this.#block(node) : []),
      ...(node.type.is("Statement") ? this.#statement(node) : []),
      ...(node.name === "ClassBody" ? this.#class(node) : []),
      ...(createsClosure(node) ? [{ node, before: ` ${this.#scope}.holds(`, after: ")" }] : []),
    ];
  }

  /** The variable that has the innermost scope. */
  get #scope(): string {
    return `adriftScope${this.#scopes.length}`;
  }

  #open(node: SyntaxNode, isOfFunction: boolean, opening: string): string {
    const outer = this.#scope;
    const captured = capturedIn(node, this.#code);
    this.#scopes.push({ name: `adriftScope${this.#scopes.length + 1}`, to: node.to, isOfFunction, captured });
    return `const ${this.#scope}=${node.name === "Script" ? "" : `${outer}.`}${opening};`;
  }

  #script(script: SyntaxNode): readonly Wrapping[] {
    const before = this.#open(script, true, `${probeHook}()`) + this.#hoisted(script);
    return [{ node: { from: 0, to: this.#code.length }, before, after: `\n;${this.#scope}.loaded();` }];
  }

  #body(fn: SyntaxNode, body: SyntaxNode): readonly Wrapping[] {
    const site = this.functions.push({ name: nameOfFunction(fn, this.#code), from: fn.from, to: body.from }) - 1;
    const opening = [
      this.#open(body, true, `enter(${site})`),
      this.#declare(this.#parametersOf(fn), true),
      // It has a declaration of its own, since reading it throws until a constructor has called `super`.
      hasInstance(fn) ? this.#declare(["this"], true) : "",
    ].join("");
    if (body.name === "Block") return [atStartOf(body, opening + this.#hoisted(body))];
    return [{ node: body, before: `{${opening}${this.#at(body, 1)}return ${this.#scope}.returns((`, after: "))}" }];
  }

  #block(block: SyntaxNode): readonly Wrapping[] {
    const head = block.parent?.name === "CatchClause" ? block.parent : block.prevSibling;
    const given = head !== null && /^For\w*Spec$|^CatchClause$/.test(head.name) ? definitionsIn(head) : [];
    const hasVariables = block.getChildren("VariableDeclaration").some((each) => !this.#isLoopGuard(each));
    if (given.length === 0 && !hasVariables) return [atStartOf(block, this.#hoisted(block))];
    const names = given.map((definition) => this.#textOf(definition));
    const opening = this.#open(block, false, `block(${block.from})`) + this.#declare(names);
    return [atStartOf(block, opening + this.#hoisted(block))];
  }

  #statement(node: SyntaxNode): readonly Wrapping[] {
    const parent = node.parent?.name ?? "";
    // A label must stay directly before its loop.
    const staysAlone = parent === "LabeledStatement" || parent === "ForSpec";
    if (staysAlone || /^(?:Block|FunctionDeclaration|;)$/.test(node.name) || this.#isLoopGuard(node)) return [];
    const before = this.#at(node, this.#passedOnBy(node));
    const after = node.name === "VariableDeclaration" ? `;${this.#variables(node)}` : "";
    const isInList = /^(?:Script|Block|SwitchBody)$/.test(parent);
    const whole = isInList ? { node, before, after } : { node, before: `{${before}`, after: `${after}}` };
    const result = node.name === "ReturnStatement" ? node.getChild("Expression") : null;
    return result === null ? [whole] : [whole, { node: result, before: ` ${this.#scope}.returns((`, after: "))" }];
  }

  /** Adds a private field, which the learner's code cannot notice. Its initializer offers the other private fields. */
  #class(body: SyntaxNode): readonly Wrapping[] {
    const readersOf = (isStatic: boolean) =>
      body
        .getChildren("PropertyDeclaration")
        .filter((field) => (field.getChild("static") !== null) === isStatic)
        .flatMap((field) => field.getChildren("PrivatePropertyDefinition"))
        .map((name) => `"${this.#textOf(name)}":()=>this.${this.#textOf(name)}`);
    // A base class may return one object twice, which cannot get the same private field again.
    const isOffered = readersOf(false).length > 0 || body.parent?.getChild("extends") === null;
    const ofInstance = isOffered ? `#adriftFields=${this.#scope}.owns(this,{${readersOf(false)}});` : "";
    const ofClass = `static #adriftStatics=${this.#scope}.owns(this,{${readersOf(true)}});`;
    const name = body.parent?.name === "ClassDeclaration" ? body.parent.getChild("VariableDefinition") : null;
    const hasStatics = body.getChildren("PropertyDeclaration").some((field) => field.getChild("static") !== null);
    const declaration = name !== null && hasStatics ? this.#declare([this.#textOf(name)]) : "";
    return [{ node: body, before: "", after: declaration }, atStartOf(body, ofInstance + (hasStatics ? ofClass : ""))];
  }

  #variables(declaration: SyntaxNode): string {
    const isConstant = declaration.firstChild?.name === "const";
    const definitions = definitionsIn(declaration);
    const functions = definitions.filter((definition) => isFunctionValue(initializerOf(definition)));
    const names = definitions
      .filter((each) => !isConstant || !functions.includes(each))
      .map((each) => this.#textOf(each));
    const scope =
      declaration.firstChild?.name === "var" ? this.#scopes.findLast(({ isOfFunction }) => isOfFunction) : undefined;
    return this.#declare(names, false, scope) + this.#held(functions);
  }

  #declare(names: readonly string[], isParameter = false, scope = this.#scopes.at(-1)): string {
    if (names.length === 0 || scope === undefined) return "";
    const variables = names.map((name) => ({ name, isCaptured: scope.captured.has(name) }));
    const site = this.declarations.push({ isParameter, variables }) - 1;
    // Sucrase turns each use of an exported variable into a use of the export.
    const isExported = (name: string) =>
      this.#scopes.length === 1 && this.#code.includes(` exports.${name} = ${name};`);
    return `${scope.name}.declare(${site},()=>[${names.map((name) => (isExported(name) ? `exports.${name}` : name))}]);`;
  }

  #hoisted(block: SyntaxNode): string {
    return this.#held(block.getChildren("FunctionDeclaration").flatMap((fn) => fn.getChildren("VariableDefinition")));
  }

  #held(definitions: readonly SyntaxNode[]): string {
    return definitions.map((definition) => `${this.#scope}.holds(${this.#textOf(definition)});`).join("");
  }

  #at(node: SyntaxNode, passedOn: number): string {
    const isNested = (inner: SyntaxNode) =>
      inner.name === "SwitchBody" ||
      inner.name === "ClassBody" ||
      (inner.type.is("Statement") && inner.parent?.name !== "ForSpec");
    const [nested] = outermost(node, (inner) => isNested(inner) || isFunction(inner));
    // The head ends with the token before the nested code, which may begin on another line.
    const to = nested === undefined ? node.to : this.#code.slice(0, nested.from).trimEnd().length;
    const owner = node.parent?.name === "Block" ? node.parent.parent : node.parent;
    const isBranch = owner?.name === "IfStatement" && node.name !== "IfStatement";
    const site = this.statements.push({ from: node.from, to, passedOn, isBranch }) - 1;
    const isJump = node.name === "BreakStatement" || node.name === "ContinueStatement";
    return `${this.#scope}.${isJump ? "marks" : "at"}(${site});`;
  }

  #passedOnBy(statement: SyntaxNode): number {
    const fn = enclosing(statement, isFunction);
    if (fn === null || !/^(?:Expression|Return)Statement$|^VariableDeclaration$/.test(statement.name)) return 0;
    const parameters = this.#parametersOf(fn);
    const given = outermost(statement, ({ name }) => name === "ArgList").flatMap(childrenOf);
    const passed = given.filter((argument) => parameters.includes(this.#textOf(argument)));
    const message = fn.getChild("ParamList")?.getChild("VariableDefinition");
    const isWhole = message != null && this.#textOf(message) === parameters[0];
    if (isWhole && passed.some((argument) => this.#textOf(argument) === parameters[0])) {
      // `...all` stands for several.
      return passed.some(({ prevSibling }) => prevSibling?.name === "Spread") ? 2 : passed.length;
    }
    const body = bodyOf(fn);
    const isOnlyStatement = statement.parent?.from === body.from && body.getChildren("Statement").length === 1;
    return isOnlyStatement ? 1 : 0;
  }

  #parametersOf(fn: SyntaxNode): readonly string[] {
    return fn
      .getChildren("ParamList")
      .flatMap(definitionsIn)
      .map((definition) => this.#textOf(definition));
  }

  /** Whether `instrument` has inserted a statement. */
  #isLoopGuard({ from }: SyntaxNode): boolean {
    return /^(?:let adriftCount=|if\(\+\+adriftCount|adriftLoop\()/.test(this.#code.slice(from, from + 20));
  }

  #textOf({ from, to }: SyntaxNode): string {
    return this.#code.slice(from, to);
  }
}

type OpenScope = {
  readonly name: string;
  readonly to: number;
  /** The script counts as a function. */
  readonly isOfFunction: boolean;
  readonly captured: ReadonlySet<string>;
};

function atStartOf({ from, to }: SyntaxNode, text: string): Wrapping {
  return { node: { from: from + 1, to: to - 1 }, before: text, after: "" };
}

/** Whether `this` in a function is an instance of a class. */
function hasInstance(fn: SyntaxNode): boolean {
  return fn.name === "MethodDeclaration" || fn.parent?.name === "PropertyDeclaration";
}

/** Whether an expression creates functions, and can be wrapped in a call. A function that is wrapped itself would lose its name. */
function createsClosure(node: SyntaxNode): boolean {
  const parent = node.parent?.name ?? "";
  if (node.name === "AssignmentExpression") return node.getChild("Equals") !== null && isFunctionValue(node.lastChild);
  if (isFunctionValue(node))
    return /^(?:ArgList|ArrayExpression|ReturnStatement|ArrowFunction|ConditionalExpression)$/.test(parent);
  if (node.name !== "ObjectExpression") return false;
  const user = enclosing(node, ({ name }) => name !== "ParenthesizedExpression");
  const hasFunctions = node
    .getChildren("Property")
    .some((field) => isFunction(field) || isFunctionValue(field.lastChild));
  return hasFunctions && user?.name !== "MemberExpression";
}

function positionsIn({ code, map }: Bundle, insertions: readonly Insertion[]): Omit<Probes, keyof Sites> {
  const lineStarts = [0, ...Array.from(code.matchAll(/\n/g), ({ index }) => index + 1)];
  const findPlace = createPlaceFinder(map);
  const places = new Map<number, string | null>();
  const insertionsByLine = Map.groupBy(insertions, ({ at }) => lineStarts.findLastIndex((start) => start <= at) + 1);
  return {
    textOf: ({ from, to }) => code.slice(from, to),
    placeAt(offset) {
      if (!places.has(offset)) {
        const line = lineStarts.findLastIndex((start) => start <= offset);
        places.set(offset, findPlace(line + 1, offset - (lineStarts[line] ?? 0) + 1));
      }
      return places.get(offset) ?? null;
    },
    plainColumn(line, column) {
      const start = lineStarts[line - 1] ?? 0;
      let offset = start + column - 1;
      for (const { at, text } of insertionsByLine.get(line) ?? [])
        if (at < offset) offset = Math.max(at, offset - text.length);
      return offset - start + 1;
    },
  };
}
