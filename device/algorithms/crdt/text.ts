/**
 * A text that several people edit at once, even on both sides of a cut (a replicated growable array, after Roh and
 * others). In the end all texts are equal, and each author's letters keep their order.
 *
 * A position means something else as soon as another person types. So each letter has a name, and follows another letter
 * by name. Removed letters stay, invisible, because others may follow them.
 */

import type { Replicated } from "./gossip.ts";

/** A letter. Its number and author are its name. */
export type Letter = {
  readonly number: number;
  readonly author: string;
  /** The name of the letter after which the author inserted it; empty at the beginning of the text. */
  readonly follows: string;
  readonly letter: string;
  readonly isRemoved: boolean;
};

/** A replicated text. Positions count visible letters, from 0. */
export type ReplicatedText = Replicated<readonly Letter[]> & {
  readonly insert: (position: number, text: string) => void;
  readonly remove: (position: number) => void;
  readonly value: () => string;
};

/** Creates a text for the author `id`. */
export function replicatedText(id: string): ReplicatedText {
  const letters = new Map<string, Letter>();
  const visible = () => inOrder([...letters.values()]).filter(({ isRemoved }) => !isRemoved);

  return {
    insert(position, text) {
      const before = visible().slice(0, position).at(-1);
      let follows = before === undefined ? "" : nameOf(before);
      let number = [...letters.values()].reduce((highest, each) => Math.max(highest, each.number), 0);
      for (const letter of text) {
        // Higher than every number that this author has seen, so that the letter comes right after `follows`.
        number += 1;
        const added = { number, author: id, follows, letter, isRemoved: false };
        follows = nameOf(added);
        letters.set(follows, added);
      }
    },
    remove(position) {
      const letter = visible()[position];
      if (letter !== undefined) letters.set(nameOf(letter), { ...letter, isRemoved: true });
    },
    value: () => Array.from(visible(), ({ letter }) => letter).join(""),
    state: () => [...letters.values()],
    merge(other) {
      for (const letter of other) {
        const name = nameOf(letter);
        letters.set(name, { ...letter, isRemoved: letter.isRemoved || letters.get(name)?.isRemoved === true });
      }
    },
  };
}

function nameOf({ number, author }: Letter): string {
  return `${number}/${author}`;
}

/** Inserts each letter right after the one it follows, oldest first. Of two at one place, the newer ends up first. */
function inOrder(letters: readonly Letter[]): readonly Letter[] {
  const oldestFirst = letters.toSorted(
    (one, other) => one.number - other.number || (one.author < other.author ? -1 : 1),
  );
  const ordered: Letter[] = [];
  for (const letter of oldestFirst) {
    const place = ordered.findLastIndex((each) => nameOf(each) === letter.follows);
    ordered.splice(place + 1, 0, letter);
  }
  return ordered;
}
