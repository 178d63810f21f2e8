# yaml-language-server: $schema=../../schema/meta-schema.json
protocol: tickets
doc: A ticket shop. Customers hold seats for a short time, and a worker collects their payments.

versions:
  1: { status: draft, packing: byte, doc: "The first version." }

frame: { version: u8, tag: u8, maxSize: 64KiB }

systemTables: { since: 1 }

caller: Caller
statuses: { NotHeld: 404 }

types:
  User: { type: string<u8>, length: 1..64, example: ada, doc: "A customer's name." }

  Seat:
    type: string<u8>
    length: 2..3
    pattern: "[A-H]([1-9]|1[0-6])"
    example: C7
    doc: The row, then the number in the row.

  Cents: { type: u32, example: 4500, doc: "An amount of money." }
  Time: { type: u53, as: instant, unit: ms, example: 1767225600000, doc: "A time since the Unix epoch." }
  OrderId: { type: u53, example: 17, doc: "Identifies an order. Later orders have greater ids." }
  Note: { type: string<u16>, length: 0..1024, example: receipt 1042, doc: "A text from the payment provider." }

  Role:
    doc: What a caller is.
    enum: u8
    unknown: reject
    values:
      Customer: { tag: 1, doc: "Holds and buys seats." }
      Worker: { tag: 2, doc: "Collects payments." }

  Caller: { doc: "What the server knows of a caller.", struct: { role: Role, name: User } }

  SeatState:
    doc: Why a seat is not free.
    enum: u8
    unknown: reject
    values:
      Held: { tag: 1, doc: "A customer has time to decide." }
      Paying: { tag: 2, doc: "The payment is under way." }
      Sold: { tag: 3, doc: "The seat is paid for." }

  OrderState:
    doc: How far an order is.
    enum: u8
    unknown: reject
    values:
      Charging: { tag: 1, doc: "A worker has the payment, or it waits for its next attempt." }
      Paid: { tag: 2, doc: "The provider has charged the customer." }
      Failed: { tag: 3, doc: "All attempts have failed, and the seat is free again." }

  Claim:
    doc: A customer's claim to a seat.
    struct:
      seat: Seat
      user: User
      state: SeatState
      heldUntil: Time

  Order:
    doc: One purchase.
    struct:
      id: OrderId
      user: User
      seat: Seat
      price: Cents
      state: OrderState
      note: { type: Note?, doc: "The receipt, or why the payment has failed." }

  TakenSeat:
    doc: What everybody may know of a seat that is not free.
    struct:
      seat: Seat
      state: SeatState

tables:
  claims: { tag: 1, row: Claim, key: [seat], indexes: { byUser: [user, state] }, doc: "The seats that are not free." }
  orders: { tag: 2, row: Order, key: [id], indexes: { byUser: [user] }, doc: "All purchases." }

timers:
  holdEnds: { key: Seat, doc: "Frees a seat that was not bought in time." }

messages:
  command:
    Hold: { tag: 1, doc: "Keeps a free seat for the customer.", fields: { seat: Seat } }
    Release: { tag: 2, doc: "Frees a seat that the customer holds.", fields: { seat: Seat } }
    Buy: { tag: 3, doc: "Begins the payment for a seat that the customer holds.", fields: { seat: Seat } }

  result:
    Held: { tag: 1, doc: "The seat is the customer's until this time.", fields: { until: Time } }
    Released: { tag: 2, doc: "The seat is free." }
    Ordered: { tag: 3, doc: "The payment has begun.", fields: { orderId: OrderId, price: Cents } }
    SeatTaken: { tag: 4, doc: "The seat is not free." }
    TooManyHeld: { tag: 5, doc: "The customer holds as many seats as one may." }
    NotHeld: { tag: 6, doc: "The customer does not hold the seat." }

  query:
    GetSeats: { tag: 1, doc: "Asks which seats are taken." }
    GetAccount: { tag: 2, doc: "Asks for the customer's own seats and orders." }

  queryResult:
    SeatMap:
      tag: 1
      doc: The same answer for everybody.
      fields:
        taken: { type: "list<u8, TakenSeat>", doc: "The seats that are not free." }

    Account:
      tag: 2
      doc: An answer for one customer.
      fields:
        claims: { type: "list<u8, Claim>", doc: "The customer's seats." }
        orders: { type: "list<u8, Order>", doc: "The latest orders, newest first." }

  work:
    Charge: { tag: 1, doc: "Collects the payment for an order.", fields: { orderId: OrderId, price: Cents } }

  workResult:
    Charged: { tag: 1, doc: "The provider has charged the customer.", fields: { receipt: Note } }

flows:
  hold: { ask: Hold, answer: [Held], refusal: [SeatTaken, TooManyHeld] }
  release: { ask: Release, answer: [Released], refusal: [NotHeld] }
  buy: { ask: Buy, answer: [Ordered], refusal: [NotHeld] }
  seats: { ask: GetSeats, answer: [SeatMap] }
  account: { ask: GetAccount, answer: [Account] }
  charge: { ask: Charge, answer: [Charged] }
