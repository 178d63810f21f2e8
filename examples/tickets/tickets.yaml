# yaml-language-server: $schema=../../schema/meta-schema.json

## A ticket shop. Customers hold seats for a short time, and a worker collects their payments.
service: tickets
release: 1
caller: Caller
statuses: { NotHeld: 404 }

types:
  User: { type: string, length: 1..128 }
  Seat: { type: string, pattern: "[A-H]([1-9]|1[0-6])", example: C7 } ## The row, then the number in the row.
  Cents: { type: int, range: 0.. }
  Receipt: { type: string, length: ..1024 } ## A text from the payment provider.
  Role: { enum: [Customer, Worker] }
  Caller: { fields: { role: Role, name: User } }
  SeatState: { enum: [Held, Paying, Sold] }
  OrderState: { enum: [Charging, Paid, Declined] }
  TakenSeat: { fields: { seat: Seat, state: SeatState } } ## What everybody may know of a seat that is not free.

tables:
  claims: ## The seats that are not free.
    row: Claim
    fields: { seat: Seat, user: User, state: SeatState, heldUntil: time }
    key: seat
    indexes: { byUser: [user, state] }
  orders:
    row: Order
    fields:
      id: id
      user: User
      seat: Seat
      price: Cents
      state: OrderState
      receipt: Receipt?
    indexes: { byUser: user }

timers:
  holdEnds: Seat ## Frees a seat that was not bought in time.

commands:
  Hold: ## Keeps a free seat for the customer. Holding it again changes nothing.
    args: { seat: Seat }
    returns: { Held: { until: time } }
    refuses: [SeatTaken, TooManyHeld, AlreadyOrdered]
  Release: ## Frees a seat that the customer holds.
    args: { seat: Seat }
    returns: Released
    refuses: [NotHeld, AlreadyOrdered]
  Buy: ## Begins the payment for a seat that the customer holds.
    args: { seat: Seat }
    returns: { Ordered: { orderId: id, price: Cents } }
    refuses: [NotHeld, AlreadyOrdered]

queries:
  GetSeats: { returns: { SeatMap: { taken: list<TakenSeat> } } } ## The seats that are not free.
  GetAccount: ## The customer's own seats, and the latest orders, newest first.
    returns: { Account: { claims: list<Claim>, orders: list<Order> } }

jobs:
  Charge: ## Ends only when the provider has said whether it took the money.
    args: { orderId: id, price: Cents }
    returns: { Charged: { receipt: Receipt }, CardDeclined: {} }
