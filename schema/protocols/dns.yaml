# yaml-language-server: $schema=../meta-schema.json
#
# DNS: RFC 1035, 4. UPDATE: RFC 2136. Records: RFC 1035, 2782 (SRV), 3596 (AAAA), 3597 (others), 4034 (DS, DNSKEY),
# 6891 (OPT), 8659 (CAA).
#
# Covers: queries and answers with any type of record, in the family `message`. Types that are not listed keep their
# data as bytes, with compressed names in them expanded. UPDATE has the family `update`, because its records can lack
# their data: read a message as `update` if `(frame[2] >> 3 & 15) === 5`. Over TCP, read with `lengthPrefix(2)`.
# An answer with `tc` can be cut within a record, which `message` refuses. The family `truncated` reads its header.
#
# Does not cover: the compression of other programs. The encoder compresses each name as far as it may, so a message can
# come back as other bytes with the same meaning. Pass on the received bytes of a message with a signature (TSIG).
# A name that leads through more than 127 pointers is refused.

protocol: dns
doc: >
  The Domain Name System. A client asks for the records of a name; the answer repeats the question. Over UDP a message
  is one datagram. Over TCP a length of two bytes stands before each message.

frame:
  maxSize: 64KiB
  head:
    id: { type: u16, example: 4660, doc: "Chosen by the client. The answer repeats it." }
    qr: { type: bit, example: false, doc: "Whether this is an answer." }
    opcode: { type: u4, example: 0, doc: "0 for a query, 4 for NOTIFY. 5 is UPDATE: see the family update." }
    aa: { type: bit, example: false, doc: "Whether the server is responsible for the name." }
    tc: { type: bit, example: false, doc: "Whether the answer did not fit. The client can ask again over TCP." }
    rd: { type: bit, example: true, doc: "Whether the server should ask other servers for the client." }
    ra: { type: bit, example: false, doc: "Whether the server does that." }
    zFlag: { type: bit, doc: "A reserved bit, which servers ignore." }
    ad: { type: bit, example: false, doc: "Whether the server has checked the signatures of the records." }
    cd: { type: bit, example: false, doc: "Whether the client checks signatures itself." }
    rcode: ResponseCode
    questionCount: { type: u16, doc: "How many questions." }
    answerCount: { type: u16, doc: "How many answers." }
    authorityCount: { type: u16, doc: "How many records of servers that know more." }
    additionalCount: { type: u16, doc: "How many additional records." }
  heads:
    update:
      id: { type: u16, example: 4660, doc: "Chosen by the client. The answer repeats it." }
      qr: { type: bit, example: false, doc: "Whether this is an answer." }
      opcode: { type: u4, value: 5, doc: "UPDATE." }
      reserved: { type: u7, example: 0, doc: "Should be 0. Servers ignore it." }
      rcode: ResponseCode
      zoneCount: { type: u16, doc: "How many zones." }
      prerequisiteCount: { type: u16, doc: "How many prerequisites." }
      updateCount: { type: u16, doc: "How many changes." }
      additionalCount: { type: u16, doc: "How many additional records." }
    truncated:
      id: { type: u16, example: 4660, doc: "That of the query." }
      qr: { type: u1, value: 1, doc: "An answer." }
      opcode: { type: u4, example: 0, doc: "That of the query." }
      aa: { type: bit, example: false, doc: "Whether the server is responsible for the name." }
      tc: { type: u1, value: 1, doc: "The answer did not fit." }
      rd: { type: bit, example: true, doc: "As in the query." }
      ra: { type: bit, example: false, doc: "Whether the server asks other servers." }
      flags: { type: u3, example: 0, doc: "The bits Z, AD and CD." }
      rcode: ResponseCode

functions: ./dns-functions.ts

