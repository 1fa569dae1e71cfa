# yaml-language-server: $schema=../../../experiment/experiment.schema.json
name: quiet
description: Nothing fails by itself, and you are the only client.
duration: 30s
expect:
  - linearizable
