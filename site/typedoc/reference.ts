/** Writes the reference of the entry points as Markdown, with TypeDoc. */

import { Application, Comment, PageEvent, type SignatureReflection } from "typedoc";
import { root } from "../documents.ts";
import { apiFolder, entryPoints, libraryPage } from "../entry-points.ts";

const aboutExports = `[Adrift as a library](/${libraryPage}) explains the installation, and lists the guides.`;
const aboutRelatedTypes =
  "Signatures mention these types, but you cannot import them. If an export has the same name, it is another type.";

/** Rejects if TypeDoc warns, for example about a dead link in a comment. */
export async function writeReference(): Promise<void> {
  const typedoc = await Application.bootstrapWithPlugins({
    options: `${root}site/typedoc/typedoc.jsonc`,
    entryPoints: entryPoints.map(({ source }) => root + source),
    out: root + apiFolder,
  });
  typedoc.converter.addUnknownSymbolResolver((_name, _user, _text, symbol) =>
    symbol?.packageName === "adrift-raft" ? `/${symbol.packagePath}` : undefined,
  );
  typedoc.renderer.on(PageEvent.END, (page) => {
    const introduction = page.model.name === "Related types" ? aboutRelatedTypes : aboutExports;
    page.contents = shortened(page.contents ?? "").replace("\n", `\n\n${introduction}\n`);
  });
  const project = await typedoc.convert();
  for (const module of project?.children ?? []) {
    const path = project?.getSymbolIdFromReflection(module)?.packagePath;
    module.name = entryPoints.find(({ source }) => source === path)?.name ?? module.name;
  }
  for (const each of Object.values(project?.reflections ?? {})) if (each.isSignature()) describeParameters(each);
  if (project) await typedoc.generateOutputs(project);
  if (typedoc.logger.hasErrors() || typedoc.logger.hasWarnings())
    throw new Error("Correct what TypeDoc reports above.");
}

/** Lists only the parameters that have a comment. TypeDoc can list either all or none. */
function describeParameters(signature: SignatureReflection): void {
  for (const { name, comment } of signature.parameters ?? []) {
    if (comment === undefined) continue;
    signature.comment ??= new Comment();
    signature.comment.summary.push({ kind: "text", text: `\n- *${name}:* ` }, ...comment.summary);
  }
}

/** Drops what a signature already shows, and turns labels into text: the search takes each heading for a result. */
function shortened(markdown: string): string {
  // Its members follow, each with its own signature.
  const longObject =
    /^(> [^{\n]+ [=&]|> `const` \S+) \\\{.{200,}\\\}$(?=[^#]+#### (Properties|Methods|Type Declaration))/gm;
  return markdown
    .replaceAll(
      /^#+ (Returns|Inherited from|Overrides|Implementation of)\n\n.+|^#{6} (Get Signature|Type Declaration)$/gm,
      "",
    )
    .replaceAll("`optional` ", "")
    .replaceAll(longObject, "$1 \\{ … \\}")
    .replaceAll("__namedParameters", "options")
    .replaceAll(/^#+ (Deprecated|Throws)\n\n/gm, "**$1:** ");
}
