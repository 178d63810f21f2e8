protocol: stock
doc: A service with one of everything that a store keeps.

versions:
  1: { status: draft, packing: byte, doc: "The first one." }
  2: { status: draft, packing: byte, doc: "Items have a note, and labels have another key." }

frame: { version: u8, tag: u8 }

types:
  Name: { type: string<u8>, example: apples, doc: "Names an item, a reminder or a job." }
  Text: { type: string<u16>, example: fresh, doc: "A text for people." }
  Count: { type: u53, example: 5, doc: "A number of things." }

  Item:
    doc: What is in stock.
    struct:
      name: Name
      count: Count
      note: { type: Text?, since: 2, ignorable: true }

  Label: { doc: "A text on an item.", struct: { name: Name, text: Text } }
  Event: { doc: "What a timer or a job has done.", struct: { id: Count, text: Text } }

tables:
  items: { tag: 1, row: Item, key: [name], indexes: { byCount: [count] } }
  oldLabels: { tag: 2, row: Label, key: [name], removed: 2 }
  labels: { tag: 3, row: Label, key: [text, name], since: 2 }
  events: { tag: 4, row: Event, key: [id] }

timers: { reminder: Name }

messages:
  command:
    Add: { tag: 1, doc: "Adds to an item, or takes from it.", fields: { name: Name, amount: { type: i32, example: 1, doc: "The change." } } }
    Mark: { tag: 2, doc: "Puts a label on an item.", fields: { name: Name, text: Text } }
    Remind: { tag: 3, doc: "Sets a timer.", fields: { name: Name, afterMs: Count } }
    Forget: { tag: 4, doc: "Cancels a timer.", fields: { name: Name } }
    Order: { tag: 5, doc: "Adds a job.", fields: { name: Name, delayMs: Count, timeoutMs: Count } }
    Cancel: { tag: 6, doc: "Cancels a job.", fields: { workId: Count } }
    Break: { tag: 7, doc: "Throws after it has changed a row, a timer and work." }

  result:
    Number: { tag: 1, doc: "The new count, the id of a job, or 1 for a cancel that has found something.", fields: { value: Count } }
    Short: { tag: 2, doc: "There is too little." }

  query:
    Look: { tag: 1, doc: "Asks for all rows." }

  queryResult:
    Rows:
      tag: 1
      doc: All rows.
      fields:
        items: { type: "list<u16, Item>", doc: "In the order of their counts." }
        labels: { type: "list<u16, Label>", doc: "Those of both tables." }
        events: { type: "list<u16, Text>", doc: "Oldest first." }

  work:
    Ship: { tag: 1, doc: "Send something.", fields: { name: Name } }

  workResult:
    Shipped: { tag: 1, doc: "It is on its way." }

flows:
  add: { ask: Add, answer: [Number], refusal: [Short] }
  mark: { ask: Mark, answer: [Number] }
  remind: { ask: Remind, answer: [Number] }
  forget: { ask: Forget, answer: [Number] }
  order: { ask: Order, answer: [Number] }
  cancel: { ask: Cancel, answer: [Number] }
  break: { ask: Break, answer: [Number] }
  look: { ask: Look, answer: [Rows] }
  ship: { ask: Ship, answer: [Shipped] }
