/** A labelled part of the page whose content can overflow. */

import type { ComponentChildren, Ref } from "preact";

type ScrollPaneProps = {
  readonly label: string;
  readonly look?: string;
  readonly paneRef?: Ref<HTMLElement>;
  readonly children: ComponentChildren;
};

export function ScrollPane({ label, look, paneRef = null, children }: ScrollPaneProps) {
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard must be able to scroll it.
    <section class={look} aria-label={label} tabIndex={0} ref={paneRef}>
      {children}
    </section>
  );
}