types:
  Name:
    type: function<domainName>
    example: www.example.com
    doc: >-
      A name, without a dot at its end. The root is empty. A backslash comes before a dot or a backslash within a label.
      Labels are UTF-8, as in multicast DNS. Any other byte b is the private character U+10FE00 + b.

  ResponseCode:
    doc: Whether the query succeeded.
    enum: u4
    unknown: keep
    values:
      NoError: { tag: 0, doc: "It did. There may still be no record." }
      FormatError: { tag: 1, doc: "The server could not read the query." }
      ServerFailure: { tag: 2, doc: "The server has failed." }
      NameError: { tag: 3, doc: "The name does not exist." }
      NotImplemented: { tag: 4, doc: "The server does not support this kind of query." }
      Refused: { tag: 5, doc: "The server does not answer this client, or not this question." }

  RecordType:
    doc: What a record says about a name.
    enum: u16
    unknown: keep
    values:
      A: { tag: 1, doc: "An IPv4 address." }
      NS: { tag: 2, doc: "A server that is responsible for the zone." }
      CNAME: { tag: 5, doc: "The name that this one is an alias of." }
      SOA: { tag: 6, doc: "The start of a zone, and how to copy it." }
      PTR: { tag: 12, doc: "Another name, such as that of an address." }
      MX: { tag: 15, doc: "A server that accepts mail." }
      TXT: { tag: 16, doc: "Texts for programs." }
      AAAA: { tag: 28, doc: "An IPv6 address." }
      SRV: { tag: 33, doc: "Where a service is." }
      OPT: { tag: 41, doc: "No record, but options of the message." }
      DS: { tag: 43, doc: "The digest of a key of the zone below." }
      DNSKEY: { tag: 48, doc: "A key that signs records." }
      CAA: { tag: 257, doc: "An authority that may issue certificates for the name." }
      ANY: { tag: 255, doc: "All records. Only questions have this type." }

  Question:
    doc: What a client wants to know.
    struct:
      name: Name
      recordType: RecordType
      recordClass: { type: u16, example: 1, doc: "1 is the Internet." }

  ResourceRecord:
    doc: What is known about a name.
    struct:
      name: Name
      recordType: RecordType
      recordClass:
        type: u16
        example: 1
        doc: 1 is the Internet. In OPT it is the largest datagram that the sender accepts.
      ttl: { type: u32, unit: s, example: 3600, doc: "How long to keep it. OPT has flags here." }
      data:
        type: "sized<u16, Unknown>"
        by: recordType
        cases:
          A: sized<u16, ipv4>
          NS: sized<u16, Name>
          CNAME: sized<u16, Name>
          SOA: sized<u16, Authority>
          PTR: sized<u16, Name>
          MX: sized<u16, MailServer>
          TXT: sized<u16, Texts>
          AAAA: sized<u16, ipv6>
          SRV: sized<u16, Service>
          OPT: sized<u16, Options>
          DS: sized<u16, KeyDigest>
          DNSKEY: sized<u16, Key>
          CAA: sized<u16, Issuer>
          # MD, MF, MB, MG, MR, NSAP-PTR, NXT, DNAME, NSEC
          "3,4,7,8,9,23,30,39,47": sized<u16, function<dataWithName>>
          # MINFO, RP
          "14,17": sized<u16, function<dataWithTwoNames>>
          # AFSDB, RT, KX
          "18,21,36": sized<u16, function<dataWithNumberAndName>>
          24: sized<u16, function<signatureData>>
          26: sized<u16, function<mappingData>>
          35: sized<u16, function<namingAuthorityData>>
        example: 192.0.2.1
        doc: Its form depends on the type.

  UpdateRecord:
    doc: A condition or a change in an UPDATE. Without data it is about all records of its name and type.
    struct:
      name: Name
      recordType: RecordType
      recordClass:
        type: u16
        example: 1
        doc: The class of the zone adds or requires a record. 254 (NONE) and 255 (ANY) delete, forbid or require some.
      ttl: { type: u32, unit: s, example: 3600, doc: "How long to keep a record that is added." }
      dataLength: { type: u16, doc: "The bytes of the data." }
      data:
        type: sized<dataLength, Unknown>
        by: recordType
        cases:
          A: sized<dataLength, ipv4>
          NS: sized<dataLength, Name>
          CNAME: sized<dataLength, Name>
          SOA: sized<dataLength, Authority>
          PTR: sized<dataLength, Name>
          MX: sized<dataLength, MailServer>
          TXT: sized<dataLength, Texts>
          AAAA: sized<dataLength, ipv6>
          SRV: sized<dataLength, Service>
          OPT: sized<dataLength, Options>
          DS: sized<dataLength, KeyDigest>
          DNSKEY: sized<dataLength, Key>
          CAA: sized<dataLength, Issuer>
          "3,4,7,8,9,23,30,39,47": sized<dataLength, function<dataWithName>>
          "14,17": sized<dataLength, function<dataWithTwoNames>>
          "18,21,36": sized<dataLength, function<dataWithNumberAndName>>
          24: sized<dataLength, function<signatureData>>
          26: sized<dataLength, function<mappingData>>
          35: sized<dataLength, function<namingAuthorityData>>
        when: dataLength
        example: 192.0.2.1
        doc: Its form depends on the type.

  Unknown: { type: bytes<rest>, example: { hex: "00 01" }, doc: "The data of a record with another type." }

  Authority:
    doc: The start of a zone.
    struct:
      primary: { type: Name, example: ns1.example.com, doc: "The server with the original of the zone." }
      mailbox:
        type: Name
        example: admin.example.com
        doc: The address of the administrator. The first dot stands for @.
      serial: { type: u32, example: 2024010101, doc: "Grows with each change." }
      refresh: { type: u32, unit: s, example: 7200, doc: "How often a copy asks for changes." }
      retry: { type: u32, unit: s, example: 900, doc: "How soon it asks again after a failure." }
      expire: { type: u32, unit: s, example: 1209600, doc: "How long it is good without an answer." }
      minimum: { type: u32, unit: s, example: 300, doc: "How long to remember that a name does not exist." }

  MailServer:
    doc: A server that accepts mail.
    struct:
      preference: { type: u16, example: 10, doc: "The lowest is tried first." }
      exchange: { type: Name, example: mail.example.com, doc: "The server." }

  Text: { type: bytes<u8>, example: v=spf1 -all, doc: "A text. Its encoding is not defined." }
  Texts: { type: "list<rest, Text>", doc: "Texts for programs." }

  Service:
    doc: Where a service is.
    struct:
      priority: { type: u16, example: 0, doc: "The lowest is tried first." }
      weight: { type: u16, example: 5, doc: "A server with twice the weight gets twice as many clients." }
      port: { type: u16, example: 5060, doc: "Where the server listens." }
      target: { type: function<fullName>, example: sip.example.com, doc: "The server. It is written uncompressed." }

  Option:
    doc: An option of the message.
    struct:
      code: { type: u16, example: 10, doc: "Which one: 8 is the client's subnet, 10 a cookie." }
      data: { type: bytes<u16>, example: { hex: 24 a5 ac 00 11 22 33 44 }, doc: "Its value." }

  Options: { type: "list<rest, Option>", doc: "The options of the message." }

  KeyDigest:
    doc: Ties a zone to the one above, which signs this record.
    struct:
      keyTag: { type: u16, example: 60485, doc: "A checksum of the key, to find it faster." }
      algorithm: { type: u8, example: 8, doc: "The algorithm of the key: 8 is RSA with SHA-256, 13 is ECDSA P-256." }
      digestType: { type: u8, example: 2, doc: "The algorithm of the digest: 2 is SHA-256." }
      digest: { type: bytes<rest>, example: { hex: d4 b7 d5 20 }, doc: "A digest of the owner's name and the key." }

  Key:
    doc: A key that signs records.
    struct:
      flags: { type: u16, example: 257, doc: "256 for a key of the zone, 257 for one that signs other keys." }
      protocol: { type: u8, value: 3, doc: "Always 3." }
      algorithm: { type: u8, example: 13, doc: "The algorithm: 8 is RSA with SHA-256, 13 is ECDSA P-256." }
      publicKey: { type: bytes<rest>, example: { hex: 03 01 00 01 }, doc: "The key, in the format of its algorithm." }

  Issuer:
    doc: An authority that may issue certificates.
    struct:
      flags: { type: u8, example: 0, doc: "128 if an issuer that does not know the tag must refuse." }
      tag: { type: string<u8>, length: 1.., example: issue, doc: "What the record allows: issue, issuewild or iodef." }
      value: { type: string<rest>, example: ca.example.net, doc: "The issuer, or where to report problems." }

