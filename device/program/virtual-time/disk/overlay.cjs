"use strict";
/** Finds the file that a call must get instead of the user's own: that in the node's copy of the project, or in the run's overlay. */

/** @import { Stats } from "node:fs" */
const { lstatSync, readlinkSync } = require("node:fs");
const { dirname, isAbsolute, join, parse, sep } = require("node:path");
const { unseen } = require("../intercept.cjs");
const {
  hasClaimedName,
  hasClaimsBelow,
  isClaimed,
  isOfTest,
  originalOf,
  placeOf,
  readClaims,
} = require("./claims.cjs");
const { copyUp } = require("./copy-up.cjs");
const { refuse } = require("./journal.cjs");
const { absolutePath, isPath, layout, redirected, textOf } = require("./layout.cjs");

/**
 * @typedef {object} Target Where a path leads.
 * @property {string} path The last name that could be looked up. Its folder has no links.
 * @property {Stats | undefined} stats `undefined` if that name does not exist.
 * @property {string} rest The names that follow it, each after a separator.
 * @property {boolean} isDiverted Whether the way has passed the overlay, so that the system would take another one.
 */

/**
 * @typedef {object} Access What a call does with a path.
 * @property {(target: Target) => boolean} [needsCopy] Missing if it can use the user's own file.
 * @property {boolean} [isOfName] Whether it acts on a link itself, instead of following it.
 * @property {boolean} [discards] Whether nothing is left of a file's content.
 * @property {boolean} [isOptional] Whether it may use the original if that cannot be copied.
 */

/** @type {(target: Target) => boolean} What is written to a pipe or to `/dev/null` changes no file. */
const storesData = ({ stats }) => stats === undefined || stats.isFile() || stats.isBlockDevice();
const always = () => true;

/** @satisfies {Record<string, Access>} */
const accesses = {
  read: {},
  readName: { isOfName: true },
  /** Native code walks the folder, and cannot combine the user's files with those of the overlay. */
  readTree: { needsCopy: ({ path }) => hasClaimsBelow(path) },
  /** It must notice later changes, which go to the copy. */
  observe: { needsCopy: ({ stats }) => stats !== undefined, isOptional: true },
  create: { needsCopy: ({ stats }) => stats === undefined, isOfName: true },
  write: { needsCopy: storesData },
  overwrite: { needsCopy: storesData, discards: true },
  change: { needsCopy: always },
  changeName: { needsCopy: always, isOfName: true },
  remove: { needsCopy: always, isOfName: true, discards: true },
};

/** The kernel's own files, pipes of Windows, and the abstract sockets of Linux. */
const noFile = /^(?:\/(?:proc|sys|dev\/fd)\/|\\\\[.?]\\(?![a-z]:|UNC)|\0)/i;
/** Package managers keep their downloads there, and start programs from them. */
const downloads = /[\\/](?:_npx|_cacache|corepack|\.?pnpm(?:-store)?|\.yarn[\\/]berry)(?:[\\/]|$)/;
/** Node reads these in native code, which cannot see the overlay. */
const manifests = /[\\/]node_modules[\\/][^.].*[\\/]package\.json$/;
const linksMax = 40;

let mayDownload = false;

/** Lets this process use the real caches of package managers. */
function allowDownloads() {
  mayDownload = true;
}

/** @type {(given: unknown, access: Access) => unknown} The argument for the call. The same as `given` if that is right. */
function locate(given, access) {
  return isPath(given) ? inOverlayIfNeeded(redirected(given), access) : given;
}

/** @type {(given: unknown, access: Access) => unknown} */
function inOverlayIfNeeded(given, access) {
  const hasClaims = readClaims();
  if (!hasClaims && (access.needsCopy === undefined || access === accesses.readTree)) return given;
  const text = textOf(given);
  if (text === "" || noFile.test(text) || (mayDownload && downloads.test(text))) return given;
  // Following the links of each module would slow down every start.
  if (access.needsCopy === undefined && text.includes(`${sep}node_modules${sep}`) && !hasClaimedName(text))
    return given;
  const target = findTarget(text, access);
  const { path, stats, rest, isDiverted } = target;
  if (access.needsCopy === storesData && !isOfTest(path) && manifests.test(path))
    refuse(path, "Packages must be installed before the test");
  const isDeadEnd = stats !== undefined && rest !== "";
  const isOfUser = !(isOfTest(path) || isClaimed(path) || noFile.test(path));
  if (isOfUser && !isDeadEnd && access.needsCopy?.(target) === true) copyUp(path, access);
  if (!isDiverted && !isClaimed(path)) return given;
  return placeOf(path) + (rest === "" && text.endsWith(sep) ? sep : rest);
}

/** @type {(text: string, access: Access) => Target} Resolves a path as the system would, if the overlay were mounted. */
function findTarget(text, { isOfName = false }) {
  // Only Windows removes `..` before it follows links.
  const absolute = sep !== "/" ? absolutePath(text) : isAbsolute(text) ? text : process.cwd() + sep + text;
  let isDiverted = false;
  /** @type {string[]} */
  const names = [];
  /** @type {(way: string, folder: string) => string} Adds the names of a path, and returns the folder in which they begin. */
  const enter = (way, folder) => {
    const original = originalOf(way);
    isDiverted ||= original !== way;
    const top = layout !== null && isOfTest(original) ? layout.testFolder : parse(original).root;
    names.unshift(...original.slice(top.length).split(sep));
    return top === "" ? folder : top;
  };
  let [path, links] = [enter(absolute, ""), 0];
  for (let name = names.shift(); name !== undefined; name = names.shift()) {
    path = join(path, name);
    const stats = statsOf(placeOf(path));
    isDiverted ||= isClaimed(path);
    if (stats?.isSymbolicLink() === true && !(isOfName && names.length === 0) && links < linksMax) {
      const link = placeOf(path);
      path = enter(
        unseen(() => readlinkSync(link)),
        dirname(path),
      );
      links += 1;
    } else if (stats?.isDirectory() !== true || names.length === 0) {
      return { path, stats, rest: names.map((each) => sep + each).join(""), isDiverted };
    }
  }
  return { path, stats: statsOf(placeOf(path)), rest: "", isDiverted };
}

/** @type {(path: string) => Stats | undefined} `undefined` also if it cannot be reached. */
function statsOf(path) {
  try {
    return unseen(() => lstatSync(path, { throwIfNoEntry: false }));
  } catch {
    return undefined;
  }
}

module.exports = { accesses, allowDownloads, findTarget, inOverlayIfNeeded, locate, statsOf };
