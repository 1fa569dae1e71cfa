/** The entry points of the package, and the pages of their reference. */

import manifest from "../package.json" with { type: "json" };

/** Each build of the site replaces this folder. It lies outside `docs`, which is part of the package. */
export const apiFolder = "site/api";

/** The document that introduces the entry points. */
export const libraryPage = "docs/reference/library.md";

export const entryPoints = Object.entries(manifest.exports).flatMap(([path, files]) => {
  if (typeof files === "string") return [];
  const name = manifest.name + path.slice(1);
  const source = files.types.replace(/^\.\/dist\/(.*)\.d\.ts$/, "$1.ts");
  return { name, source, page: `${apiFolder}/${name}/README.md` };
});
