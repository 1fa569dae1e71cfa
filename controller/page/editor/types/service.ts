/** TypeScript's language service, for one file of a learner. */

import { createSystem, createVirtualCompilerHost, createVirtualTypeScriptEnvironment } from "@typescript/vfs";
import ts from "typescript-js";
import type { Description, Span, TypeHint, TypeService } from "./protocol.ts";

/** What a learner's file can refer to. */
export type TypeSources = {
  /** Adrift's sources and TypeScript's standard library, by absolute path. */
  readonly files: Readonly<Record<string, string>>;
  /** These two are compiler options. */
  readonly paths: Record<string, string[]>;
  readonly lib: string[];
};

const file = "/lab.ts";
const globalsFile = "/globals.d.ts";

/** What the simulator adds to the language. The DOM's types would also offer `setTimeout` and `fetch`, which it lacks. */
const globals = `
  declare var console: Record<"log" | "info" | "warn" | "error" | "debug" | (string & {}), (...values: any[]) => void>;
  declare var crypto: { randomUUID(): string; getRandomValues<T>(array: T): T };
  /** Returns a deep copy. */
  declare function structuredClone<T>(value: T): T;
  declare var atob, btoa, TextEncoder, TextDecoder, URL, URLSearchParams, global, self;
`;

/** Without annotations, these would contain `unknown` values, and each use of one would get a hint. */
const lenientDefaults = `
  interface SetConstructor { new <T = any>(values?: Iterable<T>): Set<T> }
  interface ObjectConstructor {
    /** Returns the values of an object's own properties. */
    values<T = any>(object: Record<string, T>): T[];
    /** Returns the names and values of an object's own properties. */
    entries<T = any>(object: Record<string, T>): [string, T][];
  }
`;

/** Creates the service. It is not strict, so that plain JavaScript gets no hints. */
export function createTypeService({ files, paths, lib }: TypeSources): TypeService {
  const system = createSystem(
    new Map(Object.entries({ ...files, [globalsFile]: globals + lenientDefaults, [file]: "\n" })),
  );
  const { languageService, updateFile } = createVirtualTypeScriptEnvironment(system, [file, globalsFile], ts, {
    target: ts.ScriptTarget.ESNext,
    moduleResolution: ts.ModuleResolutionKind.Bundler,
    moduleDetection: ts.ModuleDetectionKind.Force,
    allowImportingTsExtensions: true,
    noEmit: true,
    strict: false,
    paths,
    lib,
  });

  function serviceFor(source: string): ts.LanguageService {
    // The virtual file system takes an empty file for a missing one.
    const text = source || "\n";
    if (text !== system.readFile(file)) updateFile(file, text);
    return languageService;
  }

  return {
    hints(source) {
      const service = serviceFor(source);
      // All that follows a syntax error may be its consequence.
      const [syntaxError] = service.getSyntacticDiagnostics(file);
      if (syntaxError !== undefined) return [hintOf(syntaxError)];
      const all = service.getSemanticDiagnostics(file).map(hintOf);
      const hints = all.filter(({ message }) => !isAboutAddedProperty(message, source));
      const program = hints.length === 0 ? undefined : service.getProgram();
      const confirmed = program === undefined ? [] : placesWithNullChecks(program, system);
      return hints.filter(({ from }) => confirmed.includes(from));
    },
    suggest(source, position) {
      const entries = serviceFor(source).getCompletionsAtPosition(file, position, {})?.entries ?? [];
      return entries.map(({ name, kind, kindModifiers = "" }) => {
        return { name, kind, isLocal: kind !== "keyword" && !kindModifiers.includes("declare") };
      });
    },
    describeSuggestion(source, position, name) {
      const details = serviceFor(source).getCompletionEntryDetails(file, position, name, {}, undefined, {}, undefined);
      return details === undefined || details.kind === "keyword" ? null : descriptionOf(details);
    },
    describe(source, position) {
      const info = serviceFor(source).getQuickInfoAtPosition(file, position);
      return info === undefined ? null : { ...spanOf(info.textSpan), ...descriptionOf(info) };
    },
  };
}

/**
 * Where TypeScript finds errors with `strictNullChecks`. That option flags much plain JavaScript, but without it, a test such as
 * `if (!result.ok)` does not narrow a union. So only what is an error both with and without it gets a hint.
 */
function placesWithNullChecks(lenient: ts.Program, system: ts.System): readonly (number | undefined)[] {
  const options = { ...lenient.getCompilerOptions(), strictNullChecks: true };
  const { compilerHost } = createVirtualCompilerHost(system, options, ts);
  const host = { ...compilerHost, getSourceFile: (name: string) => lenient.getSourceFile(name) };
  const strict = ts.createProgram(lenient.getRootFileNames(), options, host);
  return strict.getSemanticDiagnostics(strict.getSourceFile(file)).map(({ start }) => start);
}

/** JavaScript adds properties to `{}` and to `this` without declaring them. */
function isAboutAddedProperty(message: string, source: string): boolean {
  const [, name, type] = /^Property '(\w+)' does not exist on type '(.*?)'/.exec(message) ?? [];
  return name !== undefined && (type === "{}" || new RegExp(`\\bthis\\.${name}\\s*=[^=]`).test(source));
}

function hintOf({ start = 0, length = 0, messageText }: ts.Diagnostic): TypeHint {
  const message = typeof messageText === "string" ? messageText : messageText.messageText;
  // A learner can neither install types nor change the compiler's options.
  return { ...spanOf({ start, length }), message: message.replace(/ Do you need to .*/, "") };
}

function spanOf({ start, length }: ts.TextSpan): Span {
  return { from: start, to: start + length };
}

function descriptionOf({ displayParts, documentation }: ts.QuickInfo | ts.CompletionEntryDetails): Description {
  return { signature: ts.displayPartsToString(displayParts), documentation: ts.displayPartsToString(documentation) };
}
