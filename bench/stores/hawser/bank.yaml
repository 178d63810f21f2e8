# yaml-language-server: $schema=../../../schema/meta-schema.json
protocol: bank
doc: The transfers and jobs of the benchmark `stores`.

versions:
  1: { status: draft, packing: byte, doc: "The only version." }

frame: { version: u8, tag: u8, maxSize: 64KiB }

types:
  AccountId: { type: u32, example: 7, doc: "Identifies an account." }
  Amount: { type: u53, example: 50, doc: "An amount of money." }
  Count: { type: u53, example: 3, doc: "A number of jobs or accounts." }
  Key: { type: string<u8>, example: k1, doc: "The caller's key of a job." }
  Text: { type: string<u16>, length: 0..1024, example: x, doc: "The data of a job." }
  QueueId: { type: u8, example: 0, doc: "Identifies a queue." }

  Account:
    doc: An account with its balance.
    struct: { id: AccountId, balance: Amount }

  Queue:
    doc: The counter of a queue.
    struct: { id: QueueId, completed: Count }

tables:
  accounts: { tag: 1, row: Account, key: [id], doc: "The accounts." }
  queues: { tag: 2, row: Queue, key: [id], doc: "One row, for the only queue." }

messages:
  command:
    Transfer: { tag: 1, doc: "Moves money.", fields: { from: AccountId, to: AccountId, amount: Amount } }
    Enqueue: { tag: 2, doc: "Adds a job.", fields: { key: Key, text: Text } }
    Open: { tag: 3, doc: "Adds accounts.", fields: { first: AccountId, count: Count } }

  result:
    Moved: { tag: 1, doc: "The payer's balance after the transfer.", fields: { balance: Amount } }
    Overdraft: { tag: 2, doc: "The payer has too little." }
    Enqueued: { tag: 3, doc: "The job waits for a worker." }
    Opened: { tag: 4, doc: "The accounts exist." }

  query:
    ListBalances: { tag: 1, doc: "Asks for the balances of accounts.", fields: { first: AccountId, count: Count } }
    GetProgress: { tag: 2, doc: "Asks how many jobs are completed." }

  queryResult:
    Balances: { tag: 1, doc: "The balances.", fields: { balances: { type: "list<u16, Amount>", doc: "By their ids." } } }
    Progress: { tag: 2, doc: "The number of completed jobs.", fields: { completed: Count } }

  work:
    Job: { tag: 1, doc: "A job for a worker.", fields: { key: Key, text: Text } }

  workResult:
    Handled: { tag: 1, doc: "The worker has done the job." }

flows:
  transfer: { ask: Transfer, answer: [Moved], refusal: [Overdraft] }
  enqueue: { ask: Enqueue, answer: [Enqueued] }
  open: { ask: Open, answer: [Opened] }
  balances: { ask: ListBalances, answer: [Balances] }
  progress: { ask: GetProgress, answer: [Progress] }
  job: { ask: Job, answer: [Handled] }
