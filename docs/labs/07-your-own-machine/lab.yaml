title: Your own machine
minutes: 25
reading: "Schneider, Implementing Fault-Tolerant Services Using the State Machine Approach (1990)"
file: bank.ts
earlierStarts: [3392894933]

question:
  text: |
    Nodes run the same bank. Raft gives all of them the same payments, in the same order. For each payment, every node draws the number
    of the receipt with `Math.random()`.

    Ada deposits 10. What do the nodes answer?
  choices:
    a: all the same
    b: the same balance, but other receipts
    c: Raft notices it, and they draw again
  run: { program: start/bank.ts, check: same-machines }
  answer: |
    The same balance, but other receipts. Raft ensures that all nodes apply the same commands, but not that your code does the
    same with them. If the leader dies, the next one does not have Ada's receipt.

checks:
  - check: same-machines
    name: same answers
    promise: all nodes answer each payment in the same way, and no two payments have the same receipt
    hints:
      - Which part of the answer does not come from the payment, or from earlier ones?
      - "A node may use neither random numbers nor its own clock. What all nodes share is the log, and each payment has its place in it."
      - "`apply` gets a second argument, the `context` of the log entry. Its `index` is the same on all nodes, and different for each payment."
    mistakes:
      uses-the-time:
        code: timeMs
        when: the same receipt
        hint: |
          A leader can write two payments in the same millisecond. What else does `context` have, which differs for each payment?
  - check: snapshot
    name: from a snapshot
    promise: a node that starts from a snapshot answers like all others
    hints:
      - n2 has not seen the payments before the snapshot. What does it know about them?
      - "`snapshot` returns a list of items, as JSON. A new machine gets them in `restore`, one after the other."
      - "An item can be an account with its balance: `[\"Ada\", 10]`. A `Map` becomes a list of such pairs with `[...balances]`."
    mistakes:
      counts-receipts:
        code: '\+= 1|\+\+'
        when: answer the same payment differently
        hint: |
          After the snapshot, n2 gives other receipts than n1. Which variable is missing in the snapshot? Or can you do without it?
  - check: late-snapshot
    name: while people pay
    promise: a snapshot does not contain payments that follow it
    hints:
      - n1 takes the snapshot, and goes on. When are the items read?
      - "A large snapshot is sent in parts, while the bank stays open. So `snapshot` must return what is true now, whatever happens later."
      - "A `Map`, its `entries()` and a generator show the present state when they are read. A list that you make at once, with `[...balances]`, stays as it is."
    mistakes:
      reuses-its-list:
        when: takes another snapshot
        hint: |
          The first snapshot was still unread when n1 took the second one. Does each snapshot get a list of its own?

mistakes:
  unusual-name:
    when: '" deposits'
    hint: |
      A name can have any length and any characters. Does your bank keep every name as it is, in its snapshot too?
  has-a-bound:
    when: accounts of their own|times in a row|in entry \d+,
    hint: |
      Your bank works with a few payments, but not with many. Is there a limit to its receipts, its accounts, or the items of
      its snapshot? What happens to those beyond it?

end: |
  The key-value store of Adrift's boards has the same interface, in device/machine/machine.ts. If all copies start
  in the same state, apply the same commands in the same order, and use nothing else, they reach the same state. But not at the same
  moment: a node can lag behind without knowing it. So a client may not simply read from any of them.
