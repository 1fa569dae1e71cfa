// Finds the links of Markdown. It imports no package, so that it also runs in a copy of the checkout without `node_modules`.
import { dirname, join } from "node:path/posix";

/**
 * The relative links and images of a document, except in code, with the path and the section to which they lead.
 *
 * @param {{ path: string, text: string }} document
 * @returns {{ link: string, path: string, section: string }[]}
 */
export function linksIn({ path, text }) {
  const prose = text.replaceAll(/^```.*?^```/gms, "").replaceAll(/`[^`\n]*`/g, "code");
  const links = Array.from(prose.matchAll(/\]\(<?([^)\s>]+)>?(?:\s+"[^"]*")?\)/g), ([, link = ""]) => link);
  return links
    .filter((link) => !/^[a-z]+:/.test(link))
    .map((link) => {
      const [target = "", section = ""] = decodeURIComponent(link).split("#");
      return { link, path: target === "" ? path : join(dirname(path), target).replace(/\/$/, ""), section };
    });
}
