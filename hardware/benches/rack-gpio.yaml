# yaml-language-server: $schema=../bench.schema.json
# Three boards whose cables run through relays on the GPIO lines of a Raspberry Pi (hardware/wiring/gpio.svg). This Pi is
# not a board of the cluster: a board would be cut off by its own relay. The controller reaches it by SSH (setup:
# hardware/parts.md); if the controller runs on that Pi, remove "host".
#
# A high line opens its cable. Lines 9 to 27 are low while the Pi starts, as far as known, so every cable is whole. Do not
# use relay modules that switch on a low input: they would cut every cable at each start.
#
# "gpiodetect" prints the label of the chip: pinctrl-rp1 on a Pi 5, pinctrl-bcm2711 on a Pi 4, pinctrl-bcm2835 before.
name: rack-gpio
timing: sd-card
boards:
  - { name: pi-1, address: 192.168.7.11 }
  - { name: pi-2, address: 192.168.7.12 }
  - { name: pi-3, address: 192.168.7.13 }
brokers:
  - { name: broker, address: 192.168.7.2 }
switches:
  - { name: switch, ports: 8 }
cutters:
  - name: lines
    driver: gpio
    chip: pinctrl-bcm2711
    host: 192.168.7.3
cables: # the channel is the number of the line, not of the pin: line 17 is pin 11
  - { name: pi-1, ends: [pi-1, "switch:1"], cutter: "lines:17" }
  - { name: pi-2, ends: [pi-2, "switch:2"], cutter: "lines:27" }
  - { name: pi-3, ends: [pi-3, "switch:3"], cutter: "lines:22" }
  - { name: broker, ends: [broker, "switch:4"], cutter: "lines:23" } # set the broker's machine to 100 Mb/s: hardware/relays.md
