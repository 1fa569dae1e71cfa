/** Reads reports in tests. */

import { unbrokenTag } from "../../base/unbroken.ts";

/** The HTML without the elements that keep names and numbers on one line. */
export function withoutUnbroken(html: string): string {
  return html.replaceAll(`<${unbrokenTag}>`, "").replaceAll(`</${unbrokenTag}>`, "");
}
