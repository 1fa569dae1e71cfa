title: It may go away
minutes: 20
reading: "Waldo and others, A Note on Distributed Computing (1994)"
file: pizza.ts
earlierStarts: [320775678]

question:
  text: |
    You order a pizza with your phone. The phone sends the order to the shop, and waits for an answer. None comes. After a while, the
    phone sends the order again.

    How many pizzas does the shop make?
  choices:
    a: one
    b: one or two
    c: none, one or two
  run: { program: wrong/orders-twice.ts, check: repeated }
  answer: |
    None, one or two. None if both orders are lost, and one if only one arrives. In this run it is two: both arrive, and only the
    first answer is lost. The phone cannot tell these cases apart: from its side, they all look like silence.

checks:
  - check: lost
    name: at least once
    promise: the phone repeats an order until the shop acknowledges it, and then stops
    hints:
      - The order was lost. How can the phone find out?
      - "It cannot know that an order was lost, only that no answer came. So the shop must answer: `node.send(\"phone\", { type: \"thanks\", number })`. That runs the phone's handler `thanks`."
      - "`node.after(100, () => …)` calls a function after 100 ms. Let the function that sends the order call itself that way, for as long as the order is open."
    mistakes:
      tries-twice:
        code: 'send\("shop"[^;]*;\s*(node\.)?send\("shop"'
        when: counted 0
        hint: |
          Both copies were lost in the same cut. How long does a cut last? Wait before you try again, and do not give up.
  - check: repeated
    name: at most once
    promise: an order counts only once, even if the answer is lost
    hints:
      - The shop gets the same order twice. How can it see that it is the same?
      - "Remember the numbers of all orders in a `Set`, and count those instead of the messages."
      - "Send `thanks` for a repeated order, too: the first one may have been lost. Otherwise the phone never stops repeating the order."
  - check: restarts
    name: even with restarts
    promise: an order counts exactly once, even if the phone or the shop restarts
    hints:
      - After a restart, a program begins from the start, and all its variables are new. What must survive?
      - "`node.save(state)` stores a state that survives, and `node.saved` is the state that was stored last, or `null`. A `Set` must be stored as a list: `[...orders]`."
      - "The shop saves its orders before it sends `thanks`. The phone saves the orders that the shop has not confirmed, and sends them again when it starts."
    mistakes:
      phone-forgets:
        code: 'shop\([^]*save'
        when: '^(?![^]*(After a year|have to wait))[^]*phone restarts'
        hint: |
          The phone has restarted, and no longer repeats an order that the shop does not have. Its timers are gone. Does it save all
          open orders, and send them again when it starts?

mistakes:
  acknowledges-once:
    when: 'first answer is lost[^]*never stops sending'
    hint: |
      The acknowledgement was lost, so the phone repeats the order. Does the shop also answer an order that it already has?
  endless:
    when: 'Every message arrives[^]*never stops sending'
    hint: |
      How does the phone learn that its order has arrived? The shop must send an acknowledgement with the order's number. The phone
      needs a handler that notes it, and must look at that note before each new try.
  confuses-orders:
    when: in reverse order|The first one is late
    hint: |
      Does the shop take a new order for one that it has, such as 1 for 12? And what does the phone do with a second answer to an
      order that is no longer open?
  drops-orders:
    when: have to wait
    hint: |
      Many orders were open at the same time, and some are lost. Is there a limit to how many the phone keeps, saves or sends? When
      may it forget an order?
  gives-up:
    code: 'after\('
    when: 'After a year|^(?![^]*restarts)[^]*counted 0'
    hint: |
      The phone has stopped repeating the order before the cut ended. It cannot know how long a cut lasts. What is the only good reason to stop?
  forgets-old-orders:
    when: The first copy of order 1 arrives
    hint: |
      The shop has forgotten order 1, and counts it again. A copy can be late for any time, while any number of other orders
      arrives. Can the shop ever know that no copy is left?

end: |
  No network delivers a message exactly once. For an order to count exactly once, the phone repeats it, the shop recognizes the
  repetition, and both remember their orders after a restart. A request that is safe to repeat is called idempotent. Payment APIs call
  your order's number an idempotency key.
