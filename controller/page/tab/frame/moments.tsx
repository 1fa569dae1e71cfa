/** The moment that a headline describes, if it has one, and below it the present. */
export function Moments({ at, now }: { readonly at: string | null; readonly now: string }) {
  return (
    <span class="moments">
      {at !== null && <time>{at}</time>} {at !== now && <small>now {now} </small>}
    </span>
  );
}
