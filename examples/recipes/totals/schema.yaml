service: sales

tables:
  orders: { row: Order, fields: { id: id, shop: string, cents: int } }
  totals: { fields: { shop: string, count: int, cents: int }, key: shop }

commands:
  Save: { args: { order: Order } }

queries:
  GetTotal: { args: { shop: string }, returns: { count: int, cents: int } }
