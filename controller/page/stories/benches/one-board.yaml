# yaml-language-server: $schema=../../../../hardware/bench.schema.json
name: one-board
timing: lan
boards: 1
