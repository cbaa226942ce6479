-- relay.sql, for PostgreSQL
CREATE TABLE outbox (event bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, body text NOT NULL);
CREATE TABLE seen (consumer text, event bigint, PRIMARY KEY (consumer, event));
-- The worker publishes the row of next_event. Then it removes this event, which may no longer be the oldest.
CREATE VIEW next_event AS SELECT event, body FROM outbox ORDER BY event LIMIT 1;
CREATE FUNCTION remove_event(published bigint) RETURNS void LANGUAGE sql AS $$
  DELETE FROM outbox WHERE event = published
$$;
-- A consumer handles the event only if this returns true, in one transaction: SELECT accept_event('mail', 42);
CREATE FUNCTION accept_event(receiver text, received bigint) RETURNS bool LANGUAGE plpgsql AS $$ BEGIN
  INSERT INTO seen VALUES (receiver, received) ON CONFLICT DO NOTHING;
  RETURN FOUND;
END $$;
