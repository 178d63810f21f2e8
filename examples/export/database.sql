-- The database's side of the export. Run it once: psql -f examples/export/database.sql

CREATE TABLE orders (id bigint PRIMARY KEY, item text NOT NULL, is_shipped boolean NOT NULL, changed_at timestamptz NOT NULL);

CREATE TABLE order_changes (serial bigint PRIMARY KEY, change jsonb NOT NULL);

-- One call is one transaction, so a worker that stands still holds no lock.
CREATE FUNCTION apply_changes(changes jsonb) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
  applied bigint;
  one jsonb;
  next bigint;
BEGIN
  LOCK TABLE order_changes IN EXCLUSIVE MODE;
  SELECT coalesce(max(serial), 0) INTO applied FROM order_changes;
  FOR one IN SELECT jsonb_array_elements(changes) LOOP
    next := one->>'serial';
    IF next <= applied THEN
      CONTINUE WHEN EXISTS (SELECT FROM order_changes WHERE serial = next AND change = one);
      RAISE 'the database has another change %: the service has lost changes, or is another one', next;
    ELSIF next > applied + 1 THEN
      RAISE 'the database lacks the changes from % to %', applied + 1, next - 1;
    END IF;
    INSERT INTO order_changes VALUES (next, one);
    DELETE FROM orders WHERE id = (one->>'id')::bigint;
    INSERT INTO orders
      SELECT id, item, "isShipped", to_timestamp("changedAt" / 1000.0)
      FROM jsonb_to_record(one->'order') AS (id bigint, item text, "isShipped" boolean, "changedAt" bigint)
      WHERE one ? 'order';
    applied := next;
  END LOOP;
END $$;
