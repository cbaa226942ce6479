-- fence.sql, for PostgreSQL
CREATE TABLE fenced (
  id bigint PRIMARY KEY, body text NOT NULL DEFAULT '',
  top bigint NOT NULL DEFAULT 0, top_owner text, top_op bigint
);
-- Create each document once: INSERT INTO fenced (id) VALUES (1);
-- owner is a random UUID for each grant of the lock, and op counts the calls of this owner.
-- Read, and commit, because the read stores the token: SELECT use_document(1, 34, 'f3a9', 1);
-- Then write, and commit: SELECT use_document(1, 34, 'f3a9', 2, 'new');
-- Returns the body, or NULL if it refuses. Unless you have repeated a write, take the lock again, and start with the read.
-- If every read is refused, Redis has lost its token counter. Get the highest token: SELECT max(top) FROM fenced;
-- Then send INCRBY TOKEN_COUNTER_KEY HIGHEST_TOKEN to the master, or to each server of Redlock.
-- Limits:
-- * After a lost reply to COMMIT, NULL can also mean that your own write is stored. A retry would apply the change twice.
--   So stop with an error, or insert a unique id of the change in the same transaction, as in chaos advise counter.
-- * The fencing token protects only this row. An e-mail or a payment needs an idempotency key.
-- * A failover of the database can lose committed writes, and their tokens. Use synchronous replication.
CREATE FUNCTION use_document(doc bigint, token bigint, owner text, op bigint, new_body text DEFAULT NULL)
RETURNS text LANGUAGE plpgsql AS $$ DECLARE result text; BEGIN
  SET LOCAL idle_in_transaction_session_timeout = '10s'; -- a holder that is paused before its commit blocks the row
  UPDATE fenced SET body = coalesce(new_body, body), top = token, top_owner = owner, top_op = op
  WHERE id = doc AND (top < token AND new_body IS NULL OR top = token AND top_owner = owner AND top_op < op)
  RETURNING body INTO result;
  IF NOT EXISTS (SELECT FROM fenced WHERE id = doc) THEN RAISE 'document % does not exist', doc; END IF;
  RETURN result;
END $$;
