# yaml-language-server: $schema=../meta-schema.json
#
# MQTT Version 3.1.1: https://docs.oasis-open.org/mqtt/mqtt/v3.1.1/mqtt-v3.1.1.html
#
# Covers: all packets of MQTT 3.1.1 and 3.1. Does not cover: MQTT 5, which has mqtt5.yaml. Only Connect says the version,
# so a Connect of version 5 is refused at its `protocolLevel`; other packets of version 5 can be misread.
#
# Client and server number their packets together, so both belong to one family.

protocol: mqtt
doc: >
  MQTT 3.1.1. Clients publish messages under topics, and a server passes each message on to the clients that have
  subscribed to its topic.

frame:
  maxSize: 1MiB
  head:
    packetType: { type: tag<u4>, doc: "What the packet is for." }
    flags: { type: NoFlags, by: packetType, cases: { 3: PublishFlags, "6,8,10": AskingFlags }, inline: true }
    remainingLength: { type: length<v32>, bytesMax: 4, doc: "The bytes after this number." }

types:
  NoFlags:
    doc: Most packets have no flags.
    struct: { noFlags: { type: u4, value: 0, doc: "Reserved." } }

  AskingFlags:
    doc: Packets that want an answer have a fixed pattern in place of flags.
    struct: { askingFlags: { type: u4, value: 2, doc: "Reserved." } }

  PublishFlags:
    doc: How a message is to be delivered.
    struct:
      duplicate: { type: bit, example: false, doc: "Whether the sender may have sent the packet before." }
      qos: { type: Qos, example: 1 }
      retain: { type: bit, example: false, doc: "Whether the server keeps the message for later subscribers." }

  Qos:
    type: u2
    range: ..2
    example: 1
    doc: "The quality of service: a message arrives at most once (0), at least once (1) or exactly once (2)."

  PacketIdentifier:
    type: u16
    not: [0]
    example: 10
    doc: Connects a packet with its answers. It is free again after the last one.

  TopicName:
    type: string<u16>
    length: 1..
    example: building/3/temperature
    doc: What a message is about. Levels are separated by slashes, and there are no wildcards.

  TopicFilter:
    type: string<u16>
    length: 1..
    example: building/+/temperature
    doc: "Topics of interest. + stands for one level, and # at the end for all that follow."

  Subscription:
    doc: A wish to get messages.
    struct:
      topicFilter: TopicFilter
      reserved: { type: u6, value: 0 }
      requestedQos: { type: Qos, doc: "The highest quality of service at which the client wants the messages." }

  ConnectReturnCode:
    doc: Whether the server accepts a connection.
    enum: u8
    values:
      Accepted: { tag: 0, doc: "The connection is accepted." }
      UnacceptableProtocolVersion: { tag: 1, doc: "The server does not support this level of the protocol." }
      IdentifierRejected: { tag: 2, doc: "The client identifier is not allowed." }
      ServerUnavailable: { tag: 3, doc: "The service is not available." }
      BadUserNameOrPassword: { tag: 4, doc: "The user name or password is malformed." }
      NotAuthorized: { tag: 5, doc: "The client may not connect." }

  SubscribeReturnCode:
    doc: What became of one subscription.
    enum: u8
    values:
      GrantedQos0: { tag: 0, doc: "Messages arrive at most once." }
      GrantedQos1: { tag: 1, doc: "Messages arrive at least once, or less often if they are published so." }
      GrantedQos2: { tag: 2, doc: "Messages arrive in the quality of service in which they are published." }
      Failure: { tag: 128, doc: "The server refuses the subscription." }

