title: Type through a cut cable
minutes: 35
reading: "Shapiro and others, Conflict-free Replicated Data Types (2011)"
file: copies.ts

question:
  text: |
    Two people write the same text on two boards, n1 and n2. The cable between the boards is cut, and the text is still empty. At n1 a
    person types "a", and at n2 another one types "b".

    Then the cable is repaired. Each board inserts the other one's letter where it was typed: at the beginning. What do the boards show?
  choices:
    a: 'both show "ab"'
    b: 'one shows "ab", and the other one "ba"'
    c: 'both show only one letter'
  run: { program: wrong/repeats-positions.ts, check: text }
  answer: |
    One shows "ab", and the other one "ba". Both inserted the same two letters, but in a different order. From now on every further letter makes it
    worse, because position 1 is a different place on each board.

checks:
  - check: counter
    name: counter
    promise: every node shows the number of clicks that it knows of
    hints:
      - A node receives the number 3. Which of these clicks does it know already?
      - "It cannot know, as long as all clicks are one number. `node.id` is the name of this node: what if each node counted only its own clicks?"
      - "Keep a count for each node, such as `{ n1: 2, n2: 1 }`, and send all of them. Only n1 increases the count of n1. So of two counts for n1, which one is newer?"
    mistakes:
      adds-what-arrives:
        code: \[\w+\]
        when: shows [2-9], but 1 is right
        hint: |
          The same click counts twice. A copy contains all clicks of a node, also those that arrived earlier. Do not add the counts, but keep
          the newer one. Which one is it?
      trusts-old-copies:
        when: 'an old copy.*\n.* is right'
        hint: |
          A copy has arrived late, and has replaced a newer count. A count only grows. Which of two counts for the same node is newer?
      takes-the-larger-total:
        when: shows 1, but 2 is right
        hint: |
          Two people have clicked at different nodes, and one click is lost: both nodes have counted to 1, and the larger of both numbers is
          1. What must a node know in order to add them?
  - check: list
    name: shopping list
    promise: a removed item is gone, unless a person adds it again afterwards, or before the removal has arrived
    hints:
      - A person has removed the milk, and then it comes back. Which copy brought it?
      - "A copy without milk can mean two things: the node has never received it, or has removed it. So a node must also send what was removed."
      - "Give each add a number of its own, `node.random()`. To remove the milk is to remove the numbers under which this node knows it. Send all that were added, and all that were removed."
    mistakes:
      removes-for-ever:
        when: shows nothing, but milk is right
        code: 'new Set<string>\(\)[^]*removed\.add\(item\)'
        hint: |
          Milk that was removed once can never be bought again. A remove should apply to earlier adds, not to the milk itself. How can you tell two adds
          of the same item apart?
      revives-a-removed-add:
        when: 'at n. removes milk[^]*at n. removes milk[^]*shows milk, but nothing is right'
        hint: |
          The milk was added twice, and each add was removed at another node. Which merge kept an add that its node had already removed?
          Decide for each add by itself, not for the item.
      adds-only-what-is-missing:
        when: shows nothing, but milk is right
        hint: |
          A person has removed the milk without knowing that another one had just added it again. It must stay on the list. What does your
          `add` do if the item is there already?
  - check: text
    name: text
    promise: all nodes show the same text, and no letters change their order
    hints:
      - 'Position 1 is another place as soon as another person types. What stays the same?'
      - "Give each letter a number as its place, which never changes, and sort the text by it. Between two numbers there is always another one."
      - "Build it like the shopping list: letters by number, and removed numbers. A new letter gets a random number between those of its neighbours, `before + (after - before) * random()`. At the end, `after` is `before + 1`."
    mistakes:
      runs-out-of-numbers:
        when: each at the end
        hint: |
          A number has only about 16 digits, so a gap cannot shrink for ever. The last letter has no right neighbour: does the gap after
          it have to shrink at all?
      nested-ties:
        when: '(?:at once|n2 receives[^]*n2 types)[^]*(?:at once|n2 receives)[^]*shows "\w{5,}"'
        hint: |
          Two people typed at the same place, and then again between those two letters. That can go on any number of times. Does your
          code always find a place between two letters that have tied?
      halves-the-gap:
        code: / 2
        when: should have|but n\d shows
        hint: |
          Two people type at the same place, and both letters get the same number. How can two nodes choose different numbers without asking
          each other?
      forgets-removed-letters:
        code: \.delete\(
        when: should have
        hint: |
          A deleted letter has come back with a copy that still had it. You have solved this for the shopping list.

mistakes:
  unusual-texts:
    when: may write any text
    hint: |
      Your code works with most strings, but not with these. `if (text)` is false for "", every `{}` already has a "constructor", and
      a shortened or changed string can equal another one. A `Map` or a `Set` of whole strings has none of these problems.
  has-a-bound:
    when: cut off for a year
    hint: |
      Your copies work with a few edits, but not after a long cut. Does a node keep or send only the latest edits, or forget what
      was removed? It cannot know how much another node has missed.

end: |
  Your copies never wait for each other, and need no leader: they merge in any order, however often. Such types are called CRDTs. Editors
  for several people use them, but store which letter each one follows: your numbers run out after some dozens of letters at the same
  place, and two words that are typed there at the same time get mixed. Adrift's own is in device/algorithms/crdt/text.ts.
