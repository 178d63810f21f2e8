import { useCommand, usePages } from "../src/generated/react.ts";
import type { Shelf } from "../src/generated/types.ts";
import { errorText } from "./error-text.ts";

export function Shelves() {
  const add = useCommand("Add");
  const { rows, hasMore, more, isLoading, isStale, error } = usePages({ type: "ListShelves", limit: 10 });
  const submit = (form: FormData) =>
    void add.send({ item: String(form.get("item")), count: Number(form.get("count")) });
  return (
    <>
      <form action={submit}>
        <label>
          Item <input name="item" size={14} required maxLength={60} />
        </label>
        <label>
          Count <input name="count" type="number" min={0} defaultValue={1} required />
        </label>
        <button type="submit">Add</button>
      </form>
      <p role="alert">{errorText(error ?? add.error)}</p>
      <ul className={isStale ? "stale" : undefined}>
        {rows.map((shelf) => (
          <Row key={shelf.item} shelf={shelf} />
        ))}
      </ul>
      {/* A command leaves `optimistic` in the same render in which the list gets its effect. */}
      {add.optimistic.length > 0 && <p>Adding {add.optimistic.map(({ item }) => item).join(", ")}…</p>}
      {rows.length === 0 && error === undefined && <p>{isLoading ? "Loading…" : "The shelves are empty."}</p>}
      {hasMore && (
        <button type="button" onClick={more} disabled={isLoading}>
          Show more
        </button>
      )}
    </>
  );
}

function Row({ shelf: { item, count } }: { shelf: Shelf }) {
  const reserve = useCommand("Reserve");
  const order = useCommand("Order");
  const problem = reserve.refusal ? "None left" : errorText(reserve.error ?? order.error);
  return (
    <li>
      <span>{item}</span>
      <small role="alert">{problem}</small>
      <output>{Math.max(0, count - reserve.optimistic.length)}</output>
      <button type="button" onClick={() => reserve.send({ item, count: 1 })}>
        Reserve one
      </button>
      <button type="button" onClick={() => order.send({ item, count: 10 })} disabled={order.isPending}>
        Order ten
      </button>
    </li>
  );
}
