protocol: porter
doc: A service in the long form without system tables, which has lost each timer and job whose handler threw.

versions:
  1: { status: draft, packing: byte, doc: "The only one." }

frame: { version: u8, tag: u8 }

types:
  Name: { type: string<u8>, example: trunk, doc: "Names a piece of luggage." }
  Event: { doc: "What a timer or a job has done.", struct: { text: Name } }

tables:
  events: { tag: 1, row: Event, key: [text] }

timers: { reminder: Name }

messages:
  command:
    Accept: { tag: 1, doc: "Sets a timer that is due at once, and adds a job.", fields: { name: Name } }
  result:
    Accepted: { tag: 1, doc: "Both are stored." }
  work:
    Carry: { tag: 1, doc: "Carry the luggage.", fields: { name: Name } }
  workResult:
    Carried: { tag: 1, doc: "It has arrived." }

flows:
  accept: { ask: Accept, answer: [Accepted] }
  carry: { ask: Carry, answer: [Carried] }
