protocol: vault
doc: A service whose commands, rows and job results have maps.

versions:
  1: { status: draft, packing: byte, doc: "The only one." }

frame: { version: u8, tag: u8 }

systemTables: { since: 1 }

types:
  Name: { type: string<u8>, example: ann, doc: "Names a user, a safe or an event." }
  Grants: { type: "map<u8, Name, u8>", example: { ann: 1 }, doc: "The level of each user." }
  Safe: { doc: "Who may open a safe.", struct: { name: Name, grants: Grants } }
  Event: { doc: "What a handler has seen.", struct: { text: Name } }

tables:
  safes: { tag: 1, row: Safe, key: [name] }
  events: { tag: 2, row: Event, key: [text] }

messages:
  command:
    Share: { tag: 1, doc: "Stores a safe.", fields: { name: Name, grants: Grants } }
    Open: { tag: 2, doc: "Looks a user up in the grants of a safe.", fields: { name: Name, user: Name } }
    Audit: { tag: 3, doc: "Adds a job." }
  result:
    Done: { tag: 1, doc: "It is done." }
    Denied: { tag: 2, doc: "The user has no grant." }
  work:
    Review: { tag: 1, doc: "Propose grants." }
  workResult:
    Reviewed: { tag: 1, doc: "The proposal.", fields: { grants: Grants } }

flows:
  share: { ask: Share, answer: [Done] }
  open: { ask: Open, answer: [Done, Denied] }
  audit: { ask: Audit, answer: [Done] }
  review: { ask: Review, answer: [Reviewed] }
