# yaml-language-server: $schema=../meta-schema.json
#
# MQTT Version 5.0: https://docs.oasis-open.org/mqtt/mqtt/v5.0/mqtt-v5.0.html
#
# Covers: all packets and properties of MQTT 5. Does not cover: which property or reason code may be in which packet, and
# how often; programs check that. Only Connect says the version, so a server for both versions reads the first packet with
# this schema, and with mqtt.yaml if the error is about `protocolLevel`.

protocol: mqtt5
doc: >
  MQTT 5. Clients publish messages under topics, and a server passes each message on to the clients that have subscribed
  to its topic. Packets have properties, and answers have reason codes.

imports: { ./mqtt.yaml: [NoFlags, AskingFlags, PublishFlags, Qos, PacketIdentifier, TopicName, TopicFilter] }

frame:
  maxSize: 16MiB
  header:
    packetType: { type: tag<u4>, doc: "What the packet is for." }
    flags: { type: NoFlags, by: packetType, cases: { 3: PublishFlags, "6,8,10": AskingFlags }, inline: true }
    remainingLength: { type: length<v32>, bytesMax: 4, doc: "The bytes after this number." }

types:
  VariableInteger: { type: v32, bytesMax: 4, example: 7, doc: "A number in one to four bytes." }
  Text: { type: string<u16>, example: text, doc: "A text for programs or people." }
  Binary: { type: bytes<u16>, example: { hex: 01 02 }, doc: "Any bytes." }
  Switch: { type: bool, example: true, doc: "Yes or no, in one byte." }
  Seconds: { type: u32, unit: s, example: 60, doc: "A span of time." }

  Properties:
    type: "sized<VariableInteger, list<rest, Property>>"
    doc: What a packet says besides its fields, in the order of the wire.

  Property:
    doc: An optional value of a packet.
    union: u8
    cases:
      PayloadFormatIndicator:
        tag: 1
        doc: Whether the payload is UTF-8.
        fields: { value: { type: u8, range: ..1, example: 1, doc: "0 for any bytes, 1 for a text." } }
      MessageExpiryInterval:
        tag: 2
        doc: How long the message may wait for delivery.
        fields: { value: Seconds }
      ContentType:
        tag: 3
        doc: What the payload is, such as a media type.
        fields: { value: Text }
      ResponseTopic:
        tag: 8
        doc: Where answers to the message go.
        fields: { value: TopicName }
      CorrelationData:
        tag: 9
        doc: An answer repeats it.
        fields: { value: Binary }
      SubscriptionIdentifier:
        tag: 11
        doc: Names a subscription in the messages that it brings.
        fields: { value: { type: VariableInteger, not: [0] } }
      SessionExpiryInterval:
        tag: 17
        doc: How long the session outlives its connection.
        fields: { value: Seconds }
      AssignedClientIdentifier:
        tag: 18
        doc: The name that the server has chosen for the session.
        fields: { value: Text }
      ServerKeepAlive:
        tag: 19
        doc: Replaces the keepAlive of Connect.
        fields: { value: { type: u16, unit: s, example: 30, doc: "The longest silence of the client." } }
      AuthenticationMethod:
        tag: 21
        doc: How the client proves who it is.
        fields: { value: Text }
      AuthenticationData:
        tag: 22
        doc: What the method says.
        fields: { value: Binary }
      RequestProblemInformation:
        tag: 23
        doc: Whether answers may explain failures.
        fields: { value: Switch }
      WillDelayInterval:
        tag: 24
        doc: How long the server waits before it publishes the will.
        fields: { value: Seconds }
      RequestResponseInformation:
        tag: 25
        doc: Whether the client wants ResponseInformation.
        fields: { value: Switch }
      ResponseInformation:
        tag: 26
        doc: From which the client can make response topics.
        fields: { value: Text }
      ServerReference:
        tag: 28
        doc: Another server for the client.
        fields: { value: Text }
      ReasonString:
        tag: 31
        doc: Explains the reason code to people.
        fields: { value: Text }
      ReceiveMaximum:
        tag: 33
        doc: How many unconfirmed messages the sender accepts.
        fields: { value: { type: u16, not: [0], example: 20, doc: "Of quality of service 1 and 2 together." } }
      TopicAliasMaximum:
        tag: 34
        doc: The highest topic alias that the sender accepts.
        fields: { value: { type: u16, example: 10, doc: "0 allows no aliases." } }
      TopicAlias:
        tag: 35
        doc: Stands for the topic in later messages of the connection.
        fields: { value: { type: u16, not: [0], example: 1, doc: "From 1 up to the receiver's maximum." } }
      MaximumQos:
        tag: 36
        doc: The highest quality of service of the server, if it is not 2.
        fields: { value: { type: u8, range: ..1, example: 1, doc: "At most once (0), or at least once (1)." } }
      RetainAvailable:
        tag: 37
        doc: Whether the server keeps messages for later subscribers.
        fields: { value: Switch }
      UserProperty:
        tag: 38
        doc: A pair whose meaning is up to the application.
        fields: { name: Text, value: Text }
      MaximumPacketSize:
        tag: 39
        doc: The largest packet that the sender accepts.
        fields: { value: { type: u32, unit: bytes, not: [0], example: 65536, doc: "With the header." } }
      WildcardSubscriptionAvailable:
        tag: 40
        doc: Whether filters may have wildcards.
        fields: { value: Switch }
      SubscriptionIdentifierAvailable:
        tag: 41
        doc: Whether subscriptions may have identifiers.
        fields: { value: Switch }
      SharedSubscriptionAvailable:
        tag: 42
        doc: Whether clients can share a subscription.
        fields: { value: Switch }

  ReasonCode:
    doc: What became of a request. Numbers from 128 on are failures.
    enum: u8
    unknown: keep
    values:
      Success: { tag: 0, doc: "All is well. For a subscription it grants quality of service 0." }
      GrantedQos1: { tag: 1, doc: "Messages arrive at least once." }
      GrantedQos2: { tag: 2, doc: "Messages arrive exactly once." }
      DisconnectWithWillMessage: { tag: 4, doc: "The client leaves, and wants its will published." }
      NoMatchingSubscribers: { tag: 16, doc: "The message is accepted, and nobody gets it." }
      NoSubscriptionExisted: { tag: 17, doc: "There was nothing to end." }
      ContinueAuthentication: { tag: 24, doc: "The method needs another step." }
      ReAuthenticate: { tag: 25, doc: "The client proves anew who it is." }
      UnspecifiedError: { tag: 128, doc: "The sender gives no reason." }
      MalformedPacket: { tag: 129, doc: "A packet could not be read." }
      ProtocolError: { tag: 130, doc: "A packet breaks a rule." }
      ImplementationSpecificError: { tag: 131, doc: "A packet is valid, but this program does not accept it." }
      UnsupportedProtocolVersion: { tag: 132, doc: "The server does not speak this version." }
      ClientIdentifierNotValid: { tag: 133, doc: "The server does not allow this name." }
      BadUserNameOrPassword: { tag: 134, doc: "The server does not accept them." }
      NotAuthorized: { tag: 135, doc: "The client may not do this." }
      ServerUnavailable: { tag: 136, doc: "The service is not there." }
      ServerBusy: { tag: 137, doc: "The client can try again later." }
      Banned: { tag: 138, doc: "An administrator has shut the client out." }
      ServerShuttingDown: { tag: 139, doc: "The server is about to stop." }
      BadAuthenticationMethod: { tag: 140, doc: "The server does not support the method." }
      KeepAliveTimeout: { tag: 141, doc: "The client was silent for too long." }
      SessionTakenOver: { tag: 142, doc: "Another connection has the same client identifier." }
      TopicFilterInvalid: { tag: 143, doc: "The server does not allow this filter." }
      TopicNameInvalid: { tag: 144, doc: "The receiver does not allow this topic." }
      PacketIdentifierInUse: { tag: 145, doc: "An earlier packet still has the identifier." }
      PacketIdentifierNotFound: { tag: 146, doc: "No earlier packet has the identifier." }
      ReceiveMaximumExceeded: { tag: 147, doc: "Too many messages are not confirmed." }
      TopicAliasInvalid: { tag: 148, doc: "The alias is above the maximum." }
      PacketTooLarge: { tag: 149, doc: "A packet is above the maximum size." }
      MessageRateTooHigh: { tag: 150, doc: "Messages come too fast." }
      QuotaExceeded: { tag: 151, doc: "A limit of the account is reached." }
      AdministrativeAction: { tag: 152, doc: "An administrator has closed the connection." }
      PayloadFormatInvalid: { tag: 153, doc: "The payload is not what its indicator says." }
      RetainNotSupported: { tag: 154, doc: "The server keeps no messages for later subscribers." }
      QosNotSupported: { tag: 155, doc: "The quality of service is above the maximum." }
      UseAnotherServer: { tag: 156, doc: "The client should go elsewhere for now." }
      ServerMoved: { tag: 157, doc: "The client should go elsewhere for good." }
      SharedSubscriptionsNotSupported: { tag: 158, doc: "Clients cannot share subscriptions here." }
      ConnectionRateExceeded: { tag: 159, doc: "Connections come too fast." }
      MaximumConnectTime: { tag: 160, doc: "The connection has lasted as long as it may." }
      SubscriptionIdentifiersNotSupported: { tag: 161, doc: "Subscriptions cannot have identifiers here." }
      WildcardSubscriptionsNotSupported: { tag: 162, doc: "Filters cannot have wildcards here." }

  Outcome:
    doc: The end of an answer. A sender may leave out empty properties, and then also the reason code Success.
    struct:
      reasonCode: { type: ReasonCode, when: rest }
      properties: { type: Properties, when: rest }

  ReasonCodes:
    type: "list<rest, ReasonCode>"

    count: 1..

    doc: One for each filter of the request, in the same order.

  Subscription:
    doc: A wish to get messages.
    struct:
      topicFilter: TopicFilter
      reserved: { type: u2, value: 0 }
      retainHandling:
        type: u2
        range: ..2
        example: 0
        doc: Kept messages are sent always (0), for a new subscription (1), or never (2).
      retainAsPublished: { type: bit, example: false, doc: "Whether messages keep their flag retain." }
      noLocal: { type: bit, example: false, doc: "Whether the client's own messages are left out." }
      maximumQos: { type: Qos, doc: "The highest quality of service at which the client wants the messages." }

  Will:
    doc: A message that the server publishes if the connection ends without a normal Disconnect.
    struct: { properties: Properties, topicName: TopicName, payload: Binary }

