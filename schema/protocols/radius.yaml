# yaml-language-server: $schema=../meta-schema.json
#
# RADIUS: RFC 2865. Accounting: RFC 2866. Message-Authenticator: RFC 3579.
#
# Covers: access and accounting. Packets with other codes, such as Status-Server, CoA and Disconnect, are `Unlisted`, with
# their attributes. Attributes that are not listed are kept as bytes, and padding behind a packet is dropped.
# An attribute of a wrong size is kept as bytes too (RFC 6929, 2.8). Texts keep bytes that are not UTF-8.
# Does not cover: digests and hidden passwords, which need the shared secret, and what is inside a vendor's attribute.

protocol: radius
doc: >
  Remote Authentication Dial In User Service. The entrance of a network (NAS) asks a server whether a user may come in,
  and reports what the user does. Over UDP, ports 1812 and 1813.

frame:
  maxSize: "4096"
  trailing: ignore
  head:
    code: { type: tag<u8>, doc: "What the packet is." }
    identifier: { type: u8, example: 7, doc: "Connects a request with its response." }
    length: { type: length<u16+4>, doc: "The bytes of the whole packet." }
    authenticator:
      type: bytes[16]
      example: { hex: 0f 40 3f 94 73 97 80 57 bd 83 d5 cb 98 f4 22 7a }
      doc: Random bytes, or in responses a digest of the packet, the request and the shared secret.

