/**
 * Makes a function that gives, for each variable of a block, the position of the last statement that reads it. Each statement is
 * searched once, although every further method of a long function has the rest of its block again.
 */
export function lastUsesBy<Statement extends object, Variable>(
  readBy: (statement: Statement) => ReadonlySet<Variable>,
): (block: readonly Statement[]) => ReadonlyMap<Variable, number> {
  const known = new WeakMap<Statement, ReadonlySet<Variable>>();
  return (block) => {
    const lastUses = new Map<Variable, number>();
    for (const [position, statement] of block.entries()) {
      const read = known.get(statement) ?? readBy(statement);
      known.set(statement, read);
      for (const variable of read) lastUses.set(variable, position);
    }
    return lastUses;
  };
}