messages:
  message:
    Message:
      doc: A query or an answer.
      fields:
        questions: { type: "list<questionCount, Question>", doc: "The questions, in practice one." }
        answers: { type: "list<answerCount, ResourceRecord>", doc: "What is known about the names in the questions." }
        authorities:
          type: "list<authorityCount, ResourceRecord>"
          doc: The servers that are responsible for the name.
        additionals:
          type: "list<additionalCount, ResourceRecord>"
          doc: What may also help, such as the servers' addresses.
        z: { type: function<isSet>, when: zFlag, example: true, doc: "Is there if the reserved bit Z is set." }
      examples:
        Multicast:
          questions:
            - { name: Büro.local, recordType: A, recordClass: 1 }
            - { name: "􏻼.Büro.local", recordType: A, recordClass: 1 }

  update:
    Update:
      doc: Changes a zone, or answers such a request.
      fields:
        zones: { type: "list<zoneCount, Question>", doc: "The zone, with the type SOA." }
        prerequisites: { type: "list<prerequisiteCount, UpdateRecord>", doc: "What must exist, or must not." }
        updates: { type: "list<updateCount, UpdateRecord>", doc: "What to add and to delete." }
        additionals: { type: "list<additionalCount, ResourceRecord>", doc: "Such as a signature." }

  truncated:
    Truncated:
      doc: An answer that did not fit, wherever it was cut. The client asks again over TCP.
      fields:
        counts:
          type: "list[4, u16]"
          example: [1, 1, 0, 0]
          doc: How many questions, answers, authorities and additional records the server has announced.
        content: { type: bytes<rest>, example: { hex: 00 00 01 00 01 c0 }, doc: "As much of them as has arrived." }
