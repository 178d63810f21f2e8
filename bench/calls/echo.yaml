protocol: echo
doc: The calls that the benchmark makes in every toolkit. echo.proto has the same ones.

frame:
  header: { length: length<u32>, kind: tag<u8> }

types:
  Id: { type: u16, example: 1, doc: "Pairs a request with its answers." }

  Account:
    doc: A small record.
    struct:
      number: { type: u32, example: 1, doc: "Tells the accounts apart." }
      name: { type: string<u8>, example: Ann, doc: "The holder." }
      balance: { type: i32, example: 5, doc: "In cents." }
      isOpen: { type: bool, example: true, doc: "Whether it takes payments." }

messages:
  request:
    Echo: { tag: 1, doc: "Asks for the same accounts.", fields: { id: Id, accounts: "list<u16, Account>" } }

    List:
      tag: 2
      doc: Asks for accounts, one in each answer.
      fields:
        id: Id
        first: { type: u32, example: 1, doc: "The number of the first account." }
        count: { type: u32, example: 2, doc: "How many accounts." }

  response:
    Echoed: { tag: 1, doc: "Has the accounts of the request.", fields: { id: Id, accounts: "list<u16, Account>" } }
    Listed: { tag: 2, doc: "Has the next account.", fields: { id: Id, account: Account } }
    Done: { tag: 3, doc: "Ends a list.", fields: { id: Id } }

flows:
  echo: { ask: Echo, answer: [Echoed], match: id }
  list: { ask: List, answer: [Listed, Done], last: [Done], match: id }
