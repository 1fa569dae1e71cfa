/** Finds imports of names that no module exports, before any code runs. esbuild links a bundle for this, which is dropped. */

import type { Loader, Message, PluginBuild } from "esbuild";
import type { SourceFile } from "./read-source.ts";
import type { ResolvedRequest } from "./resolve-request.ts";
import { messagesIn } from "./translate.ts";

/** One of the user's files, with resolved specifiers. */
export type Source = Omit<SourceFile, "requests"> & { readonly requests: readonly ResolvedRequest[] };

/** An import of `name` from the file `exporter`, which lacks it. `line` counts in the text that was linked. */
export type MissingExport = {
  readonly importer: string;
  readonly line: number;
  readonly exporter: string;
  readonly name: string;
};

/** The text to link for a file. */
export type TextOf = (path: string, source: Source) => { readonly contents: string; readonly loader: Loader };

/** The names that modules other than the user's export, by specifier. */
export type KnownExports = ReadonlyMap<string, readonly string[]>;

const namespace = "module";
const missingExport = new RegExp(`^No matching export in "${namespace}:(\\d+)" for import "(.*)"$`);

/**
 * Links the static imports among ES modules.
 *
 * @returns `null` if esbuild refuses the code for another reason, such as an assignment to a constant, which Node would load
 */
export async function findMissingExports(
  sources: ReadonlyMap<string, Source>,
  textOf: TextOf = (_path, { printed }) => ({ contents: printed, loader: "js" }),
  known: KnownExports = new Map(),
): Promise<readonly MissingExport[] | null> {
  // For a computed import, esbuild would read every file that might match.
  const linked = new Map([...sources].filter(([, each]) => each.format === "module" && !each.hasComputedImport));
  const keys = [...linked.keys(), ...known.keys()];
  const keyOf = ({ specifier, target }: ResolvedRequest) => target ?? specifier;
  const hasLinks = [...linked.values()].some(({ requests }) => requests.some((each) => keys.includes(keyOf(each))));
  if (!hasLinks) return [];

  // esbuild sees each module under its index in `keys`.
  const setup = ({ onResolve, onLoad }: PluginBuild): void => {
    onResolve({ filter: /^/ }, ({ path, importer, namespace: from }) => {
      if (from !== namespace) return { path, namespace };
      const { requests = [] } = linked.get(keys[Number(importer)] ?? "") ?? {};
      const request = requests.find(({ specifier, isStatic }) => isStatic && specifier === path);
      const index = request === undefined ? -1 : keys.indexOf(keyOf(request));
      return index === -1 ? { path, external: true } : { path: String(index), namespace };
    });
    onLoad({ filter: /^/, namespace }, ({ path }) => {
      const key = keys[Number(path)] ?? "";
      const source = linked.get(key);
      return source === undefined ? { contents: moduleExporting(known.get(key) ?? []) } : textOf(key, source);
    });
  };
  const missing = (await errorsOfLinking(linked.size, setup)).map(({ text, location }) => {
    const [, exporter, name] = missingExport.exec(text) ?? [];
    if (name === undefined || location === null) return null;
    const importer = keys[Number(location.file.slice(namespace.length + 1))] ?? "";
    return { importer, line: location.line, exporter: keys[Number(exporter)] ?? "", name };
  });
  return missing.every((each) => each !== null) ? missing : null;
}

async function errorsOfLinking(modules: number, setup: (build: PluginBuild) => void): Promise<readonly Message[]> {
  const { build } = await import("esbuild");
  return await build({
    stdin: { contents: Array.from({ length: modules }, (_, index) => `import "${index}";`).join("\n") },
    bundle: true,
    format: "esm",
    // Hides `require`, whose computed specifiers would also be searched for.
    define: { require: "adriftRequire" },
    tsconfigRaw: { compilerOptions: { experimentalDecorators: true } },
    write: false,
    logLevel: "silent",
    plugins: [{ name: "modules", setup }],
  }).then(() => [], messagesIn);
}

function moduleExporting(names: readonly string[]): string {
  return `let value; export { ${names.map((name) => `value as ${JSON.stringify(name)}`).join(", ")} };`;
}
