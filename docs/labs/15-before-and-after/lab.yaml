title: Before and after
minutes: 30
reading: "Lamport, Time, Clocks, and the Ordering of Events in a Distributed System (1978)"
file: order.ts
earlierStarts: [3456908980]

question:
  text: |
    n1 sends "Lunch?" to n2. A second later, n2 answers "Yes!". Every node writes its own time on what it sends, and you sort the
    two messages by that time. The clock of n2 is two seconds slow.

    Which message comes first?
  choices:
    a: '"Lunch?"'
    b: '"Yes!"'
    c: both have the same time
  run: { program: start/order.ts, check: lamport }
  answer: |
    "Yes!": by its own clock, n2 receives the question before n1 has sent it. No two clocks agree exactly. But
    you can order events without any clock: by counting them.

checks:
  - check: lamport
    name: Lamport clock
    promise: if one event leads to another, its number is smaller
    hints:
      - The clocks of the nodes disagree. Do you need the time at all?
      - Each node can count its events. Which number must an event have if it receives a message with the number 7?
      - "Keep a number. `tick` adds 1. `receive` first takes the larger of its own number and the one that was sent, then adds 1."
    mistakes:
      counts-alone:
        when: 'sends a message: \d{1,2}\.'
        hint: |
          A node receives a message whose number is larger than its own. What must it do with `sent`, so that its next number is
          larger than that?
  - check: vector
    name: vector clock
    promise: one stamp is before another if and only if the event leads to the other
    hints:
      - n1 sends a message to n2. What does n2 know about n1 afterwards, and does its stamp show it?
      - "`sent` has the counts of the sender: all events that lead to this message. They also lead to the event of receiving it."
      - "In `receive`, take for each node the larger of both counts. Then count the event of receiving, as `tick` does."
    mistakes:
      adds-counts:
        when: '^(?![^]*12 nodes)[^]*has nothing to do with'
        hint: |
          These numbers are larger than the number of events. The same events are counted twice: do not add the counts of both nodes,
          but take the larger one.
  - check: causal
    name: causal order
    promise: no node delivers an answer before its question
    hints:
      - n3 receives the answer before the question. How could it know that something is missing?
      - "With its answer, n2 can send how many messages it has delivered from each node: `tellAll({ message, after })`. What does n3 do if it has delivered fewer?"
      - "Keep letters that arrive too early in a list. After each delivery, look whether one of them is ready now. Count what you deliver from each node, also from this one."
    mistakes:
      has-a-bound:
        when: 'n1 and n2 write[^]*A year later'
        hint: |
          Many letters wait for the first one, and for a long time. Is there a limit to how many letters your node keeps, to how long
          they wait, or to how often it goes through them? Each delivery can make one more letter ready.
      never-looks-again:
        when: never delivers
        hint: |
          A letter is never delivered, although the one that it waited for has arrived meanwhile. When do you look at the waiting letters again?

mistakes:
  assumes-names:
    when: '\bn1[12]\b'
    hint: |
      Your code works with three nodes, but not here. Does it assume their names, or join a name and a number without a separator?
  unusual-texts:
    when: may write any text
    hint: |
      Your code works with most strings, but not with these. `if (text)` is false for "", every `{}` already has a "constructor", and
      a shortened or changed string can equal another one. A `Map` or a `Set` of whole strings has none of these problems.
  stops-counting:
    when: goes round
    hint: |
      Your clock works for a few events, but not for many. Does a count stop at a limit, or begin again? It must grow for ever.

end: |
  A vector clock shows exactly which events lead to which. If neither of two events leads to the other, it gives them no order, because
  there is none. Some things need an order all the same, such as a value that two people write. That is lab 16.
