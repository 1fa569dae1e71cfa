/** What the page shows when it cannot show what was asked for. */

import type { ComponentChildren } from "preact";
import { links } from "../../links.ts";
import { hrefOf } from "../page-course.ts";

/** What is wrong with an address, and the nearest one that works. */
export type WrongAddress = {
  readonly mistakes: readonly string[];
  readonly instead?: { readonly href: string; readonly title: string };
};

export function AddressNotice({ mistakes, instead }: WrongAddress) {
  return (
    <Notice title="This address does not work" texts={mistakes}>
      {instead && <a href={instead.href}>{instead.title}</a>}
    </Notice>
  );
}

type NoticeProps = { readonly title: string; readonly texts: readonly string[]; readonly children?: ComponentChildren };

export function Notice({ title, texts, children }: NoticeProps) {
  return (
    <main class="notice">
      <h1>{title}</h1>
      <div role="alert">
        {texts.map((text) => (
          <p key={text}>{text}</p>
        ))}
      </div>
      {children}
      <a href={hrefOf(links.start)}>To the first screen</a>
    </main>
  );
}

/** A reload alone would simulate the same run, and stop again. */
export function SimulatorFailure({ reason }: { readonly reason: string }) {
  const restart = (): void => {
    location.hash = links.start;
    location.reload();
  };
  return (
    <p class="failure" role="alert">
      The simulator stopped: {reason.replace(/\.$/, "")}.{" "}
      <button type="button" class="quiet" onClick={restart}>
        Start again
      </button>
    </p>
  );
}