messages:
  packet:
    Connect:
      tag: 1
      doc: Opens a session. It is the client's first packet.
      fields:
        protocolName: { type: string<u16>, example: MQTT, doc: "MQTT in all but the oldest version." }
        protocolLevel:
          type: u8
          range: 5..
          not: [131, 132]
          example: 5
          doc: 5. Bridges of Mosquitto may add 128.
        userNameFlag: { type: bit, doc: "Whether there is a user name." }
        passwordFlag: { type: bit, doc: "Whether there is a password." }
        willRetain: { type: bit, example: false, doc: "Whether the server keeps the will for later subscribers." }
        willQos: { type: Qos, example: 0, doc: "The quality of service of the will. 0 if there is none." }
        willFlag: { type: bit, doc: "Whether there is a will." }
        cleanStart: { type: bit, example: true, doc: "Whether the server drops an earlier session of this client." }
        reserved: { type: u1, value: 0 }
        keepAlive: { type: u16, unit: s, example: 60, doc: "The longest silence of the client. 0 is no limit." }
        properties: Properties
        clientIdentifier: { type: Text, example: sensor-7, doc: "Names the session. If it is empty, the server does." }
        will: { type: Will, when: willFlag }
        userName: { type: Text, when: userNameFlag, example: ann, doc: "The name of the client or its user." }
        password: { type: Binary, when: passwordFlag, example: secret, doc: "Proves who the client is." }

    Connack:
      tag: 2
      doc: Answers Connect.
      fields:
        reserved: { type: u7, value: 0 }
        sessionPresent: { type: bit, example: false, doc: "Whether the server continues an earlier session." }
        reasonCode: ReasonCode
        properties: { type: Properties, when: rest, doc: "Absent if a server of an older version refuses the client." }

    Publish:
      tag: 3
      doc: Delivers a message, from a client to the server or from the server to a subscriber.
      fields:
        topicName: { type: Text, example: building/3/state, doc: "What it is about. Empty if a TopicAlias says it." }
        packetIdentifier: { type: PacketIdentifier, when: qos }
        properties: Properties
        payload: { type: bytes<rest>, example: "21.5", doc: "The message. Its format is up to the application." }

    Puback:
      tag: 4
      doc: Confirms a message of quality of service 1.
      fields: { packetIdentifier: PacketIdentifier, outcome: { type: Outcome, inline: true } }

    Pubrec:
      tag: 5
      doc: Confirms that a message of quality of service 2 has arrived.
      fields: { packetIdentifier: PacketIdentifier, outcome: { type: Outcome, inline: true } }

    Pubrel:
      tag: 6
      doc: Answers Pubrec. The sender no longer keeps the message.
      fields: { packetIdentifier: PacketIdentifier, outcome: { type: Outcome, inline: true } }

    Pubcomp:
      tag: 7
      doc: Answers Pubrel. The packet identifier is free again.
      fields: { packetIdentifier: PacketIdentifier, outcome: { type: Outcome, inline: true } }

    Subscribe:
      tag: 8
      doc: Asks for the messages of some topics.
      fields:
        packetIdentifier: PacketIdentifier
        properties: Properties
        subscriptions: { type: "list<rest, Subscription>", count: 1.., doc: "What the client wants to get." }

    Suback:
      tag: 9
      doc: Answers Subscribe.
      fields: { packetIdentifier: PacketIdentifier, properties: Properties, reasonCodes: ReasonCodes }

    Unsubscribe:
      tag: 10
      doc: Ends subscriptions.
      fields:
        packetIdentifier: PacketIdentifier
        properties: Properties
        topicFilters: { type: "list<rest, TopicFilter>", count: 1.., doc: "The filters, as in the subscriptions." }

    Unsuback:
      tag: 11
      doc: Answers Unsubscribe.
      fields: { packetIdentifier: PacketIdentifier, properties: Properties, reasonCodes: ReasonCodes }

    Pingreq: { tag: 12, doc: "Shows that the client is alive, and asks whether the server is." }
    Pingresp: { tag: 13, doc: "Answers Pingreq." }

    Disconnect:
      tag: 14
      doc: Ends the connection, from either side.
      fields: { outcome: { type: Outcome, inline: true } }

    Auth:
      tag: 15
      doc: A step of an authentication that takes several.
      fields: { outcome: { type: Outcome, inline: true } }

flows:
  connect: { ask: Connect, answer: [Connack], inOrder: true }
  subscribe: { ask: Subscribe, answer: [Suback], match: packetIdentifier }
  unsubscribe: { ask: Unsubscribe, answer: [Unsuback], match: packetIdentifier }
  release: { ask: Pubrel, answer: [Pubcomp], match: packetIdentifier }
  ping: { ask: Pingreq, answer: [Pingresp], inOrder: true }
