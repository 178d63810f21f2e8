# service-flows.yaml:49:5 F005 service: no flow lists the answers to Release
#    |
# 49 |     Release: { tag: 2, doc: Has no flow. }
#    |     ^^^^^^^ add to flows: release: { ask: Release, answer: [...] }
#
# service-flows.yaml:59:27 F007 from: no family reslt has the fields of Held
#    |
# 59 |     Held: { tag: 3, from: reslt, doc: Held. }
#    |                           ^^^^^ write from: result
#
# service-flows.yaml:61:48 F004 refusal: Held is an answer of this flow already
#    |
# 61 |   hold: { ask: Hold, answer: [Held], refusal: [Held, Takn] }
#    |                                                ^^^^ list it once
#
# service-flows.yaml:61:54 F001 flow: there is no message "Takn"
#    |
# 61 |   hold: { ask: Hold, answer: [Held], refusal: [Held, Takn] }
#    |                                                      ^^^^ declare it under messages
#
# service-flows.yaml:62:17 F005 service: Hold is already the ask of the flow hold
#    |
# 62 |   again: { ask: Hold, answer: [Held], last: [Held] }
#    |                 ^^^^ list all its answers in one flow
#
# service-flows.yaml:62:39 F008 flow: a service answers Hold only once
#    |
# 62 |   again: { ask: Hold, answer: [Held], last: [Held] }
#    |                                       ^^^^ remove last
#
# service-flows.yaml:63:31 F006 service: Hold is a message of command, and queryResult answers query
#    |
# 63 |   look: { ask: Look, answer: [Hold] }
#    |                               ^^^^ declare the answer under messages.queryResult
#
# service-flows.yaml:64:55 F004 refusal: Charge is a job, and jobs have no refusals
#    |
# 64 |   charge: { ask: Charge, answer: [Charged], refusal: [Declined] }
#    |                                                       ^^^^^^^^ list it under answer; a worker throws an error to get another attempt
protocol: bad
doc: A service.
versions:
  1: { status: frozen, packing: byte, doc: First. }
  2: { status: draft, packing: byte, doc: Second. }
frame: { version: u8, tag: u8 }
messages:
  command:
    Hold: { tag: 1, doc: Holds. }
    Release: { tag: 2, doc: Has no flow. }
  result:
    Held: { tag: 1, doc: Held. }
  query:
    Look: { tag: 1, doc: Looks. }
  work:
    Charge: { tag: 1, doc: Charges. }
  workResult:
    Charged: { tag: 1, doc: Charged. }
    Declined: { tag: 2, doc: Declined. }
    Held: { tag: 3, from: reslt, doc: Held. }
flows:
  hold: { ask: Hold, answer: [Held], refusal: [Held, Takn] }
  again: { ask: Hold, answer: [Held], last: [Held] }
  look: { ask: Look, answer: [Hold] }
  charge: { ask: Charge, answer: [Charged], refusal: [Declined] }
