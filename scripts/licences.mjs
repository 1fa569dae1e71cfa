// The licences of bundled packages. They are inside each bundle, because cards, updates and reports copy single files.
import { readdirSync, readFileSync } from "node:fs";
import { resolve } from "node:path";
import { fileURLToPath } from "node:url";

const root = fileURLToPath(new URL("..", import.meta.url));

/**
 * Returns the comment that ends a bundle, or "" if the bundle contains no package.
 *
 * @param {readonly string[]} inputs the bundle's sources, with slashes: absolute, or relative to the checkout
 * @returns {string}
 */
export function licenceComment(inputs) {
  const folders = new Set(inputs.flatMap((path) => /^[^\0]*node_modules\/(?:@[^/]+\/)?[^./][^/]*/.exec(path) ?? []));
  if (folders.size === 0) return "";
  const texts = [...folders].sort().map((folder) => licenceOf(resolve(root, folder)));
  return `\n/*! This file contains the following packages.\n\n${texts.join("\n").replaceAll("*/", "* /")}\n*/\n`;
}

/** @param {string} folder of a package */
function licenceOf(folder) {
  const read = (/** @type {string} */ file) => readFileSync(resolve(folder, file), "utf8");
  const { name, version, license = "" } = JSON.parse(read("package.json"));
  const readAll = (/** @type {RegExp} */ names) =>
    readdirSync(folder)
      .filter((file) => names.test(file))
      .map(read);
  const files = readAll(/^(licen[cs]e|copying|notice|thirdPartyNotice)/i).join("\n");
  // Some packages have their licence only in a section of the README.
  const text = files || /\n#+ *licen[cs]e\s(.*?)(?:\n#|$)/is.exec(readAll(/^readme/i).join("\n"))?.[1];
  return `== ${name} ${version} ${license}\n\n${text?.trim() ?? "This package has no licence text."}\n`;
}
