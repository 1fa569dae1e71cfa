import { readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path/posix";
import { sourceFolders } from "../../scripts/lint/modules.ts";

/** Every import between two source files, without tests. */
export const sourceImports = sourceFolders
  .flatMap((folder) =>
    readdirSync(folder, { recursive: true }).map((path) => `${folder}/${path}`.replaceAll("\\", "/")),
  )
  .filter((file) => /(?<!\.(?:test|fixture|suite))\.(?:tsx?|[cm]js)$/.test(file))
  .flatMap((file) => {
    const specifiers = readFileSync(file, "utf8").match(/(?<=(?:from |import[ (]|require\()")\.[^"]+/g) ?? [];
    return specifiers.map((specifier) => ({ file, target: join(dirname(file), specifier) }));
  });
