/** Adds today's public names to `released.yaml`. Run it before a release. */

import { root } from "../documents.ts";
import { addReleasedNames } from "./released.ts";
import { publicNames } from "./roots.ts";
import { listNames } from "./tree.ts";
import { Types } from "./types.ts";

/**
 * The members of a simulated bench's `world` and the names of its `laws` are public, but not the parts behind them.
 * The type of a lab's failure has a `recording`, which only the page fills in.
 */
const internal = / > world > | > laws > \w+(?: > \(\))? > \w| > failure > recording/;

const types = new Types(root);
const listed = (await publicNames(types)).flatMap((member) => Object.entries(listNames(member)));
addReleasedNames(Object.fromEntries(listed.filter(([path]) => !internal.test(path))));
types.close();
