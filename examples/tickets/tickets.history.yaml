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
    example: 1
    doc: "-"
  Claim:
    doc: The seats that are not free.
    struct:
      heldUntil: { type: i53, unit: ms, example: 1, doc: "-" }
      seat: { type: Seat }
      state: { type: SeatState }
      user: { type: User }
  Order:
    doc: "-"
    struct:
      id: { type: u53, example: 1, doc: "-" }
      price: { type: Cents }
      receipt: { type: Receipt? }
      seat: { type: Seat }
      state: { type: OrderState }
      user: { type: User }
  OrderState:
    doc: "-"
    enum: u16
    values:
      Charging: { tag: 1, doc: "-" }
      Paid: { tag: 2, doc: "-" }
      Declined: { tag: 3, doc: "-" }
  Receipt:
    type: string<v32>
    length: ..1024
    example: text
    doc: A text from the payment provider.
  Role:
    doc: "-"
    enum: u16
    values:
      Customer: { tag: 1, doc: "-" }
      Worker: { tag: 2, doc: "-" }
  Seat:
    type: string<v32>
    pattern: "[A-H]([1-9]|1[0-6])"
    example: C7
    doc: The row, then the number in the row.
  SeatState:
    doc: "-"
    enum: u16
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
    length: 1..128
    example: text
    doc: "-"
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
      doc: Keeps a free seat for the customer. Holding it again changes nothing.
      fields:
        seat: { type: Seat }
    Release:
      tag: 21847
      doc: Frees a seat that the customer holds.
      fields:
        seat: { type: Seat }
  result:
    AlreadyOrdered:
      tag: 29956
      doc: "-"
    Held:
      tag: 19689
      doc: "-"
      fields:
        until: { type: i53, unit: ms, example: 1, doc: "-" }
    NotHeld:
      tag: 5483
      doc: "-"
    Ordered:
      tag: 4856
      doc: "-"
      fields:
        orderId: { type: u53, example: 1, doc: "-" }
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
      doc: Ends only when the provider has said whether it took the money.
      fields:
        orderId: { type: u53, example: 1, doc: "-" }
        price: { type: Cents }
  workResult:
    CardDeclined:
      tag: 3210
      doc: "-"
    Charged:
      tag: 2805
      doc: "-"
      fields:
        receipt: { type: Receipt }
flows:
  buy: { ask: Buy, answer: [ Ordered ], refusal: [ AlreadyOrdered, NotHeld ] }
  charge: { ask: Charge, answer: [ CardDeclined, Charged ] }
  getAccount: { ask: GetAccount, answer: [ Account ] }
  getSeats: { ask: GetSeats, answer: [ SeatMap ] }
  hold: { ask: Hold, answer: [ Held ], refusal: [ AlreadyOrdered, SeatTaken, TooManyHeld ] }
  release: { ask: Release, answer: [ Released ], refusal: [ AlreadyOrdered, NotHeld ] }
statuses:
  NotHeld: 404
shortForm:
  format: 1
  records:
    1:
      priorities:
        Role: [ Customer, Worker ]
      layouts:
        callerClaims 1 ClaimsOfCaller: [ [ (tag), u16be ], [ claims.name, string<v32>, { types: [ User ] } ], [ claims.role, tag u16be, { types: [ Role ] } ], [ claims.role=Customer, case 1 ], [ claims.role=Worker, case 2 ] ]
        command 20255 Buy: [ [ (tag), u16be ], [ seat, string<v32>, { types: [ Seat ] } ] ]
        command 21847 Release: [ [ (tag), u16be ], [ seat, string<v32>, { types: [ Seat ] } ] ]
        command 4309 Hold: [ [ (tag), u16be ], [ seat, string<v32>, { types: [ Seat ] } ] ]
        query 12651 GetSeats: [ [ (tag), u16be ] ]
        query 21553 GetAccount: [ [ (tag), u16be ] ]
        queryResult 12103 Account: [ [ (tag), u16be ], [ claims, list<v32>, { types: [ Claim ] } ], [ "claims[].heldUntil", i53be, { unit: ms } ], [ "claims[].seat", string<v32>, { types: [ Seat ] } ], [ "claims[].state", tag u16be, { types: [ SeatState ] } ], [ "claims[].state=Held", case 1 ], [ "claims[].state=Paying", case 2 ], [ "claims[].state=Sold", case 3 ], [ "claims[].user", string<v32>, { types: [ User ] } ], [ orders, list<v32>, { types: [ Order ] } ], [ "orders[].id", u53be ], [ "orders[].price", i53be, { types: [ Cents ] } ], [ "orders[].receipt", optional<bool8>, { types: [ Receipt ] } ], [ "orders[].receipt?", string<v32> ], [ "orders[].seat", string<v32>, { types: [ Seat ] } ], [ "orders[].state", tag u16be, { types: [ OrderState ] } ], [ "orders[].state=Charging", case 1 ], [ "orders[].state=Paid", case 2 ], [ "orders[].state=Declined", case 3 ], [ "orders[].user", string<v32>, { types: [ User ] } ] ]
        queryResult 22208 SeatMap: [ [ (tag), u16be ], [ taken, list<v32>, { types: [ TakenSeat ] } ], [ "taken[].seat", string<v32>, { types: [ Seat ] } ], [ "taken[].state", tag u16be, { types: [ SeatState ] } ], [ "taken[].state=Held", case 1 ], [ "taken[].state=Paying", case 2 ], [ "taken[].state=Sold", case 3 ] ]
        result 17166 TooManyHeld: [ [ (tag), u16be ] ]
        result 19689 Held: [ [ (tag), u16be ], [ until, i53be, { unit: ms } ] ]
        result 22282 Released: [ [ (tag), u16be ] ]
        result 24804 SeatTaken: [ [ (tag), u16be ] ]
        result 29956 AlreadyOrdered: [ [ (tag), u16be ] ]
        result 4856 Ordered: [ [ (tag), u16be ], [ orderId, u53be ], [ price, i53be, { types: [ Cents ] } ] ]
        result 5483 NotHeld: [ [ (tag), u16be ] ]
        row 13023 claims: [ [ (tag), u16be ], [ heldUntil, i53be, { unit: ms } ], [ seat, string<v32>, { types: [ Seat ] } ], [ state, tag u16be, { types: [ SeatState ] } ], [ state=Held, case 1 ], [ state=Paying, case 2 ], [ state=Sold, case 3 ], [ user, string<v32>, { types: [ User ] } ] ]
        row 29388 orders: [ [ (tag), u16be ], [ id, u53be ], [ price, i53be, { types: [ Cents ] } ], [ receipt, optional<bool8>, { types: [ Receipt ] } ], [ receipt?, string<v32> ], [ seat, string<v32>, { types: [ Seat ] } ], [ state, tag u16be, { types: [ OrderState ] } ], [ state=Charging, case 1 ], [ state=Paid, case 2 ], [ state=Declined, case 3 ], [ user, string<v32>, { types: [ User ] } ] ]
        timer holdEnds holdEnds: [ [ key, string, { types: [ Seat ] } ] ]
        work 25327 Charge: [ [ (tag), u16be ], [ orderId, u53be ], [ price, i53be, { types: [ Cents ] } ] ]
        workResult 2805 Charged: [ [ (tag), u16be ], [ receipt, string<v32>, { types: [ Receipt ] } ] ]
        workResult 3210 CardDeclined: [ [ (tag), u16be ] ]
  checkedSince: 1
