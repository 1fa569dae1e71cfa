/** Updates the generated parts of documents, and the library for Go: `node test/write-documents.ts`. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import {
  demoPicture,
  generatedPart,
  labTable,
  makeFolder,
  mutantTables,
  readDocument,
  root,
  runCommand,
} from "./documents.ts";
import { faultTables } from "./fault-tables.ts";
import { goLibraryPath, joinGoLibrary } from "./go-library.ts";

function write(path: string, name: string, part: string): void {
  const document = readDocument(path);
  const marked = `<!-- ${name} -->\n`;
  const text = document.text.replace(marked + generatedPart(document, name), () => marked + part);
  writeFileSync(join(root, path), text);
}

writeFileSync(join(root, goLibraryPath), joinGoLibrary());
const { out } = await runCommand("npx adrift demo", makeFolder());
write("README.md", "demo", demoPicture(out));
write("docs/labs/README.md", "labs", labTable());
write("docs/reference/invariants.md", "mutants", mutantTables());
for (const table of faultTables()) write(...table);
