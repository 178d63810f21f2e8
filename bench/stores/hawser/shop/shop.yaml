# yaml-language-server: $schema=../../../../schema/meta-schema.json
protocol: shop
doc: The reads and the transaction of TPC-B in the benchmark `stores`.

versions:
  1: { status: draft, packing: byte, doc: "The only version." }

frame: { version: u8, tag: u8, maxSize: 64KiB }
systemTables: { since: 1 }

types:
  Id: { type: u32, example: 7, doc: "Identifies a row." }
  Count: { type: u32, example: 20, doc: "A number of things." }
  Money: { type: i32, example: 50, doc: "An amount of money." }
  UnixMs: { type: u53, example: 3, doc: "Milliseconds since 1970." }
  Text: { type: string<u8>, example: x, doc: "A text." }

  Holders:
    doc: A table with balances.
    enum: u8
    unknown: reject
    values:
      Accounts: { tag: 1, doc: "The table `accounts`." }
      Tellers: { tag: 2, doc: "The table `tellers`." }
      Branches: { tag: 3, doc: "The table `branches`." }

  Item: { doc: "What the reads find.", struct: { id: Id, price: Money, stock: Count, name: Text, note: Text } }
  Holder: { doc: "An account, a teller or a branch.", struct: { id: Id, balance: Money, filler: Text } }

  Booking:
    doc: A row of the history.
    struct: { id: Id, account: Id, teller: Id, branch: Id, delta: Money, at: UnixMs, filler: Text }

tables:
  items: { tag: 1, row: Item, key: [id] }
  accounts: { tag: 2, row: Holder, key: [id] }
  tellers: { tag: 3, row: Holder, key: [id] }
  branches: { tag: 4, row: Holder, key: [id] }
  history: { tag: 5, row: Booking, key: [id] }

messages:
  command:
    PutItem: { tag: 1, doc: "Adds or replaces an item.", fields: { item: Item } }
    Open: { tag: 2, doc: "Adds rows with a balance of 0.", fields: { holders: Holders, count: Count } }
    Book: { tag: 3, doc: "The transaction of TPC-B.", fields: { account: Id, teller: Id, branch: Id, delta: Money } }

  result:
    Done: { tag: 1, doc: "The rows are stored." }
    Booked: { tag: 2, doc: "The account's new balance.", fields: { balance: Money } }

  query:
    GetItem: { tag: 1, doc: "Asks for one item.", fields: { id: Id } }
    ListItems: { tag: 2, doc: "Asks for items in order.", fields: { from: Id, limit: Count } }
    ListBalances: { tag: 3, doc: "Asks for balances in order.", fields: { holders: Holders, from: Id, limit: Count } }
    SumHistory: { tag: 4, doc: "Asks what the history has." }

  queryResult:
    Found: { tag: 1, doc: "The item, if there is one.", fields: { item: Item? } }
    Items: { tag: 2, doc: "The items.", fields: { items: { type: "list<u8, Item>", doc: "By their ids." } } }
    Balances: { tag: 3, doc: "The balances.", fields: { balances: { type: "list<u16, Money>", doc: "By their ids." } } }
    HistorySum: { tag: 4, doc: "The number of bookings, and their sum.", fields: { count: Count, sum: Money } }

flows:
  putItem: { ask: PutItem, answer: [Done] }
  open: { ask: Open, answer: [Done] }
  book: { ask: Book, answer: [Booked] }
  getItem: { ask: GetItem, answer: [Found] }
  listItems: { ask: ListItems, answer: [Items] }
  listBalances: { ask: ListBalances, answer: [Balances] }
  sumHistory: { ask: SumHistory, answer: [HistorySum] }
