/** The names in TypeScript's types: of a module's exports, and of the JSON documents that a module prints. */

import { join } from "node:path";
import type { Node } from "typescript/ast";
import { isCallExpression, isTemplateExpression } from "typescript/ast/is";
import { API, type Project, SignatureKind, SymbolFlags, type Type, type Symbol as TypeSymbol } from "typescript/sync";
import { type Member, type Owner, ownerOf } from "./tree.ts";

/**
 * Reads types from a running compiler. Besides properties, a type has these members: `"text"` for a string literal, `[]` for
 * elements, `<0>` for a type argument, `(0)` for a parameter, `()` for a result, and the last two with `new` for a constructor.
 */
export class Types {
  readonly #root: string;
  readonly #api: API;
  readonly #project: Project;
  readonly #members = new Map<number, readonly Member[]>();

  constructor(root: string) {
    this.#root = root;
    this.#api = new API({ cwd: root });
    const [project] = this.#api
      .createSnapshot({ openProjects: [join(root, "scripts/tsconfig.build.json")] })
      .getProjects();
    if (project === undefined) throw new Error(`The compiler cannot open ${root}.`);
    this.#project = project;
  }

  /** The exports of a module. A type is named `type X`, because a class is both a value and a type. */
  exportsOf(file: string): Owner {
    const { checker } = this.#project;
    const module = checker.getSymbolAtLocation(this.#source(file));
    const members: Member[] = [];
    for (const exported of module === undefined ? [] : checker.getExportsOfModule(module)) {
      const symbol = exported.flags & SymbolFlags.Alias ? checker.getAliasedSymbol(exported) : exported;
      if (symbol.flags & SymbolFlags.Type) {
        members.push([`type ${exported.name}`, ...this.#ownersOf(checker.getDeclaredTypeOfSymbol(symbol))]);
      }
      if (symbol.flags & SymbolFlags.Value)
        members.push([exported.name, ...this.#ownersOf(checker.getTypeOfSymbol(symbol))]);
    }
    return ownerOf(members);
  }

  /** The values that a module prints with `JSON.stringify` or `stringifyExact` in a template. */
  documentsOf(file: string): readonly Owner[] {
    const documents: Owner[] = [];
    const visit = (node: Node, isInTemplate: boolean): void => {
      if (
        isInTemplate &&
        isCallExpression(node) &&
        /^(JSON\.stringify|stringifyExact)$/.test(node.expression.getText())
      ) {
        const [value] = node.arguments;
        if (value !== undefined) documents.push(...this.#ownersOf(this.#project.checker.getTypeAtLocation(value)));
      }
      node.forEachChild((child) => visit(child, isInTemplate || isTemplateExpression(node)));
    };
    visit(this.#source(file), false);
    return documents;
  }

  /** Ends the compiler. */
  close(): void {
    this.#api.close();
  }

  #source(file: string): Node {
    const source = this.#project.program.getSourceFile(join(this.#root, file));
    if (source === undefined) throw new Error(`${file} does not exist. If it has moved, change test/names/roots.ts.`);
    return source;
  }

  #ownersOf(type: Type | undefined): Owner[] {
    if (type === undefined) return [];
    if (type.isUnionType()) return type.getTypes().flatMap((each) => this.#ownersOf(each));
    if (type.isStringLiteralType()) return [ownerOf([[`"${type.value}"`]])];
    if (!type.isObjectType() && !type.isIntersectionType()) return [];
    const members = (): readonly Member[] => {
      const known = this.#members.get(type.id) ?? this.#membersOf(type);
      this.#members.set(type.id, known);
      return known;
    };
    return [{ id: type.id, members }];
  }

  #membersOf(type: Type): readonly Member[] {
    const { checker } = this.#project;
    const member = (name: string, of: Type | undefined): Member => [name, ...this.#ownersOf(of)];
    const symbol = type.getSymbol();
    if (type.isTypeReference() && (symbol === undefined || isForeign(symbol))) {
      const isList = checker.isArrayLikeType(type);
      return checker.getTypeArguments(type).map((each, at) => member(isList ? "[]" : `<${at}>`, each));
    }
    const signatures = (kind: SignatureKind, prefix: string): readonly Member[] =>
      checker
        .getSignaturesOfType(type, kind)
        .flatMap((signature) => [
          member(`${prefix}()`, checker.getReturnTypeOfSignature(signature)),
          ...signature.getParameters().map((each, at) => member(`${prefix}(${at})`, checker.getTypeOfSymbol(each))),
        ]);
    const properties = checker.getPropertiesOfType(type).filter((each) => !isForeign(each) && isPublic(each));
    return [
      ...properties.map((each) => member(each.name, checker.getTypeOfSymbol(each))),
      ...checker.getIndexInfosOfType(type).map(({ valueType }) => member("[]", valueType)),
      ...signatures(SignatureKind.Call, ""),
      ...signatures(SignatureKind.Construct, "new"),
    ];
  }
}

/** Whether JavaScript or another package declares the symbol. */
function isForeign({ declarations }: TypeSymbol): boolean {
  return declarations.length > 0 && declarations.every(({ path }) => path.includes("/node_modules/"));
}

function isPublic({ name, valueDeclaration }: TypeSymbol): boolean {
  if (name === "prototype" || /[#@]/.test(name)) return false;
  return !/^(?:private|protected) /.test(valueDeclaration?.resolve()?.getText() ?? "");
}
