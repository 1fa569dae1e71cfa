# yaml-language-server: $schema=../bench.schema.json
# Two switches connected by two cables, the trunks, and a broker on each side. A split needs both trunks cut: then two boards
# on one side and three on the other are still connected, and only the three are a majority. One cut trunk has no effect,
# because the other is redundant. "adrift plan 'pi-1,pi-2 | pi-3,pi-4,pi-5' --bench rack-trunks" shows this. In an
# experiment, "fault: split" with the groups cuts both trunks; "cut" with "target: trunk" cuts one.
#
# Two cables between two switches form a loop, in which frames would circulate endlessly. So these switches must use RSTP on
# ports 7 and 8, or combine the two ports (LACP); on all other ports, switch RSTP off or make them edge ports. The relays open
# two of a trunk's four pairs: let one of the two switches offer only 100 Mb/s on ports 7 and 8.
name: rack-trunks
timing: sd-card
switches:
  - { name: switch-a, ports: 8 }
  - { name: switch-b, ports: 8 }
brokers:
  - { name: broker-a, switch: switch-a, address: 192.168.7.2 }
  - { name: broker-b, switch: switch-b, address: 192.168.7.3 }
boards:
  - { name: pi-1, switch: switch-a, inbox: broker-a, address: 192.168.7.11 }
  - { name: pi-2, switch: switch-a, inbox: broker-a, address: 192.168.7.12 }
  - { name: pi-3, switch: switch-b, inbox: broker-b, address: 192.168.7.13 }
  - { name: pi-4, switch: switch-b, inbox: broker-b, address: 192.168.7.14 }
  - { name: pi-5, switch: switch-b, inbox: broker-b, address: 192.168.7.15 }
cutters:
  - { name: relays, driver: relay, serialPort: /dev/ttyACM0, firmware: adrift }
cables:
  - { name: trunk, ends: ["switch-a:7", "switch-b:7"], cutter: "relays:1" }
  - { name: trunk-2, ends: ["switch-a:8", "switch-b:8"], cutter: "relays:2" }
cutter: hand # the boards' cables have no relays: a person pulls them
# A laptop with one network interface loses the other side with the trunks. For clients that always reach both sides, add a
# second interface (a USB adapter), one for each switch, and do not bridge the two.
controller: [switch-a, switch-b]
