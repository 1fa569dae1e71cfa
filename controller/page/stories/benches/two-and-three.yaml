# yaml-language-server: $schema=../../../../hardware/bench.schema.json
# The bench two-switches of the stories. Their addresses contain its name.
name: two-and-three
timing: lan
switches: [switch-a, switch-b]
brokers:
  - { name: broker-a, switch: switch-a }
  - { name: broker-b, switch: switch-b }
boards:
  - { name: pi-1, switch: switch-a, inbox: broker-a }
  - { name: pi-2, switch: switch-a, inbox: broker-a }
  - { name: pi-3, switch: switch-b, inbox: broker-b }
  - { name: pi-4, switch: switch-b, inbox: broker-b }
  - { name: pi-5, switch: switch-b, inbox: broker-b }
cables:
  - { name: trunk, ends: ["switch-a:8", "switch-b:1"] }
