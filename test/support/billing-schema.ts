/** A service whose answers share their names, with each other and with a call. */
export const billingSchema = `protocol: billing
doc: Charges accounts.
versions:
  1: { status: frozen, packing: byte, doc: First. }
frame: { version: u8, tag: u8 }
types:
  Id: { type: u8, example: 1, doc: A number. }
  Plan: { doc: A tariff., enum: u8, values: { Small: { tag: 1, doc: Cheap. } } }
  Due: { doc: A payment., struct: { payer: Id, month: Id } }
  Account: { doc: A row., struct: { id: Id, credit: Id } }
tables:
  accounts: { tag: 1, row: Account, key: [id] }
timers:
  renew: Due
messages:
  command:
    Open: { tag: 1, doc: Opens., fields: { id: Id, plan: Plan } }
  result:
    Done: { tag: 1, doc: It is open. }
    Forbidden: { tag: 2, doc: Not yours. }
  query:
    Balance: { tag: 1, doc: Asks., fields: { account: Id } }
  queryResult:
    Balance: { tag: 1, doc: Tells., fields: { account: Id, amount: Id } }
    Forbidden: { tag: 3, doc: Not for you., fields: { account: Id } }
  work:
    Charge: { tag: 1, doc: Takes money. }
  workResult:
    Done: { tag: 4, doc: It is paid. }
flows:
  open: { ask: Open, answer: [Done], refusal: [Forbidden] }
  balance: { ask: Balance, answer: [Balance], refusal: [Forbidden], match: account }
  charge: { ask: Charge, answer: [Done] }
`;
