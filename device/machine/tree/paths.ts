/** The paths of nodes: `/`, or names that each follow a `/`. */

/** The nodes that always exist. */
export const permanentPaths: readonly string[] = ["/", "/zookeeper", "/zookeeper/quota", "/zookeeper/config"];

/** Control characters, private-use characters, and any that need more than 16 bits. */
const forbidden = /[\p{Cc}\u{d800}-\u{f8ff}\u{fff0}-\u{10ffff}]/u;

/** Whether a node may have this path. */
export function isPath(path: string): boolean {
  if (path === "/") return true;
  if (!path.startsWith("/") || path.endsWith("/") || forbidden.test(path)) return false;
  return !path.includes("//") && !/\/\.\.?(?:\/|$)/.test(path);
}

/** The path of the parent. The root is its own parent. */
export function parentOf(path: string): string {
  const end = path.lastIndexOf("/");
  return end <= 0 ? "/" : path.slice(0, end);
}

/** The last name of a path. */
export function nameOf(path: string): string {
  return path.slice(path.lastIndexOf("/") + 1);
}

/** The path of a child. */
export function childOf(parent: string, name: string): string {
  return parent === "/" ? `/${name}` : `${parent}/${name}`;
}

/** The paths from a node's parent to the root. */
export function* ancestorsOf(path: string): Generator<string> {
  for (let at = path; at !== "/";) {
    at = parentOf(at);
    yield at;
  }
}
