# yaml-language-server: $schema=../bench.schema.json
# Three boards and your hands: the smallest rack. Adrift asks you to pull or plug in a cable, and continues when it has
# detected the change. It also runs with two boards (remove pi-3), but then every decision needs both, so each pulled cable
# stops the cluster.
#
# "adrift init my-rack --bench rack-hands" copies this file and creates keys for its addresses.
name: rack-hands
timing: sd-card # longer timeouts, because writes to an SD card can be slow
boards:
  - { name: pi-1, address: 192.168.7.11 }
  - { name: pi-2, address: 192.168.7.12 }
  - { name: pi-3, address: 192.168.7.13 }
brokers:
  - { name: broker, address: 192.168.7.2 } # a machine that runs "adrift broker": a fourth Pi, or an old laptop
switches:
  - { name: switch, ports: 5 } # any small switch; the fifth port is for the controller's laptop
cutter: hand # a person opens every cable