messages:
  packet:
    Connect:
      tag: 1
      doc: Opens a session. It is the client's first packet.
      fields:
        protocolName: { type: string<u16>, example: MQTT, doc: "MQTT, or MQIsdp in MQTT 3.1." }
        protocolLevel:
          type: u8
          not: [5, 133]
          example: 4
          doc: 4 for MQTT 3.1.1, 3 for MQTT 3.1. Bridges of Mosquitto add 128.
        userNameFlag: { type: bit, doc: "Whether there is a user name." }
        passwordFlag: { type: bit, doc: "Whether there is a password." }
        willRetain: { type: bit, example: false, doc: "Whether the server keeps the will for later subscribers." }
        willQos: { type: Qos, example: 0, doc: "The quality of service of the will. 0 if there is none." }
        willFlag: { type: bit, doc: "Whether there is a will." }
        cleanSession:
          type: bit
          example: true
          doc: Whether the session begins anew and ends with the connection. Otherwise it continues an earlier one.
        reserved: { type: u1, value: 0 }
        keepAlive:
          type: u16
          unit: s
          example: 60
          doc: >-
            The longest silence of the client. The server may close the connection after one and a half times as long.
        clientIdentifier:
          type: string<u16>
          example: sensor-7
          doc: Names the session. If it is empty, the server chooses a name for a clean session.
        willTopic:
          type: TopicName
          when: willFlag
          example: building/3/state
          doc: Where the server publishes the will.
        willMessage:
          type: bytes<u16>
          when: willFlag
          example: lost
          doc: The will, which the server publishes if the connection ends without a Disconnect.
        userName: { type: string<u16>, when: userNameFlag, example: ann, doc: "The name of the client or its user." }
        password: { type: bytes<u16>, when: passwordFlag, example: secret, doc: "Proves who the client is." }
      examples:
        ConnectWithoutWill: { willTopic: null, willMessage: null, userName: null, password: null }

    Connack:
      tag: 2
      doc: Answers Connect.
      fields:
        reserved: { type: u7, value: 0 }
        sessionPresent: { type: bit, example: false, doc: "Whether the server continues an earlier session." }
        returnCode: ConnectReturnCode

    Publish:
      tag: 3
      doc: Delivers a message, from a client to the server or from the server to a subscriber.
      fields:
        topicName: TopicName
        packetIdentifier: { type: PacketIdentifier, when: qos }
        payload: { type: bytes<rest>, example: "21.5", doc: "The message. Its format is up to the application." }
      examples:
        PublishAtMostOnce: { qos: 0, packetIdentifier: null }

    Puback:
      tag: 4
      doc: Confirms a message of quality of service 1.
      fields: { packetIdentifier: PacketIdentifier }

    Pubrec:
      tag: 5
      doc: Confirms that a message of quality of service 2 has arrived.
      fields: { packetIdentifier: PacketIdentifier }

    Pubrel:
      tag: 6
      doc: Answers Pubrec. The sender no longer keeps the message.
      fields: { packetIdentifier: PacketIdentifier }

    Pubcomp:
      tag: 7
      doc: Answers Pubrel. The packet identifier is free again.
      fields: { packetIdentifier: PacketIdentifier }

    Subscribe:
      tag: 8
      doc: Asks for the messages of some topics.
      fields:
        packetIdentifier: PacketIdentifier
        subscriptions: { type: "list<rest, Subscription>", count: 1.., doc: "What the client wants to get." }

    Suback:
      tag: 9
      doc: Answers Subscribe.
      fields:
        packetIdentifier: PacketIdentifier
        returnCodes:
          type: list<rest, SubscribeReturnCode>
          count: 1..
          doc: One for each subscription, in the same order.

    Unsubscribe:
      tag: 10
      doc: Ends subscriptions.
      fields:
        packetIdentifier: PacketIdentifier
        topicFilters: { type: "list<rest, TopicFilter>", count: 1.., doc: "The filters, as in the subscriptions." }

    Unsuback: { tag: 11, doc: "Answers Unsubscribe.", fields: { packetIdentifier: PacketIdentifier } }
    Pingreq: { tag: 12, doc: "Shows that the client is alive, and asks whether the server is." }
    Pingresp: { tag: 13, doc: "Answers Pingreq." }
    Disconnect: { tag: 14, doc: "Ends the connection in good order. The server drops the will." }

flows:
  connect: { ask: Connect, answer: [Connack], inOrder: true }
  subscribe: { ask: Subscribe, answer: [Suback], match: packetIdentifier }
  unsubscribe: { ask: Unsubscribe, answer: [Unsuback], match: packetIdentifier }
  release: { ask: Pubrel, answer: [Pubcomp], match: packetIdentifier }
  ping: { ask: Pingreq, answer: [Pingresp], inOrder: true }
