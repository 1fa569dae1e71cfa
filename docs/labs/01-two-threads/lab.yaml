title: Two threads and a counter
minutes: 10
reading: "Tanenbaum and Van Steen, Distributed Systems, chapter 3.1"
file: add.ts
earlierStarts: [793980047]

question:
  text: |
    A counter is 0. Two threads each add 1 to it, at the same time. A processor does this in three steps: it loads the
    counter, adds 1, and stores the sum. It may switch to the other thread between any two steps.

    What can the counter be in the end?
  choices:
    a: always 2
    b: 1 or 2
    c: 0, 1 or 2
  run: { program: start/add.ts, check: all-orders }
  answer: |
    1 or 2. If both threads load 0, both store 1, and one addition is lost. This happens in 18 of the 20 orders of the steps. On a
    real machine the switch rarely falls between them: the program works in every test, and loses an addition once a month.

checks:
  - check: all-orders
    name: all orders
    promise: the counter is 2 in every order of the steps
    hints:
      - Between which two steps of thread 1 does thread 2 change the counter?
      - "Only one thread at a time may be between `load` and `store`. The memory has a lock: `yield lock()` waits until no other thread has it."
      - "Take the lock before you load, and unlock after you have stored: `{ load, add, store, lock, unlock }: Memory`."
    mistakes:
      forgets-to-unlock:
        when: never finishes
        hint: |
          A thread never gets the lock, because the other one still has it. What must a thread do when it has finished?
      gives-up:
        when: fails [\d,]+ more time
        hint: |
          Thread 1 stops comparing after a number of tries, but the other thread can get in between any number of times. What is the
          only good reason to leave the loop?
      locks-too-late:
        when: locks
        hint: |
          The lock does not protect the counter from the moment at which it is loaded until the sum is stored. Which of your steps
          are outside? In between, the other thread can change the counter.
      swaps-once:
        when: finds no
        hint: |
          `compareAndSwap` has stored nothing, because the counter had changed. Its result says so. What must the thread do then?
  - check: non-blocking
    name: without waiting
    promise: if one thread stops and never continues, the other one still finishes
    hints:
      - Thread 1 has the lock and stops. Could thread 2 unlock it?
      - "No: thread 2 cannot know whether thread 1 is slow or dead. So do without a lock. Which step compares and stores at once?"
      - "`compareAndSwap(\"counter\", old, old + 1)` stores the sum only if the counter is still `old`. If its result is 0, load the counter again and repeat."
    mistakes: {}

end: |
  If a thread stops while it has a lock, all others wait, and they cannot know whether it is slow or dead. Between machines this
  happens every day, as the story "Slow or dead?" shows.
