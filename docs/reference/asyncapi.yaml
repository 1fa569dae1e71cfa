# All MQTT topics and payloads that a board sends or receives. A test compares this file with the code that
# encodes and decodes the payloads. docs/reference/mqtt.md shows examples with mosquitto_pub and mosquitto_sub.
asyncapi: 3.0.0

info:
  title: Adrift
  version: "1"
  license:
    name: MIT
  description: >-
    MQTT 3.1.1, QoS 0, retained messages only for the status. Every payload begins with JSON in ASCII, which contains `v`, the version
    of this description, and its origin: `from` (the sender), `boot` (increases with each start of the sender's process)
    and `seq` (increases with each payload of this boot). A receiver ignores unknown fields, and drops and counts payloads
    that are malformed, too large, of another version, from another sender than the one in the topic, or late.

defaultContentType: application/json

channels:
  raft:
    address: adrift/{cluster}/raft/{to}/{from}
    description: >-
      Messages from one board to another, on the broker of the receiver's inbox. The sender's name comes last, so that a
      broker can check it. This topic and that of gateways also carry pieces and receipts, whose
      `v` is 6. device/transport/lanes/signals.ts has their format.
    parameters:
      cluster: { $ref: "#/components/parameters/cluster" }
      to: { description: The receiving board. }
      from: { description: The sending board. }
    messages:
      raft: { $ref: "#/components/messages/raft" }
  gateway:
    address: adrift/{cluster}/gateway/{to}/{from}
    description: >-
      Messages between the endpoints of two boards for another system's protocol, on the broker of the receiver's inbox.
      They are sent only to boards whose status has `machines`, and wait while the sender's connection is busy.
    parameters:
      cluster: { $ref: "#/components/parameters/cluster" }
      to: { description: The receiving board. }
      from: { description: The sending board. }
    messages:
      gateway: { $ref: "#/components/messages/gateway" }
  node:
    address: adrift/{cluster}/node/{to}/{from}
    description: >-
      Messages between a learner's nodes during `adrift test`, on the broker of the receiver's inbox. On a rack, `to` or `from` may
      be `controller`, on the board's inbox: these payloads carry orders and records, and may change with every version.
    parameters:
      cluster: { $ref: "#/components/parameters/cluster" }
      to: { description: The receiving board. }
      from: { description: The sending board. }
    messages:
      node: { $ref: "#/components/messages/node" }
  request:
    address: adrift/{cluster}/request/{client}
    description: A client's requests to the leader, on any broker.
    parameters:
      cluster: { $ref: "#/components/parameters/cluster" }
      client: { $ref: "#/components/parameters/client" }
    messages:
      requests: { $ref: "#/components/messages/requests" }
  boardRequest:
    address: adrift/{cluster}/board/{board}/request/{client}
    description: A client's requests to one board, whether or not it leads.
    parameters:
      cluster: { $ref: "#/components/parameters/cluster" }
      board: { $ref: "#/components/parameters/board" }
      client: { $ref: "#/components/parameters/client" }
    messages:
      requests: { $ref: "#/components/messages/requests" }
  reply:
    address: adrift/{cluster}/reply/{client}
    description: The replies to a client, on the broker that delivered the request.
    parameters:
      cluster: { $ref: "#/components/parameters/cluster" }
      client: { $ref: "#/components/parameters/client" }
    messages:
      replies: { $ref: "#/components/messages/replies" }
  status:
    address: adrift/{cluster}/board/{board}/status
    description: >-
      A board's status, retained, on every broker. The will of the board's connection is published here too, and reports the
      board as offline.
    parameters:
      cluster: { $ref: "#/components/parameters/cluster" }
      board: { $ref: "#/components/parameters/board" }
    messages:
      status: { $ref: "#/components/messages/status" }
  event:
    address: adrift/{cluster}/board/{board}/event
    description: The events of a board, on every broker.
    parameters:
      cluster: { $ref: "#/components/parameters/cluster" }
      board: { $ref: "#/components/parameters/board" }
    messages:
      event: { $ref: "#/components/messages/event" }

operations:
  sendToPeer: { action: send, channel: { $ref: "#/channels/raft" } }
  receiveFromPeer: { action: receive, channel: { $ref: "#/channels/raft" } }
  sendToGateway: { action: send, channel: { $ref: "#/channels/gateway" } }
  receiveFromGateway: { action: receive, channel: { $ref: "#/channels/gateway" } }
  sendToNode: { action: send, channel: { $ref: "#/channels/node" } }
  receiveFromNode: { action: receive, channel: { $ref: "#/channels/node" } }
  receiveRequests:
    action: receive
    channel: { $ref: "#/channels/request" }
    reply: { channel: { $ref: "#/channels/reply" } }
  receiveRequestsToThisBoard:
    action: receive
    channel: { $ref: "#/channels/boardRequest" }
    reply: { channel: { $ref: "#/channels/reply" } }
  publishStatus: { action: send, channel: { $ref: "#/channels/status" } }
  receiveStatus: { action: receive, channel: { $ref: "#/channels/status" } }
  publishEvent: { action: send, channel: { $ref: "#/channels/event" } }

components:
  parameters:
    cluster: { description: The name of the cluster. }
    board: { description: The name of a board. }
    client: { description: The name of a client. }

  messages:
    raft:
      title: Messages between boards
      contentType: application/x-ndjson
      description: >-
        Lines of JSON without a line feed at the end. `payload` describes the first line; `x-following-lines` describes the
        others, which are the entries that `messages` carry, in order. `crc` is the CRC-32C, in eight hexadecimal
        digits, of the payload after the comma that follows it; the bytes before `crc` are the same in every payload. At
        most 1,560,000 bytes.
      payload: { $ref: "#/components/schemas/raftFirstLine" }
      x-following-lines: { $ref: "#/components/schemas/entryLine" }
      x-examples:
        - |-
          {"v":1,"crc":"35249900","from":"pi-1","boot":3,"connection":1,"seq":7,"atMs":5120.5,"to":"pi-2","messages":[{"type":"append","term":3,"prevIndex":7,"prevTerm":2,"entries":3,"commit":7},{"type":"heartbeat","term":3,"commit":7,"match":7,"round":12}]}
          {"term":3,"empty":true}
          {"term":3,"command":{"client":"alice","session":4,"request":2,"firstPending":2,"machine":"kv","command":{"op":"write","key":"x","value":1},"timeMs":1512}}
          {"term":3,"configuration":{"voters":["pi-1","pi-2","pi-3"],"votersOutgoing":[],"learners":[],"learnersNext":[],"autoLeave":false,"pinned":[]}}
        - |-
          {"v":1,"crc":"11fae3a6","from":"pi-3","boot":8,"connection":2,"seq":1,"atMs":250,"to":"pi-2","messages":[{"type":"join","offer":{"term":3,"index":7,"atUs":5120500},"from":"pi-3.5e0c11d2","to":"pi-2"}]}
    gateway:
      title: A message between gateways
      contentType: application/octet-stream
      description: >-
        One line of JSON, which `payload` describes, a line feed, and then any bytes. The protocol's gateway defines
        `header` and the bytes. `crc` and the size limit are those of messages between boards.
      payload: { $ref: "#/components/schemas/gatewayFirstLine" }
      x-examples:
        - |-
          {"v":1,"crc":"50918452","from":"pi-1","boot":3,"connection":1,"seq":9,"to":"pi-2","protocol":"redis","header":{"link":"pi-1.redis.5e0c11d2a3f4.1","number":2,"ack":0,"open":[],"data":[[7,4]],"credit":[],"close":[]}}
          PING
    node:
      title: A message between a learner's nodes
      description: JSON in UTF-8, without `v` and the origin, since all nodes of a run have the same version.
      payload: { $ref: "#/components/schemas/nodePayload" }
    requests:
      title: Requests of a client
      description: >-
        One or more requests. `from`, `boot` and `seq` are optional, for manual use; programs send them. Repeat an unanswered
        request without changes. At most 512 KiB.
      payload: { $ref: "#/components/schemas/requestsPayload" }
      examples:
        - name: register
          payload: { v: 1, requests: [{ type: register, request: 1 }] }
        - name: write
          payload:
            v: 1
            from: controller
            boot: 1
            seq: 2
            requests:
              - type: command
                request: 2
                session: 4
                firstPending: 2
                machine: kv
                command: { op: write, key: x, value: 1 }
        - name: read
          payload:
            v: 1
            requests:
              - { type: query, request: 3, machine: kv, query: { op: read, key: x }, mode: linearizable }
        - name: ask one board
          payload: { v: 1, requests: [{ type: status, request: 4 }, { type: flight, request: 5, after: 0 }] }
        - name: ask a board for its time, and have it blink
          payload: { v: 1, requests: [{ type: time, request: 8 }, { type: identify, request: 9, forMs: 10000 }] }
        - name: administer
          payload:
            v: 1
            requests:
              - { type: transfer, request: 6, to: pi-2 }
              - { type: changeMembers, request: 7, voters: [pi-1, pi-2, pi-3], learners: [pi-4] }
    replies:
      title: Replies of a board
      description: Each reply has the number of its request. At most 1 MiB.
      payload: { $ref: "#/components/schemas/repliesPayload" }
      examples:
        - name: one of each kind
          payload:
            v: 1
            from: pi-1
            boot: 3
            seq: 9
            replies:
              - { request: 2, outcome: { kind: ok, value: null } }
              - { request: 3, outcome: { kind: refused, error: 'The machine "kv" has no operation "raed".' } }
              - { request: 4, outcome: { kind: retry, error: This board does not lead., leader: pi-2 } }
              - { request: 5, outcome: { kind: sessionExpired } }
    status:
      title: The status of a board
      description: At most 32 KiB.
      payload: { $ref: "#/components/schemas/statusPayload" }
      examples:
        - name: online
          payload:
            v: 1
            from: pi-1
            boot: 3
            connection: 1
            seq: 1
            online: true
            status:
              member: pi-1
              role: leader
              term: 3
              leader: pi-1
              commitIndex: 9
              appliedIndex: 9
              lastIndex: 10
              voters: [pi-1, pi-2, pi-3]
              learners: []
              version: 0.7.0
              carrier: true
        - name: offline
          payload: { v: 1, from: pi-1, boot: 3, connection: 1, seq: 0, online: false, status: null }
    event:
      title: An event of a board
      description: One record of the board's flight recorder. At most 64 KiB.
      payload: { $ref: "#/components/schemas/eventPayload" }
      examples:
        - name: a cable was pulled
          payload:
            v: 1
            from: pi-1
            boot: 3
            seq: 12
            record:
              number: 311
              boot: 3
              wallUs: 1764000000000000
              monotonicUs: 52000000
              happening: { kind: carrier, interface: eth0, up: false, withinUs: 51000 }

  schemas:
    nodePayload:
      type: object
      required: [run, atUs, id, message]
      properties:
        run: { type: string, description: Payloads of other runs are dropped. }
        atUs: { type: integer, description: "The earliest time since the start of the run that it can be, by the sender's clock." }
        id: { type: string, description: Unique in the run. }
        message: { type: object, description: "The line that the node printed, with `src`, `dest` and `body`." }
    # Common fields

    version: { const: 1 }
    whole: { type: integer, minimum: 0, maximum: 9007199254740991 }
    boardName: { type: string, pattern: "^[a-z][a-z0-9-]{0,31}$" }
    clientName: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$" }
    machineName: { type: string, pattern: "^[A-Za-z][A-Za-z0-9._-]{0,63}$" }
    member:
      description: The identity of a board in consensus. A board that lost its disk takes a new one.
      type: string
      pattern: "^[a-z][a-z0-9-]{0,31}(?:\\.[0-9a-f]{1,16})?$"
    memberOrNull: { anyOf: [{ $ref: "#/components/schemas/member" }, { type: "null" }] }
    members: { type: array, maxItems: 256, items: { $ref: "#/components/schemas/member" } }
    configuration:
      description: The members of the cluster. Lists are sorted and contain each member once.
      type: object
      additionalProperties: false
      required: [voters, votersOutgoing, learners, learnersNext, autoLeave, pinned]
      properties:
        voters: { $ref: "#/components/schemas/members" }
        votersOutgoing: { $ref: "#/components/schemas/members" }
        learners: { $ref: "#/components/schemas/members" }
        learnersNext: { $ref: "#/components/schemas/members" }
        autoLeave: { type: boolean }
        pinned:
          description: Boards that an operator has demoted or removed. The leader does not promote or admit them automatically.
          $ref: "#/components/schemas/members"

    # Between boards

    gatewayFirstLine:
      type: object
      required: [v, crc, from, boot, connection, seq, to, protocol, header]
      properties:
        v: { const: 1 }
        crc: { type: string, pattern: "^[0-9a-f]{8}$" }
        from: { $ref: "#/components/schemas/boardName" }
        boot: { $ref: "#/components/schemas/whole" }
        connection: { $ref: "#/components/schemas/whole" }
        seq: { $ref: "#/components/schemas/whole" }
        to: { $ref: "#/components/schemas/boardName" }
        protocol: { description: Its key in `board.yaml`., type: string }
        header: { description: Any JSON value. }

    raftFirstLine:
      type: object
      additionalProperties: false
      required: [v, crc, from, boot, connection, seq, atMs, to, messages]
      properties:
        v: { $ref: "#/components/schemas/version" }
        crc: { type: string, pattern: "^[0-9a-f]{8}$" }
        from: { $ref: "#/components/schemas/boardName" }
        boot: { $ref: "#/components/schemas/whole" }
        connection:
          description: The number of the sender's connection to this broker.
          $ref: "#/components/schemas/whole"
        seq: { $ref: "#/components/schemas/whole" }
        atMs:
          description: The time of sending in milliseconds, by the sender's clock.
          type: number
          minimum: 0
          maximum: 9007199254740991
        to: { $ref: "#/components/schemas/boardName" }
        messages:
          type: array
          minItems: 1
          maxItems: 1024
          items: { $ref: "#/components/schemas/raftMessage" }
        stamp: { $ref: "#/components/schemas/stamp" }
        sent:
          description: The bytes of data sent to this receiver so far. It returns the number as `receipt` in its next payload.
          $ref: "#/components/schemas/whole"
        receipt: { $ref: "#/components/schemas/whole" }

    stamp:
      description: The sender's cluster and card. device/transport/stamp.ts explains the fields.
      type: object
      additionalProperties: false
      required: [member, life, founding, started, saved]
      properties:
        member: { $ref: "#/components/schemas/member" }
        life: { $ref: "#/components/schemas/whole" }
        founding:
          type: [object, "null"]
          required: [id]
          properties:
            id: { type: string }
            isTentative: { const: true }
            isInherited: { const: true }
            lineage: { description: What a restored cluster replaces., type: object, required: [index, roots] }
        started: { $ref: "#/components/schemas/whole" }
        saved: { $ref: "#/components/schemas/whole" }
        isNewFounder: { description: "Present while the log is empty, if the card stores the founders.", const: true }
        isBlank: { const: true }
        witnessed: { $ref: "#/components/schemas/members" }
        removed:
          description: The boards that an operator has removed, as of a committed entry.
          type: object
          required: [boards, index, term]
        claim: { description: Present while a quorum of the sender's restored cluster runs., enum: [quorum, alone] }
        stray: { description: The id of a restored cluster with one disk that must stop., type: string }
        successor:
          description: A board of the cluster that has replaced the sender's.
          type: object
          required: [board, founding]

    raftMessage:
      description: >-
        device/raft/types.ts explains the fields. A message contains `from` and `to` only if they differ from those of its
        payload.
      oneOf:
        - type: object
          additionalProperties: false
          required: [type, term, lastIndex, lastTerm, transfer]
          properties:
            type: { enum: [vote, preVote] }
            from: { $ref: "#/components/schemas/member" }
            to: { $ref: "#/components/schemas/member" }
            term: { $ref: "#/components/schemas/whole" }
            lastIndex: { $ref: "#/components/schemas/whole" }
            lastTerm: { $ref: "#/components/schemas/whole" }
            transfer: { type: boolean }
        - type: object
          additionalProperties: false
          required: [type, term, granted]
          properties:
            type: { enum: [voteReply, preVoteReply] }
            from: { $ref: "#/components/schemas/member" }
            to: { $ref: "#/components/schemas/member" }
            term: { $ref: "#/components/schemas/whole" }
            granted: { type: boolean }
        - description: Its entries are on separate lines; `entries` is their number.
          type: object
          additionalProperties: false
          required: [type, term, prevIndex, prevTerm, entries, commit]
          properties:
            type: { const: append }
            from: { $ref: "#/components/schemas/member" }
            to: { $ref: "#/components/schemas/member" }
            term: { $ref: "#/components/schemas/whole" }
            prevIndex: { $ref: "#/components/schemas/whole" }
            prevTerm: { $ref: "#/components/schemas/whole" }
            entries: { $ref: "#/components/schemas/whole" }
            commit: { $ref: "#/components/schemas/whole" }
        - type: object
          additionalProperties: false
          required: [type, term, matchIndex]
          properties:
            type: { const: appendAccepted }
            from: { $ref: "#/components/schemas/member" }
            to: { $ref: "#/components/schemas/member" }
            term: { $ref: "#/components/schemas/whole" }
            matchIndex: { $ref: "#/components/schemas/whole" }
        - type: object
          additionalProperties: false
          required: [type, term, prevIndex, conflictTerm, conflictIndex, lastIndex]
          properties:
            type: { const: appendRejected }
            from: { $ref: "#/components/schemas/member" }
            to: { $ref: "#/components/schemas/member" }
            term: { $ref: "#/components/schemas/whole" }
            prevIndex: { $ref: "#/components/schemas/whole" }
            conflictTerm: { $ref: "#/components/schemas/whole" }
            conflictIndex: { $ref: "#/components/schemas/whole" }
            lastIndex: { $ref: "#/components/schemas/whole" }
        - type: object
          additionalProperties: false
          required: [type, term, commit, match, round]
          properties:
            type: { const: heartbeat }
            from: { $ref: "#/components/schemas/member" }
            to: { $ref: "#/components/schemas/member" }
            term: { $ref: "#/components/schemas/whole" }
            commit: { $ref: "#/components/schemas/whole" }
            match: { $ref: "#/components/schemas/whole" }
            round: { $ref: "#/components/schemas/whole" }
        - type: object
          additionalProperties: false
          required: [type, term, round]
          properties:
            type: { const: heartbeatReply }
            from: { $ref: "#/components/schemas/member" }
            to: { $ref: "#/components/schemas/member" }
            term: { $ref: "#/components/schemas/whole" }
            round: { $ref: "#/components/schemas/whole" }
        - description: A part of a snapshot. `part` counts from 0; `data` is whole lines of JSON.
          type: object
          additionalProperties: false
          required: [type, term, snapshotIndex, snapshotTerm, configuration, part, isLast, data]
          properties:
            type: { const: snapshot }
            from: { $ref: "#/components/schemas/member" }
            to: { $ref: "#/components/schemas/member" }
            term: { $ref: "#/components/schemas/whole" }
            snapshotIndex: { $ref: "#/components/schemas/whole" }
            snapshotTerm: { $ref: "#/components/schemas/whole" }
            configuration: { $ref: "#/components/schemas/configuration" }
            part: { $ref: "#/components/schemas/whole" }
            isLast: { type: boolean }
            data: { type: string }
        - description: The answer to part `part`. The receiver has the first `heldParts` parts on its disk.
          type: object
          additionalProperties: false
          required: [type, term, snapshotIndex, part, heldParts]
          properties:
            type: { const: snapshotReply }
            from: { $ref: "#/components/schemas/member" }
            to: { $ref: "#/components/schemas/member" }
            term: { $ref: "#/components/schemas/whole" }
            snapshotIndex: { $ref: "#/components/schemas/whole" }
            part: { $ref: "#/components/schemas/whole" }
            heldParts: { $ref: "#/components/schemas/whole" }
        - description: Pull. A leader announces itself to a member that does not fetch.
          type: object
          additionalProperties: false
          required: [type, term, round]
          properties:
            type: { const: announce }
            from: { $ref: "#/components/schemas/member" }
            to: { $ref: "#/components/schemas/member" }
            term: { $ref: "#/components/schemas/whole" }
            round: { $ref: "#/components/schemas/whole" }
        - description: Pull. A follower requests the entries after `prevIndex`, and acknowledges those up to there.
          type: object
          additionalProperties: false
          required: [type, term, prevIndex, prevTerm, commit, round, isFlushing, snapshotIndex, heldParts]
          properties:
            type: { const: fetch }
            from: { $ref: "#/components/schemas/member" }
            to: { $ref: "#/components/schemas/member" }
            term: { $ref: "#/components/schemas/whole" }
            prevIndex: { $ref: "#/components/schemas/whole" }
            prevTerm: { $ref: "#/components/schemas/whole" }
            commit: { $ref: "#/components/schemas/whole" }
            round: { $ref: "#/components/schemas/whole" }
            isFlushing: { type: boolean }
            snapshotIndex: { $ref: "#/components/schemas/whole" }
            heldParts: { $ref: "#/components/schemas/whole" }
        - description: Pull. The answer to a fetch. Its entries are on separate lines; `entries` is their number.
          type: object
          additionalProperties: false
          required: [type, term, prevIndex, prevTerm, entries, commit, match, round]
          properties:
            type: { const: fetchReply }
            from: { $ref: "#/components/schemas/member" }
            to: { $ref: "#/components/schemas/member" }
            term: { $ref: "#/components/schemas/whole" }
            prevIndex: { $ref: "#/components/schemas/whole" }
            prevTerm: { $ref: "#/components/schemas/whole" }
            entries: { $ref: "#/components/schemas/whole" }
            commit: { $ref: "#/components/schemas/whole" }
            match: { $ref: "#/components/schemas/whole" }
            round: { $ref: "#/components/schemas/whole" }
        - description: Pull. The answer to a fetch after an entry that the leader's log lacks.
          type: object
          additionalProperties: false
          required: [type, term, prevIndex, prevTerm, divergingTerm, endIndex, commit, round]
          properties:
            type: { const: fetchDiverged }
            from: { $ref: "#/components/schemas/member" }
            to: { $ref: "#/components/schemas/member" }
            term: { $ref: "#/components/schemas/whole" }
            prevIndex: { $ref: "#/components/schemas/whole" }
            prevTerm: { $ref: "#/components/schemas/whole" }
            divergingTerm: { $ref: "#/components/schemas/whole" }
            endIndex: { $ref: "#/components/schemas/whole" }
            commit: { $ref: "#/components/schemas/whole" }
            round: { $ref: "#/components/schemas/whole" }
        - description: Pull. The answer of a board that does not lead the term of a fetch.
          type: object
          additionalProperties: false
          required: [type, term, leader]
          properties:
            type: { const: redirect }
            from: { $ref: "#/components/schemas/member" }
            to: { $ref: "#/components/schemas/member" }
            term: { $ref: "#/components/schemas/whole" }
            leader: { oneOf: [{ $ref: "#/components/schemas/member" }, { type: "null" }] }
        - type: object
          additionalProperties: false
          required: [type, term]
          properties:
            type: { const: timeoutNow }
            from: { $ref: "#/components/schemas/member" }
            to: { $ref: "#/components/schemas/member" }
            term: { $ref: "#/components/schemas/whole" }
        - type: object
          additionalProperties: false
          required: [type, term, read]
          properties:
            type: { const: readIndex }
            from: { $ref: "#/components/schemas/member" }
            to: { $ref: "#/components/schemas/member" }
            term: { $ref: "#/components/schemas/whole" }
            read: { $ref: "#/components/schemas/whole" }
        - type: object
          additionalProperties: false
          required: [type, term, read, index]
          properties:
            type: { const: readIndexReply }
            from: { $ref: "#/components/schemas/member" }
            to: { $ref: "#/components/schemas/member" }
            term: { $ref: "#/components/schemas/whole" }
            read: { $ref: "#/components/schemas/whole" }
            index: { anyOf: [{ $ref: "#/components/schemas/whole" }, { type: "null" }] }
        - description: >-
            A board without a leader asks to join. The first request has no offer; the board accepts the leader's offer by
            sending it back.
          type: object
          additionalProperties: false
          required: [type, offer]
          properties:
            type: { const: join }
            from: { $ref: "#/components/schemas/member" }
            to: { $ref: "#/components/schemas/member" }
            offer: { anyOf: [{ $ref: "#/components/schemas/joinOffer" }, { type: "null" }] }
        - description: The leader lets a board join. The offer expires after the shortest election timeout.
          type: object
          additionalProperties: false
          required: [type, offer]
          properties:
            type: { const: joinOffer }
            from: { $ref: "#/components/schemas/member" }
            to: { $ref: "#/components/schemas/member" }
            offer: { $ref: "#/components/schemas/joinOffer" }
        - description: The sender has seen a later state of the card with which the process `life` has started.
          type: object
          additionalProperties: false
          required: [type, life]
          properties:
            type: { const: wentBack }
            from: { $ref: "#/components/schemas/member" }
            to: { $ref: "#/components/schemas/member" }
            life: { $ref: "#/components/schemas/whole" }
        - description: >-
            A board sends the leader a request of its own client, such as the endpoint for ZooKeeper's clients. Only the types
            `register`, `command` and `query` are possible.
          type: object
          additionalProperties: false
          required: [type, client, request]
          properties:
            type: { const: forward }
            from: { $ref: "#/components/schemas/member" }
            to: { $ref: "#/components/schemas/member" }
            client: { type: string }
            request: { $ref: "#/components/schemas/request" }
        - description: The leader's reply to a forwarded request.
          type: object
          additionalProperties: false
          required: [type, client, reply]
          properties:
            type: { const: forwardReply }
            from: { $ref: "#/components/schemas/member" }
            to: { $ref: "#/components/schemas/member" }
            client: { type: string }
            reply: { $ref: "#/components/schemas/reply" }

    joinOffer:
      description: The leader's term, commit index and monotonic clock at the time of the offer.
      type: object
      additionalProperties: false
      required: [term, index, atUs]
      properties:
        term: { $ref: "#/components/schemas/whole" }
        index: { $ref: "#/components/schemas/whole" }
        atUs: { $ref: "#/components/schemas/whole" }

    entryLine:
      description: >-
        One entry. Its index follows from the append's `prevIndex`. `command` is the exact text in the log; a text that is not
        a JSON object on one line is in `text`.
      oneOf:
        - type: object
          additionalProperties: false
          required: [term, command]
          properties:
            term: { $ref: "#/components/schemas/whole" }
            command: { type: object }
        - type: object
          additionalProperties: false
          required: [term, text]
          properties:
            term: { $ref: "#/components/schemas/whole" }
            text: { type: string }
        - type: object
          additionalProperties: false
          required: [term, empty]
          properties:
            term: { $ref: "#/components/schemas/whole" }
            empty: { const: true }
        - type: object
          additionalProperties: false
          required: [term, configuration]
          properties:
            term: { $ref: "#/components/schemas/whole" }
            configuration: { $ref: "#/components/schemas/configuration" }

    # Between clients and boards

    requestsPayload:
      type: object
      additionalProperties: false
      required: [v, requests]
      properties:
        v: { $ref: "#/components/schemas/version" }
        from: { $ref: "#/components/schemas/clientName" }
        boot: { $ref: "#/components/schemas/whole" }
        seq: { $ref: "#/components/schemas/whole" }
        requests:
          type: array
          minItems: 1
          maxItems: 1024
          items: { $ref: "#/components/schemas/request" }

    request:
      description: "`request` numbers a client's requests; a repeated request keeps its number."
      oneOf:
        - description: Opens a session; the answer's value is the session's number.
          type: object
          additionalProperties: false
          required: [type, request]
          properties:
            type: { const: register }
            request: { $ref: "#/components/schemas/whole" }
        - description: >-
            A command for one machine, executed at most once for this session and request number. The client has received the
            replies to all requests below `firstPending`, which is at most `request`.
          type: object
          additionalProperties: false
          required: [type, request, session, firstPending, machine, command]
          properties:
            type: { const: command }
            request: { $ref: "#/components/schemas/whole" }
            session: { $ref: "#/components/schemas/whole" }
            firstPending: { $ref: "#/components/schemas/whole" }
            machine: { $ref: "#/components/schemas/machineName" }
            command: { description: "Any JSON, nested at most 100 deep." }
        - description: A query to one machine, which changes nothing and needs no session.
          type: object
          additionalProperties: false
          required: [type, request, machine, query, mode]
          properties:
            type: { const: query }
            request: { $ref: "#/components/schemas/whole" }
            machine: { $ref: "#/components/schemas/machineName" }
            query: { description: "Any JSON, nested at most 100 deep." }
            mode:
              description: "`linearizable` asks a majority, `lease` relies on clocks, `stale` reads from any board."
              enum: [linearizable, lease, stale]
        - description: "To one board: returns its status."
          type: object
          additionalProperties: false
          required: [type, request]
          properties:
            type: { const: status }
            request: { $ref: "#/components/schemas/whole" }
        - description: >-
            To one board: returns the records of its flight recorder after this one, as `records`, and the number of the newest
            record, as `last`.
          type: object
          additionalProperties: false
          required: [type, request, after]
          properties:
            type: { const: flight }
            request: { $ref: "#/components/schemas/whole" }
            after: { $ref: "#/components/schemas/whole" }
        - description: >-
            To one board: returns the time of its clocks, with `boot`, `monotonicUs` (microseconds of the monotonic clock) and
            `wallUs` (microseconds since 1970), which the flight recorder also uses.
          type: object
          additionalProperties: false
          required: [type, request]
          properties:
            type: { const: time }
            request: { $ref: "#/components/schemas/whole" }
            set:
              description: "Only for the controller: sets the time. It is an earlier answer with the correct `wallUs`."
              type: object
              additionalProperties: false
              required: [boot, monotonicUs, wallUs]
              properties:
                boot: { $ref: "#/components/schemas/whole" }
                monotonicUs: { $ref: "#/components/schemas/whole" }
                wallUs: { $ref: "#/components/schemas/whole" }
        - description: >-
            To one board: makes its LED blink for `forMs` milliseconds, to find the board. Returns `true` when it begins; a board
            without an LED refuses.
          type: object
          additionalProperties: false
          required: [type, request, forMs]
          properties:
            type: { const: identify }
            request: { $ref: "#/components/schemas/whole" }
            forMs: { type: integer, minimum: 1, maximum: 600000 }
        - description: "Only for the controller, to one board: returns a piece of a backup, of the state or of a partition."
          type: object
          additionalProperties: false
          required: [type, request, transfer, position, bytesMax]
          properties:
            type: { const: backup }
            request: { $ref: "#/components/schemas/whole" }
            transfer: { $ref: "#/components/schemas/whole" }
            position: { $ref: "#/components/schemas/whole" }
            bytesMax: { $ref: "#/components/schemas/whole" }
            records:
              type: object
              additionalProperties: false
              required: [topic, partition, index]
              properties:
                topic: { $ref: "#/components/schemas/whole" }
                partition: { $ref: "#/components/schemas/whole" }
                index: { $ref: "#/components/schemas/whole" }
        - description: "Only for the controller: transfers leadership to this member."
          type: object
          additionalProperties: false
          required: [type, request, to]
          properties:
            type: { const: transfer }
            request: { $ref: "#/components/schemas/whole" }
            to: { $ref: "#/components/schemas/member" }
        - description: >-
            Only for the controller: sets the members. Learners remain learners, and boards that are not listed cannot join,
            until the next such request. A new voter is a learner until it has caught up.
          type: object
          additionalProperties: false
          required: [type, request, voters, learners]
          properties:
            type: { const: changeMembers }
            request: { $ref: "#/components/schemas/whole" }
            voters: { $ref: "#/components/schemas/members" }
            learners: { $ref: "#/components/schemas/members" }

    repliesPayload:
      type: object
      additionalProperties: false
      required: [v, from, boot, seq, replies]
      properties:
        v: { $ref: "#/components/schemas/version" }
        from: { $ref: "#/components/schemas/boardName" }
        boot: { $ref: "#/components/schemas/whole" }
        seq: { $ref: "#/components/schemas/whole" }
        replies:
          type: array
          minItems: 1
          maxItems: 16384
          items: { $ref: "#/components/schemas/reply" }

    reply:
      type: object
      additionalProperties: false
      required: [request, outcome]
      properties:
        request: { $ref: "#/components/schemas/whole" }
        outcome: { $ref: "#/components/schemas/outcome" }

    outcome:
      oneOf:
        - description: Done, with the machine's answer.
          type: object
          additionalProperties: false
          required: [kind, value]
          properties:
            kind: { const: ok }
            value: {}
        - description: The machine or the quota refused the request, and nothing changed. This is final.
          type: object
          additionalProperties: false
          required: [kind, error]
          properties:
            kind: { const: refused }
            error: { type: string }
        - description: This board cannot answer. Repeat the request.
          type: object
          additionalProperties: false
          required: [kind, error, leader]
          properties:
            kind: { const: retry }
            error: { type: string }
            leader: { $ref: "#/components/schemas/memberOrNull" }
        - description: The session has expired. Whether an earlier attempt took effect is unknown.
          type: object
          additionalProperties: false
          required: [kind]
          properties:
            kind: { const: sessionExpired }

    # Published by boards

    statusPayload:
      type: object
      additionalProperties: false
      required: [v, from, boot, seq, online, status]
      properties:
        v: { $ref: "#/components/schemas/version" }
        from: { $ref: "#/components/schemas/boardName" }
        boot: { $ref: "#/components/schemas/whole" }
        connection:
          description: >-
            The number of the board's connection to this broker. A will is composed when its connection begins, so its `seq` is
            lower than that of later statuses; it is outdated only if a status of a later connection has arrived.
            A missing one is read as 0, so that a board of any release can be named.
          $ref: "#/components/schemas/whole"
        seq: { $ref: "#/components/schemas/whole" }
        online: { type: boolean }
        ownBroker:
          description: >-
            Present and true if this broker runs on the board itself. Requests to a leader are fastest over that broker.
          type: boolean
        address:
          description: >-
            The board's own IPv4 address on this connection. Present if its inbox runs on the board, and this is another broker.
          type: string
        machines:
          description: The board's state machines.
          type: array
          items: { $ref: "#/components/schemas/machineName" }
        formatMax:
          description: The newest format of stored content that the board reads.
          $ref: "#/components/schemas/whole"
        life:
          description: A random number of the board's process.
          $ref: "#/components/schemas/whole"
        stamp: { $ref: "#/components/schemas/stamp" }
        failure: { description: Only in the last status of a board that stops itself. Says why., type: string, maxLength: 1000 }
        twin:
          description: The answer to a status of the process `life`, which has the same name. That with less seniority stops.
          type: object
          additionalProperties: false
          required: [life, seniority, place]
          properties:
            life: { $ref: "#/components/schemas/whole" }
            seniority: { $ref: "#/components/schemas/whole" }
            place: { type: string }
        status: { anyOf: [{ $ref: "#/components/schemas/boardStatus" }, { type: "null" }] }

    boardStatus:
      type: object
      additionalProperties: false
      required: [member, role, term, leader, commitIndex, appliedIndex, lastIndex, voters, learners, version, carrier]
      properties:
        sent:
          description: What this process has sent to other boards. Only in the reply to a request.
          type: object
          additionalProperties: false
          required: [payloads, bytes]
          properties:
            payloads: { $ref: "#/components/schemas/whole" }
            bytes: { $ref: "#/components/schemas/whole" }
        member: { $ref: "#/components/schemas/member" }
        role: { enum: [opening, joining, follower, preCandidate, candidate, leader, stopped] }
        term: { $ref: "#/components/schemas/whole" }
        leader: { $ref: "#/components/schemas/memberOrNull" }
        commitIndex: { $ref: "#/components/schemas/whole" }
        appliedIndex: { $ref: "#/components/schemas/whole" }
        lastIndex: { $ref: "#/components/schemas/whole" }
        lastTerm:
          description: The term of the entry at `lastIndex`.
          $ref: "#/components/schemas/whole"
        voters:
          description: The voters, as far as this board knows.
          $ref: "#/components/schemas/members"
        learners:
          description: The learners, as far as this board knows.
          $ref: "#/components/schemas/members"
        pinned:
          description: Boards that an operator has demoted or removed. Missing if there are none.
          $ref: "#/components/schemas/members"
        founding: { description: The id of the cluster's founding. Missing until it is settled., type: string }
        timeoutInMs: { description: The rest of its election timer. Only after two heartbeats are missing., type: integer }
        strangers:
          description: The online boards whose cards belong to another founding. Missing if there are none.
          $ref: "#/components/schemas/members"
        boards:
          description: The boards that its board.yaml lists.
          $ref: "#/components/schemas/members"
        replacedBy:
          description: A board of the cluster that has replaced this board's. It takes no part.
          type: string
        isRemoved: { description: Present while it serves no client because an operator has removed it., const: true }
        doubtedBy:
          description: The boards that claim to have seen a later state of its card. Missing if there are none.
          $ref: "#/components/schemas/members"
        damage: { description: "Where its log is damaged, while it waits for a majority before it erases the log.", type: string }
        recordsToMove: { description: The records that new replicas have yet to copy from it. Missing if there are none., type: integer }
        damagedPartitions:
          description: Up to 16 partitions of which it is known to have lost records, as orders/0. Missing if there are none.
          type: array
          items: { type: string }
        closed:
          description: Why a port last closed a client's connection. Missing after a minute.
          type: object
          required: [protocol, cause]
          properties:
            protocol: { type: string }
            cause: { type: string }
        copies:
          description: Where this board runs, and where a copy of it has run within the last minute. Missing without a copy.
          type: array
          items: { type: string }
        space:
          description: How full the board is, in estimated bytes of heap.
          type: object
          additionalProperties: false
          required: [stateBytes, quotaBytes, ownQuotaBytes]
          properties:
            stateBytes: { $ref: "#/components/schemas/whole" }
            quotaBytes:
              description: The cluster's quota, which is the smallest ownQuotaBytes of the members.
              $ref: "#/components/schemas/whole"
            ownQuotaBytes:
              description: The quota from this board's configuration, or else from its memory.
              $ref: "#/components/schemas/whole"
        keysExpireAtMs:
          description: When the board's certificate or its authority's expires, in milliseconds since 1970. Missing without keys.
          $ref: "#/components/schemas/whole"
        version: { description: The version of the board's software., type: string, maxLength: 64 }
        replication:
          description: The board's setting. Boards of different kinds exchange no Raft messages.
          enum: [push, pull]
        carrier:
          description: Whether the board's network interface has a carrier; null if unknown.
          anyOf: [{ type: boolean }, { type: "null" }]

    eventPayload:
      type: object
      additionalProperties: false
      required: [v, from, boot, seq, record]
      properties:
        v: { $ref: "#/components/schemas/version" }
        from: { $ref: "#/components/schemas/boardName" }
        boot: { $ref: "#/components/schemas/whole" }
        seq: { $ref: "#/components/schemas/whole" }
        record:
          type: object
          additionalProperties: false
          required: [number, boot, wallUs, monotonicUs, happening]
          properties:
            number: { description: "The number of the record, over all boots of the board.", $ref: "#/components/schemas/whole" }
            boot: { $ref: "#/components/schemas/whole" }
            wallUs: { description: Microseconds since 1970 by the board's clock., $ref: "#/components/schemas/whole" }
            monotonicUs: { description: "Microseconds by its monotonic clock.", $ref: "#/components/schemas/whole" }
            happening: { description: The event; `kind` determines its other fields. }
