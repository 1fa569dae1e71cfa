/** The address of what is shown, and the button that copies it. */

import { withToken } from "../../access/token-path.ts";
import { type Address, formatAddress, usualAddress } from "../address.ts";
import { CopyButton } from "../copy-button.tsx";
import type { Embedded } from "../embedded.ts";
import { addressOf, findRun } from "../found-run.ts";
import type { Player } from "../player.ts";

/** The address of what is shown, or will be. */
export function shownAddress({ run, beside, nowUs, spanUs, ui }: Player, embedded: Embedded): Address {
  if (run === null) return usualAddress;
  return {
    ...addressOf(run, embedded),
    atUs: nowUs.value,
    spanUs: spanUs.value,
    view: ui.view.value,
    logFocus: ui.logFocus.value,
    beside: beside.value === null ? null : addressOf(beside.value.run, embedded),
  };
}

/** The hash of the shown run and moment. `null`, with a hint, if the user has edited its experiment. */
export function exactHash(player: Player, embedded: Embedded): string | null {
  const address = shownAddress(player, embedded);
  const { experiment, conditions } = player.run ?? {};
  const isSame = JSON.stringify(findRun(address, embedded).run.experiment) === JSON.stringify(experiment);
  if (isSame || conditions !== undefined) return formatAddress(address);
  player.ui.hint.value = "A link cannot hold an edited experiment. Copy its text from “edit” instead.";
  return null;
}

export function CopyLink({ hashOf }: { readonly hashOf: () => string | null }) {
  // The frame of a report has no address.
  if (location.protocol === "about:") return null;
  const link = (): string | null => {
    const hash = hashOf();
    return hash === null ? null : withToken(new URL(hash, location.href).href, null);
  };
  return <CopyButton label="Copy link" textOf={link} />;
}
