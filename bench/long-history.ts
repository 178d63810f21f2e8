/** A service of ten tables with calls. Each release after the first has added an optional field to one of them. */
export function growingShop(release: number): string {
  const tables = Array.from({ length: 10 }, (_, table) => table);
  const added = Array.from({ length: release - 1 }, (_, index) => index + 2);
  const fieldsOf = (table: number) => added.flatMap((one) => (one % 10 === table ? `, extra${one}: string?` : []));
  const lines = (lineOf: (table: number) => string) => tables.map((table) => `  ${lineOf(table)}\n`).join("");
  return `service: shop
tables:
${lines((at) => `table${at}: { row: Row${at}, fields: { id: id, title: string, amount: int${fieldsOf(at).join("")} } }`)}
commands:
${lines((at) => `Put${at}: { args: { row: Row${at} }, returns: Done }`)}
queries:
${lines((at) => `List${at}: { pages: Row${at} }`)}`;
}
