/** A dialog above the page. The browser closes it with Escape. */

import type { ComponentChildren } from "preact";
import { useEffect, useRef } from "preact/hooks";
import type { Player } from "../player.ts";
import type { DialogName } from "../ui-state.ts";

type DialogProps = {
  readonly player: Player;
  readonly name: DialogName;
  readonly title: string;
  readonly children: ComponentChildren;
};

export function Dialog({ player, name, title, children }: DialogProps) {
  const element = useRef<HTMLDialogElement>(null);
  const isOpen = player.ui.shownDialog.value === name;
  useEffect(() => {
    if (!isOpen) return element.current?.close();
    element.current?.showModal();
    element.current?.querySelector("input")?.focus();
  }, [isOpen]);
  return (
    <dialog ref={element} onClose={() => player.ui.dialog(null)} aria-label={title}>
      <form method="dialog">
        <h2>{title}</h2>
        <button type="submit" aria-label="Close">
          ×
        </button>
      </form>
      {isOpen && children}
    </dialog>
  );
}
