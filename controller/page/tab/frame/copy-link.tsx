/** The address of what is shown, and the button that copies it. */

import { useEffect, useState } from "preact/hooks";
import { type Address, formatAddress, usualAddress } from "../address.ts";
import { addressOf, findRun } from "../found-run.ts";
import type { Player } from "../player.ts";
import type { Ready } from "../ready.ts";

/** The address of what is shown, or will be. */
export function shownAddress({ run, beside, nowUs, spanUs, ui }: Player, ready: Ready): Address {
  if (run === null) return usualAddress;
  return {
    ...addressOf(run, ready),
    atUs: nowUs.value,
    spanUs: spanUs.value,
    view: ui.view.value,
    logFocus: ui.logFocus.value,
    beside: beside.value === null ? null : addressOf(beside.value.run, ready),
  };
}

/** The hash of the shown run and moment. `null`, with a hint, if the user has edited its experiment. */
export function exactHash(player: Player, ready: Ready): string | null {
  const address = shownAddress(player, ready);
  const { experiment, conditions } = player.run ?? {};
  const isSame = JSON.stringify(findRun(address, ready).run.experiment) === JSON.stringify(experiment);
  if (isSame || conditions !== undefined) return formatAddress(address);
  player.ui.hint.value = "A link cannot hold an edited experiment. Copy its text from “edit” instead.";
  return null;
}

const confirmedMs = 2_500;

export function CopyLink({ hashOf }: { readonly hashOf: () => string | null }) {
  const [isCopied, setCopied] = useState(false);
  useEffect(() => {
    const timer = setTimeout(() => setCopied(false), confirmedMs);
    return () => clearTimeout(timer);
  }, [isCopied]);
  // The frame of a report has no address.
  if (location.protocol === "about:") return null;
  const copy = async (): Promise<void> => {
    const hash = hashOf();
    if (hash === null) return;
    const { href } = new URL(hash, location.href);
    try {
      await navigator.clipboard.writeText(href);
      setCopied(true);
    } catch {
      // A page that a classroom's server sends without TLS has no clipboard.
      prompt("Copy this link:", href);
    }
  };
  return (
    <button type="button" class="quiet" aria-live="polite" onClick={copy}>
      {isCopied ? "Copied" : "Copy link"}
    </button>
  );
}
