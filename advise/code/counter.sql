-- counter.sql, for PostgreSQL
CREATE TABLE counters (id bigint PRIMARY KEY, value bigint NOT NULL DEFAULT 0, version bigint NOT NULL DEFAULT 0);
-- Create each counter once, and never reuse the id of a deleted one: INSERT INTO counters (id) VALUES (1);
-- Read: SELECT value, version FROM counters WHERE id = 1;  Then write with that version: SELECT save_counter(1, 0, 42);
-- false means that another client has changed or deleted the counter since your read. Read again.
CREATE FUNCTION save_counter(counter bigint, seen bigint, new_value bigint) RETURNS bool LANGUAGE plpgsql AS $$ BEGIN
  UPDATE counters SET value = new_value, version = version + 1 WHERE id = counter AND version = seen;
  RETURN FOUND;
END $$;
