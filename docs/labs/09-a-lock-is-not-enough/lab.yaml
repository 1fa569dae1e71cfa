title: A lock is not enough
minutes: 25
reading: "Kleppmann, How to do distributed locking (2016)"
file: store.ts
earlierStarts: [810627583]

question:
  text: |
    A shop keeps its balance in a store. A client may change it only while it has the lock. If the holder is silent for 20 s, the
    lock service considers it dead, and gives the lock to the next client.

    Anna has the lock. She reads the balance, and adds a payment. Just before she sends the new balance, her computer sleeps, for longer
    than 20 s. Ben gets the lock, and adds his payment. Then Anna's computer wakes up. What happens?
  choices:
    a: Anna's computer sees that it has lost the lock, and stops
    b: the lock service refuses Anna's write
    c: Anna's write replaces Ben's
  run: { program: start/store.ts, check: fenced }
  answer: |
    Anna's write replaces Ben's, and his payment is lost. Her computer had checked the lock before it slept, and does not know that it
    has slept. The lock service cannot help: the write does not pass through it. For the store, it is only a request that arrives late.

checks:
  - check: fenced
    name: no old write
    promise: once a newer holder of the lock has written, the store refuses writes from older holders
    hints:
      - Anna's write arrives after Ben's. What does the store know about both, apart from the balance?
      - "Each request has the token of its lock, and later locks have greater tokens. What must the store remember, so that it can see that Anna's is old?"
      - "Remember the greatest token that was in a write. Return `false` if a write has a lower one."
    mistakes:
      refuses-holder:
        when: The store refused
        hint: |
          The store refuses a client that has the lock. A holder may write more than once, each time with the same token, and the next
          holder has a greater one. Which tokens are really too old?
  - check: fenced-reads
    name: no lost payment
    promise: in addition, the balance contains every payment that the store has accepted
    hints:
      - Ben reads the balance. Then Anna's late write arrives, and then Ben's. What does Ben's write do to Anna's payment?
      - "When Ben has read the balance, nothing may change it any more but his own write. So at which moment must the store begin to refuse Anna?"
      - "A read has a token, too. Remember the greatest token of all requests, not only of writes."
    mistakes: {}
  - check: fenced-restarts
    name: even with restarts
    promise: all of this holds, even if the store restarts
    hints:
      - After a restart, all variables of the store are new. Which of them must survive?
      - "`node.save(state)` stores a state that survives, and `node.saved` is the state that was stored last, or `null`."
      - "Save the balance and the greatest token together, each time that one of them changes: `node.save({ balance, newest })`."
    mistakes:
      forgets-the-token:
        when: '^(?![^]*A year passes)[^]*(has already written|a payment is lost)'
        code: save
        hint: |
          The store has restarted, and accepts an old request again. The balance has survived, but what about the greatest token? It can
          change with a read, too.

mistakes:
  forgets-old-tokens:
    when: A year passes[^]*accepted Anna's write|token 10000000000[^]*accepted Anna's
    hint: |
      The store has forgotten that Anna's token is old. A write can be late for any time, and for any number of later locks. Which
      single number is enough to recognize every old token, for ever?

end: |
  A lock with a timeout ensures that one client has the lock, not that only one client acts. What protects the data is the store, with
  a number that only grows. ZooKeeper, Chubby, etcd and Consul all give you such a number, and Raft's term is one, too. But who
  gives out the locks, and chooses the next holder? That is lab 10.
