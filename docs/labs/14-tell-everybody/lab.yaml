title: Tell everybody
minutes: 30
reading: "Cachin, Guerraoui and Rodrigues, Introduction to Reliable and Secure Distributed Programming, chapter 3"
file: tell.ts
earlierStarts: [414568678]

question:
  text: |
    n1, n2 and n3 are connected to each other. A person at n1 writes "A". n1 sends it to n2, then to n3.
    Between these two messages, n1 loses its power.

    Which of the other nodes learn of "A"?
  choices:
    a: n2 and n3
    b: only n2
    c: neither
  run: { program: wrong/does-not-forward.ts, check: reliable }
  answer: |
    Only n2. Sending a message to all nodes is not one step but several, and a node can die between any two of them.

checks:
  - check: best-effort
    name: best effort
    promise: if the sender survives, all surviving nodes deliver
    hints:
      - n2 and n3 never receive a message. Which function of the node sends one?
      - "`node.ids` has the names of all nodes, including this one. In `broadcast`, send the message to each of the others."
      - 'The message must have the type that the other handler waits for: `{ type: "tell", message }`.'
    mistakes:
      forgets-messages:
        when: the late copies arrive
        hint: |
          Your code works with a few messages, but not with many old ones. Does a node forget messages, after a time or to make room?
          Can it ever know that no copy of a message is left?
      twice:
        when: delivered "\w" twice
        hint: |
          Two copies of the message reached the same node. `node.ids` includes this node: does it send to itself? Or did
          another node send the message back? A `Set` of the messages that this node already has solves both.
      endless:
        when: never stop sending
        hint: |
          n1 sends to n2, n2 sends to n1, n1 sends to n2 … What must a node remember, so that it forwards each message only once?
      waits-for-all:
        when: '^(?![^]*(each node to the next|any text|A minority|All other messages|one message each))[^]*but n1 never delivered'
        hint: |
          One node is dead, and n1 waits for it forever. For how many nodes may it wait at most, if one of three can die?
      counts-copies:
        code: length
        when: '^(?![^]*(each node to the next|any text|A minority|All other messages|one message each))[^]*never delivered'
        hint: |
          A node has received the message once, and waits for another copy. It never comes, because the third node is dead.
          But how many nodes have the message when the first copy arrives? Count nodes, not copies.
  - check: reliable
    name: reliable
    promise: if one surviving node delivers, all surviving nodes do
    hints:
      - n1 is dead, and n3 does not have the message. Which node could still send it to n3?
      - n2 cannot know whether n1 finished. So it must act as if n1 had not.
      - "When a node receives a message for the first time, it sends it to all others, and then delivers it. For this it must remember which messages it has."
  - check: uniform
    name: uniform
    promise: if any node delivers, even one that then dies, all surviving nodes do
    hints:
      - A person at n1 saw the message, and then it was lost with n1. What did n1 do too early?
      - n1 may deliver only when the message cannot be lost any more. One of three nodes can die. How many must have the message?
      - "Wait for a majority. Each copy that arrives shows that its sender has the message: `tell({ message }, { src })`. Count these senders and this node in a `Set` for each message, and deliver when it has more than half of the nodes, once."

mistakes:
  wrong-majority:
    when: minority
    hint: |
      For how many nodes does yours wait? A minority can die, so it is too few, however long you wait. All the others must be enough,
      whichever they are. Work the number out from `node.ids.length`, which can also be even.
  unusual-texts:
    when: may write any text
    hint: |
      Your code works with most strings, but not with these. `if (text)` is false for "", and
      a shortened or changed string can equal another one. A `Map` or a `Set` of whole strings has none of these problems.
  stops-forwarding:
    when: from each node to the next
    hint: |
      Your code works with a few nodes, but not with more. Is there a limit to how often a message is forwarded, or to how many
      nodes? What ends the forwarding even without such a limit?

end: |
  You have built a uniform reliable broadcast. It survives the death of any minority, but it says nothing about order: n2 may
  deliver "B" before "A". That is lab 15.
