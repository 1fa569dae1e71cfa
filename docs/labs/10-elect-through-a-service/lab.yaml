title: Elect through a coordination service
minutes: 25
reading: "Hunt and others, ZooKeeper: Wait-free coordination for Internet-scale systems (2010), section 2.4"
file: candidate.ts
earlierStarts: [24727539]

question:
  text: |
    Five programs do the same work, but only one of them may lead. They use a coordination service: the first one that creates the entry
    "leader" leads. The other four ask the service for a notice when this entry is gone.

    The leader dies, and its entry is removed. How many of the others wake up, and how many of them lead?
  choices:
    a: one wakes up, and leads
    b: four wake up, and one leads
    c: four wake up, and all of them lead
  run: { program: wrong/wakes-all.ts, check: one-wakes }
  answer: |
    Four wake up, and only one of them leads: the other three have woken up for nothing. With five candidates this is harmless. With
    5,000, all of them ask the service in the same moment, just when the leader is gone. This is called the herd effect.

checks:
  - check: one-leader
    name: one leads
    promise: there is never more than one leader, and after its death another candidate leads
    hints:
      - All candidates ask whether there is a leader. What do they see, if they ask at the same time?
      - "Do not ask first: `create` does both in one step. Its function gets `isNew`, which is true for only one of them. What should the others do?"
      - "The others wait with `watch(name, …)`, and then try again. And `ephemeral: true` ensures that a leader's entry is removed when it dies."
    mistakes:
      asks-for-ever:
        when: never stop sending
        hint: |
          A candidate asks the service again and again, and each answer leads to the next question. How can the service notify
          it of a change?
      never-watches:
        when: In the end none
        code: '^(?![^]*watch\()'
        hint: |
          The leader is dead, and the others do not know. Which function of the service notifies them?
      not-ephemeral:
        when: In the end none
        code: '^(?![^]*ephemeral: true)'
        hint: |
          The leader is dead, but its entry is still there, and the others wait for its end. What kind of entry ends with its candidate?
      sorts-as-texts:
        when: although|In the end none
        code: '(Number|parseInt)\([^]*\.(sort|toSorted)\(\)'
        hint: |
          Look at the numbers of the entries in this run. Without a function to compare them, `sort()` orders numbers as texts: 10 comes
          before 9. In which order does `list` give you the names?
      leads-when-woken:
        when: 'dies, and[^]* leads\.[^]*although'
        hint: |
          One candidate died, and another one led at once. But the one that died was not the leader. What must a candidate find out before it leads?
  - check: one-wakes
    name: one wakes up
    promise: in addition, the death of a candidate wakes up only one other
    hints:
      - All candidates wait for the same entry. What could each of them wait for instead?
      - "Let them form a queue: with `sequential: true`, each candidate creates an entry of its own, with a number. The lowest number leads."
      - "`list` gives you all entries in order. Watch only the one directly before your own. When it is gone, look at the list again: perhaps it was not the leader."
    mistakes: {}

mistakes:
  stops-watching:
    when: and so on
    hint: |
      Your code works with five candidates, but not with more. Is there a limit to how often a candidate looks again, or to how many
      entries it considers? It cannot know how many others will die before its turn.

end: |
  This is how ZooKeeper clients elect a leader, and also how they wait for a lock. The service itself must not fail, so it runs on
  several boards with Raft: `npx --no-install adrift up`, then `npx --no-install adrift elect printer -- echo "this machine leads"`. And a leader that sleeps
  through the end of its entry still believes that it leads: that was lab 9. In lab 11, such a leader runs a cache.