types:
  Attributes:
    type: "list<rest, Attribute>"
    doc: What the packet says. Some attributes can be there several times.

  ServiceType:
    doc: What the user wants, or gets.
    enum: u32
    unknown: keep
    values:
      Login: { tag: 1, doc: "A connection to a host." }
      Framed: { tag: 2, doc: "A protocol for packets, such as PPP." }
      CallbackLogin: { tag: 3, doc: "A connection to a host, after a call back." }
      CallbackFramed: { tag: 4, doc: "A protocol for packets, after a call back." }
      Outbound: { tag: 5, doc: "Devices behind the NAS." }
      Administrative: { tag: 6, doc: "The administration of the NAS." }
      NasPrompt: { tag: 7, doc: "The command line of the NAS." }
      AuthenticateOnly: { tag: 8, doc: "Only an answer whether the user is who he says." }
      CallbackNasPrompt: { tag: 9, doc: "The command line of the NAS, after a call back." }
      CallCheck: { tag: 10, doc: "Whether the NAS should take the call." }
      CallbackAdministrative: { tag: 11, doc: "The administration of the NAS, after a call back." }

  AccountingStatus:
    doc: What an accounting request reports.
    enum: u32
    unknown: keep
    values:
      Start: { tag: 1, doc: "The service begins." }
      Stop: { tag: 2, doc: "The service has ended." }
      InterimUpdate: { tag: 3, doc: "The service goes on." }
      AccountingOn: { tag: 7, doc: "The NAS has started." }
      AccountingOff: { tag: 8, doc: "The NAS stops." }

  Attribute:
    doc: One thing that a packet says.
    union: u8
    size: u8+2
    unknown: keep
    invalid: keep
    cases:
      UserName:
        tag: 1
        doc: The name with which the user logs in.
        fields:
          value:
            type: string<rest>
            encoding: utf-8-escaped
            example: "nemo"
            doc: The name with which the user logs in.
      UserPassword:
        tag: 2
        doc: The password, hidden with the shared secret.
        fields:
          value:
            type: bytes<rest>
            example: { hex: "0d be 70 8d 93 d4 13 ce 31 96 e4 3f 78 2a 0a ee" }
            doc: The password, hidden with the shared secret.
      ChapPassword:
        tag: 3
        doc: An identifier, and the answer of the user's PPP.
        fields:
          value:
            type: bytes<rest>
            example: { hex: "01 0e f1 b6 e4 b9 a8 c2 d7 f0 a1 b2 c3 d4 e5 f6 07" }
            doc: An identifier, and the answer of the user's PPP.
      NasIpAddress:
        tag: 4
        doc: Where the request comes from.
        fields: { value: { type: ipv4, example: 192.168.1.16, doc: "Where the request comes from." } }
      NasPort:
        tag: 5
        doc: The port of the NAS that the user is on.
        fields: { value: { type: u32, example: 3, doc: "The port of the NAS that the user is on." } }
      ServiceType:
        tag: 6
        doc: What the user wants, or gets.
        fields: { value: ServiceType }
      FramedProtocol:
        tag: 7
        doc: The protocol for packets. 1 is PPP.
        fields: { value: { type: u32, example: 1, doc: "The protocol for packets. 1 is PPP." } }
      FramedIpAddress:
        tag: 8
        doc: The address of the user.
        fields: { value: { type: ipv4, example: 192.168.1.77, doc: "The address of the user." } }
      FramedIpNetmask:
        tag: 9
        doc: The netmask of the user, if the user is a router.
        fields:
          value: { type: ipv4, example: 255.255.255.0, doc: "The netmask of the user, if the user is a router." }
      FramedRouting:
        tag: 10
        doc: Whether the NAS exchanges routes with the user.
        fields: { value: { type: u32, example: 0, doc: "Whether the NAS exchanges routes with the user." } }
      FilterId:
        tag: 11
        doc: The name of a filter for the user.
        fields:
          value:
            type: string<rest>
            encoding: utf-8-escaped
            example: "guests"
            doc: The name of a filter for the user.
      FramedMtu:
        tag: 12
        doc: The largest packet to the user, in bytes.
        fields: { value: { type: u32, example: 1500, doc: "The largest packet to the user, in bytes." } }
      FramedCompression:
        tag: 13
        doc: The compression of headers. 1 is Van Jacobson's.
        fields: { value: { type: u32, example: 1, doc: "The compression of headers. 1 is Van Jacobson's." } }
      LoginIpHost:
        tag: 14
        doc: The host to connect the user with.
        fields: { value: { type: ipv4, example: 192.168.1.3, doc: "The host to connect the user with." } }
      LoginService:
        tag: 15
        doc: How to connect the user with the host. 0 is Telnet.
        fields: { value: { type: u32, example: 0, doc: "How to connect the user with the host. 0 is Telnet." } }
      LoginTcpPort:
        tag: 16
        doc: The port of the host.
        fields: { value: { type: u32, example: 23, doc: "The port of the host." } }
      ReplyMessage:
        tag: 18
        doc: A text for the user.
        fields:
          value: { type: string<rest>, encoding: utf-8-escaped, example: "Welcome", doc: "A text for the user." }
      CallbackNumber:
        tag: 19
        doc: The number to call back.
        fields:
          value: { type: string<rest>, encoding: utf-8-escaped, example: "5550100", doc: "The number to call back." }
      CallbackId:
        tag: 20
        doc: The name of a place to call back.
        fields:
          value:
            type: string<rest>
            encoding: utf-8-escaped
            example: "office"
            doc: The name of a place to call back.
      FramedRoute:
        tag: 22
        doc: A route to add for the user.
        fields:
          value:
            type: string<rest>
            encoding: utf-8-escaped
            example: "192.168.1.0/24 192.168.1.1 1"
            doc: A route to add for the user.
      FramedIpxNetwork:
        tag: 23
        doc: The IPX network of the user.
        fields: { value: { type: u32, example: 1, doc: "The IPX network of the user." } }
      State:
        tag: 24
        doc: The server's notes, which the NAS sends back with the answer to a challenge.
        fields:
          value:
            type: bytes<rest>
            example: { hex: "01" }
            doc: The server's notes, which the NAS sends back with the answer to a challenge.
      Class:
        tag: 25
        doc: The server's notes, which the NAS sends back with its reports.
        fields:
          value:
            type: bytes<rest>
            example: { hex: "01" }
            doc: The server's notes, which the NAS sends back with its reports.
      VendorSpecific:
        tag: 26
        doc: An attribute that a vendor has defined.
        fields:
          vendorId: { type: u32, example: 9, doc: "The number that IANA has given the vendor." }
          data: { type: bytes<rest>, example: { hex: "01 02" }, doc: "In the vendor's format." }
      SessionTimeout:
        tag: 27
        doc: How long the user may stay, in seconds.
        fields: { value: { type: u32, example: 3600, doc: "How long the user may stay, in seconds." } }
      IdleTimeout:
        tag: 28
        doc: How long the user may be silent, in seconds.
        fields: { value: { type: u32, example: 600, doc: "How long the user may be silent, in seconds." } }
      TerminationAction:
        tag: 29
        doc: What to do when the service ends. 1 means to ask the server again.
        fields:
          value: { type: u32, example: 0, doc: "What to do when the service ends. 1 means to ask the server again." }
      CalledStationId:
        tag: 30
        doc: "What the user has called: a number, or the address of an access point."
        fields:
          value:
            type: string<rest>
            encoding: utf-8-escaped
            example: "5550101"
            doc: "What the user has called: a number, or the address of an access point."
      CallingStationId:
        tag: 31
        doc: Where the user calls from.
        fields:
          value: { type: string<rest>, encoding: utf-8-escaped, example: "5550102", doc: "Where the user calls from." }
      NasIdentifier:
        tag: 32
        doc: The name of the NAS.
        fields:
          value: { type: string<rest>, encoding: utf-8-escaped, example: "entrance-2", doc: "The name of the NAS." }
      ProxyState:
        tag: 33
        doc: Notes of a proxy. They go back to it unchanged.
        fields:
          value: { type: bytes<rest>, example: { hex: "01" }, doc: "Notes of a proxy. They go back to it unchanged." }
      LoginLatService:
        tag: 34
        doc: The LAT service to connect the user with.
        fields:
          value:
            type: string<rest>
            encoding: utf-8-escaped
            example: "service"
            doc: The LAT service to connect the user with.
      LoginLatNode:
        tag: 35
        doc: The LAT node to connect the user with.
        fields:
          value:
            type: string<rest>
            encoding: utf-8-escaped
            example: "node"
            doc: The LAT node to connect the user with.
      LoginLatGroup:
        tag: 36
        doc: The LAT groups that the user may use, one in each bit.
        fields:
          value:
            type: bytes<rest>
            example: { hex: "00" }
            doc: The LAT groups that the user may use, one in each bit.
      FramedAppleTalkLink:
        tag: 37
        doc: The AppleTalk network of the line.
        fields: { value: { type: u32, example: 1, doc: "The AppleTalk network of the line." } }
      FramedAppleTalkNetwork:
        tag: 38
        doc: An AppleTalk network for the user.
        fields: { value: { type: u32, example: 1, doc: "An AppleTalk network for the user." } }
      FramedAppleTalkZone:
        tag: 39
        doc: The AppleTalk zone of the user.
        fields:
          value:
            type: string<rest>
            encoding: utf-8-escaped
            example: "zone"
            doc: The AppleTalk zone of the user.
      AcctStatusType:
        tag: 40
        doc: What the request reports.
        fields: { value: AccountingStatus }
      AcctDelayTime:
        tag: 41
        doc: How long the NAS has tried to send the report, in seconds.
        fields: { value: { type: u32, example: 2, doc: "How long the NAS has tried to send the report, in seconds." } }
      AcctInputOctets:
        tag: 42
        doc: The bytes that came from the user.
        fields: { value: { type: u32, example: 1024, doc: "The bytes that came from the user." } }
      AcctOutputOctets:
        tag: 43
        doc: The bytes that went to the user.
        fields: { value: { type: u32, example: 4096, doc: "The bytes that went to the user." } }
      AcctSessionId:
        tag: 44
        doc: Connects the reports of one session.
        fields:
          value:
            type: string<rest>
            encoding: utf-8-escaped
            example: "00000001"
            doc: Connects the reports of one session.
      AcctAuthentic:
        tag: 45
        doc: The service that has let the user in. 1 is RADIUS.
        fields: { value: { type: u32, example: 1, doc: "The service that has let the user in. 1 is RADIUS." } }
      AcctSessionTime:
        tag: 46
        doc: How long the user has had the service, in seconds.
        fields: { value: { type: u32, example: 120, doc: "How long the user has had the service, in seconds." } }
      AcctInputPackets:
        tag: 47
        doc: The packets that came from the user.
        fields: { value: { type: u32, example: 10, doc: "The packets that came from the user." } }
      AcctOutputPackets:
        tag: 48
        doc: The packets that went to the user.
        fields: { value: { type: u32, example: 20, doc: "The packets that went to the user." } }
      AcctTerminateCause:
        tag: 49
        doc: Why the session has ended. 1 is the user's request.
        fields: { value: { type: u32, example: 1, doc: "Why the session has ended. 1 is the user's request." } }
      AcctMultiSessionId:
        tag: 50
        doc: Connects sessions that belong together.
        fields:
          value:
            type: string<rest>
            encoding: utf-8-escaped
            example: "00000001"
            doc: Connects sessions that belong together.
      AcctLinkCount:
        tag: 51
        doc: How many links the session has had so far.
        fields: { value: { type: u32, example: 1, doc: "How many links the session has had so far." } }
      ChapChallenge:
        tag: 60
        doc: The challenge of CHAP, if it is not the authenticator.
        fields:
          value:
            type: bytes<rest>
            example: { hex: "00 11 22 33 44 55 66 77 88 99 aa bb cc dd ee ff" }
            doc: The challenge of CHAP, if it is not the authenticator.
      NasPortType:
        tag: 61
        doc: The kind of the port. 15 is Ethernet, 19 Wi-Fi.
        fields: { value: { type: u32, example: 15, doc: "The kind of the port. 15 is Ethernet, 19 Wi-Fi." } }
      PortLimit:
        tag: 62
        doc: How many ports the user may have.
        fields: { value: { type: u32, example: 1, doc: "How many ports the user may have." } }
      LoginLatPort:
        tag: 63
        doc: The LAT port to connect the user with.
        fields:
          value:
            type: string<rest>
            encoding: utf-8-escaped
            example: "port"
            doc: The LAT port to connect the user with.
      EapMessage:
        tag: 79
        doc: A piece of a packet of EAP.
        fields:
          value:
            type: bytes<rest>
            example: { hex: "02 01 00 09 01 6e 65 6d 6f" }
            doc: A piece of a packet of EAP.
      MessageAuthenticator:
        tag: 80
        doc: A digest of the packet and the shared secret.
        fields:
          value:
            type: "bytes[16]"
            example: { hex: "00 11 22 33 44 55 66 77 88 99 aa bb cc dd ee ff" }
            doc: A digest of the packet and the shared secret.

messages:
  packet:
    AccessRequest: { tag: 1, doc: "Asks whether a user may come in.", fields: { attributes: Attributes } }
    AccessAccept: { tag: 2, doc: "The user may come in. The attributes say how.", fields: { attributes: Attributes } }
    AccessReject: { tag: 3, doc: "The user may not come in.", fields: { attributes: Attributes } }
    AccountingRequest: { tag: 4, doc: "Reports what a user does.", fields: { attributes: Attributes } }
    AccountingResponse: { tag: 5, doc: "The server has recorded the report.", fields: { attributes: Attributes } }

    AccessChallenge:
      tag: 11
      doc: The user must answer a question. The NAS sends the answer in another AccessRequest.
      fields: { attributes: Attributes }

    Unlisted: { unknown: keep, doc: "A packet with another code.", fields: { attributes: Attributes } }

flows:
  access: { ask: AccessRequest, answer: [AccessAccept, AccessReject, AccessChallenge], match: identifier }
  accounting: { ask: AccountingRequest, answer: [AccountingResponse], match: identifier }
