# yaml-language-server: $schema=node_modules/hawser/schema/meta-schema.json
#
# What the service stores, and what clients may ask. At each save `npm run dev` generates src/generated, and the compiler
# shows what src/warehouse.ts lacks. node_modules/hawser/docs/reference/short-form.md describes this language.

## A small warehouse.
service: stock

# Each caller has these claims, and src/warehouse.ts has a rule for each call.
caller: { role: Role }

types:
  Role: { enum: [Admin, Customer, Worker] }
  Item: { type: string, characters: 1..255, example: apples }
  Count: { type: int, range: 0.., example: 5 }

tables:
  shelves: { row: Shelf, fields: { item: Item, count: Count }, key: item } ## What is in stock, and not reserved.
  reservations: { fields: { id: id, item: Item, count: Count } } ## What is set aside.

timers:
  reservationEnds: id ## Puts reserved items back on their shelf.

commands:
  Add: { args: { item: Item, count: Count }, returns: { Done: { count: Count } } } ## Put items into the warehouse.
  Reserve: ## Set items aside for a minute.
    args: { item: Item, count: Count }
    returns: { Reserved: { id: id } }
    refuses: { TooFew: { count: Count } }
  Order: { args: { item: Item, count: Count }, returns: Ordered } ## Have a worker fetch items from the supplier.

queries:
  Read: { args: { item: Item }, returns: { Stock: { count: Count } } } ## Ask how many items are on the shelf.
  ListShelves: { pages: Shelf } ## List the shelves by name, page by page.

jobs:
  Fetch: { args: { item: Item, count: Count }, returns: { Fetched: { count: Count } } } ## Fetch items from the supplier.
