/** The properties that several parts of the page share. */

import type { Branch } from "./branch.ts";
import type { Embedded, OpenRun } from "./embedded.ts";
import type { Player } from "./player.ts";

/** For a part that shows the current run. */
export type RunProps = { readonly player: Player; readonly branch: Branch };

/** For a part that can also open another run. */
export type PageProps = RunProps & { readonly embedded: Embedded; readonly onOpen: OpenRun };
