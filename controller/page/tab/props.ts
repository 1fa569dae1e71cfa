/** The properties that several parts of the page share. */

import type { Branch } from "./branch.ts";
import type { Player } from "./player.ts";
import type { OpenRun, Embedded } from "./embedded.ts";

/** For a part that shows the current run. */
export type RunProps = { readonly player: Player; readonly branch: Branch };

/** For a part that can also open another run. */
export type PageProps = RunProps & { readonly embedded: Embedded; readonly onOpen: OpenRun };
