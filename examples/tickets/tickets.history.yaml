# The long form of the last release. `hawser release` writes it. Keep it under version control, and do not edit it.
protocol: tickets
doc: A ticket shop. Customers hold seats for a short time, and a worker collects their payments.
versions:
  1: { status: frozen, packing: byte, doc: "-" }
frame: { version: u16, tag: u16 }
systemTables: { since: 1 }
caller: Caller
types:
  Caller:
    doc: "-"
    struct:
      name: { type: User }
      role: { type: Role }
  Cents:
    type: i53
    range: 0..
    doc: "-"
    example: 1
  Claim:
    doc: The seats that are not free.
    struct:
      heldUntil: { type: i53, unit: ms, doc: "-", example: 1 }
      seat: { type: Seat }
      state: { type: SeatState }
      user: { type: User }
  Note:
    type: string<v32>
    length: ..1024
    doc: A text from the payment provider.
    example: text
  Order:
    doc: "-"
    struct:
      id: { type: u53, doc: "-", example: 1 }
      note: { type: Note?, doc: "The receipt, or why the payment has failed." }
      price: { type: Cents }
      seat: { type: Seat }
      state: { type: OrderState }
      user: { type: User }
  OrderState:
    enum: u16
    doc: "-"
    values:
      Charging: { tag: 1, doc: "-" }
      Paid: { tag: 2, doc: "-" }
      Failed: { tag: 3, doc: "-" }
  Role:
    enum: u16
    doc: "-"
    values:
      Customer: { tag: 1, doc: "-" }
      Worker: { tag: 2, doc: "-" }
  Seat:
    type: string<v32>
    pattern: "[A-H]([1-9]|1[0-6])"
    example: C7
    doc: The row, then the number in the row.
  SeatState:
    enum: u16
    doc: "-"
    values:
      Held: { tag: 1, doc: "-" }
      Paying: { tag: 2, doc: "-" }
      Sold: { tag: 3, doc: "-" }
  TakenSeat:
    doc: What everybody may know of a seat that is not free.
    struct:
      seat: { type: Seat }
      state: { type: SeatState }
  User:
    type: string<v32>
    length: 1..64
    doc: "-"
    example: text
tables:
  claims: { tag: 13023, row: Claim, key: [ seat ], indexes: { byUser: [ user, state ] }, doc: The seats that are not free. }
  orders: { tag: 29388, row: Order, key: [ id ], indexes: { byUser: [ user ] }, doc: "-" }
timers:
  holdEnds: { key: Seat, doc: Frees a seat that was not bought in time. }
messages:
  command:
    Buy:
      tag: 20255
      doc: Begins the payment for a seat that the customer holds.
      fields:
        seat: { type: Seat }
    Hold:
      tag: 4309
      doc: Keeps a free seat for the customer.
      fields:
        seat: { type: Seat }
    Release:
      tag: 21847
      doc: Frees a seat that the customer holds.
      fields:
        seat: { type: Seat }
  result:
    Held:
      tag: 19689
      doc: "-"
      fields:
        until: { type: i53, unit: ms, doc: "-", example: 1 }
    NotHeld:
      tag: 5483
      doc: "-"
    Ordered:
      tag: 4856
      doc: "-"
      fields:
        orderId: { type: u53, doc: "-", example: 1 }
        price: { type: Cents }
    Released:
      tag: 22282
      doc: "-"
    SeatTaken:
      tag: 24804
      doc: "-"
    TooManyHeld:
      tag: 17166
      doc: "-"
  query:
    GetAccount:
      tag: 21553
      doc: The customer's own seats, and the latest orders, newest first.
    GetSeats:
      tag: 12651
      doc: The seats that are not free.
  queryResult:
    Account:
      tag: 12103
      doc: "-"
      fields:
        claims: { type: "list<v32, Claim>", doc: "-" }
        orders: { type: "list<v32, Order>", doc: "-" }
    SeatMap:
      tag: 22208
      doc: "-"
      fields:
        taken: { type: "list<v32, TakenSeat>", doc: "-" }
  work:
    Charge:
      tag: 25327
      doc: "-"
      fields:
        orderId: { type: u53, doc: "-", example: 1 }
        price: { type: Cents }
  workResult:
    Charged:
      tag: 2805
      doc: "-"
      fields:
        receipt: { type: Note }
flows:
  buy: { ask: Buy, answer: [ Ordered ], refusal: [ NotHeld ] }
  charge: { ask: Charge, answer: [ Charged ] }
  getAccount: { ask: GetAccount, answer: [ Account ] }
  getSeats: { ask: GetSeats, answer: [ SeatMap ] }
  hold: { ask: Hold, answer: [ Held ], refusal: [ SeatTaken, TooManyHeld ] }
  release: { ask: Release, answer: [ Released ], refusal: [ NotHeld ] }
statuses:
  NotHeld: 404
shortForm:
  format: 1
