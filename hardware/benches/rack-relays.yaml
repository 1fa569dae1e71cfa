# yaml-language-server: $schema=../bench.schema.json
# Five boards whose cables run through relays, switched by an Arduino with Adrift's own firmware at a USB port of the
# controller (hardware/wiring/relay.svg). Each cut is a lease that the firmware ends, so all cables heal if the laptop
# crashes. The firmware drives six relays.
name: rack-relays
timing: sd-card
boards:
  - { name: pi-1, address: 192.168.7.11 }
  - { name: pi-2, address: 192.168.7.12 }
  - { name: pi-3, address: 192.168.7.13 }
  - { name: pi-4, address: 192.168.7.14 }
  - { name: pi-5, address: 192.168.7.15 }
brokers:
  - { name: broker, address: 192.168.7.2 }
switches:
  - { name: switch, ports: 8 } # any switch; port 8 is for the controller's laptop
cutters:
  - { name: relays, driver: relay, serialPort: /dev/ttyACM0, firmware: adrift }
cables: # the channel is the number of the relay, from 1
  - { name: pi-1, ends: [pi-1, "switch:1"], cutter: "relays:1" }
  - { name: pi-2, ends: [pi-2, "switch:2"], cutter: "relays:2" }
  - { name: pi-3, ends: [pi-3, "switch:3"], cutter: "relays:3" }
  - { name: pi-4, ends: [pi-4, "switch:4"], cutter: "relays:4" }
  - { name: pi-5, ends: [pi-5, "switch:5"], cutter: "relays:5" }
  - { name: broker, ends: [broker, "switch:6"], cutter: "relays:6" } # set the broker's machine to 100 Mb/s: hardware/relays.md
