title: Cut the leader's cable
minutes: 10
reading: "Ongaro and Ousterhout, In Search of an Understandable Consensus Algorithm (2014), section 5.2"
file: cut.yaml

question:
  text: |
    Five boards run Raft, and clients read and write all the time. One board leads and answers all of them. Now its cable is cut, and
    three seconds later it is whole again.

    Which board answers in the meantime, and for how long does none?
  choices:
    a: none, until the cable is whole again after three seconds
    b: another one, after less than a second
    c: another one, without any gap
    d: the old leader, since it does not notice the cut
  run: { program: wrong/expects-too-little.yaml, check: gap }
  answer: |
    Another one, after about a third of a second: that is the gap in the row "answers". The others wait for a moment before they believe that
    the leader is gone, and then elect one of them. Meanwhile the old one still believes that it leads, but without a majority it can
    answer nothing.

checks:
  - check: gap
    name: the gap
    promise: the experiment cuts off the leader, and says how long clients wait at most
    hints:
      - Look at the row "answers". Does any client notice this cut? Which board is cut off, and which one leads?
      - In each run, another board can lead. How could the experiment name the leader without knowing which board it is?
      - The target can be a role instead of a name. README.md has a list.
    mistakes:
      too-little:
        when: expects an answer within
        hint: |
          The cluster works as it should, and the expectation is wrong. Look at how long clients had to wait. An election also depends on
          chance, so leave some room.
      too-much:
        when: does not show that another board took over
        hint: |
          An expectation is worth something only if it can fail. What would clients see if the other boards never elected a leader?
      expects-nothing:
        when: does not say how long
        hint: |
          The run shows the gap, but the experiment would also be content with a longer one. `available within … of fault` says how long
          clients may wait.
      heals-too-soon:
        when: whole again before another board leads
        hint: |
          The others need a moment before they believe that the leader is gone. How long must the cable be cut, so that one of them takes over?
  - check: second-bench
    name: a second bench
    promise: the same experiment has also run on a real bench
    hints:
      - "The simulator computes what would happen. `--bench local` starts the same boards as processes, with real connections, and cuts these."
      - "Only a run of the file as it is now counts. If you have changed it since, run it again. The command must run in the folder in which you started the lab."
      - "With Linux, `--bench netns` cuts virtual network cables. With boards on your table, `--bench rack:bench.yaml` cuts real ones."

end: |
  Both benches run the same code, with the same settings, and both have a gap. Its length differs, because each board waits for a random time
  before it asks for votes, so that not all ask at once. Real boards also share a CPU with other programs, and real connections take
  time to notice a cut.

  `npx --no-install adrift open latest` shows the run on the real bench with all its messages, and its button "compare" puts a simulated one beside it.
