-- counter.sql, for PostgreSQL
CREATE TABLE counters (id bigint PRIMARY KEY, value bigint NOT NULL DEFAULT 0, version bigint NOT NULL DEFAULT 0);
CREATE TABLE counter_jobs (counter bigint, job text, stored timestamptz NOT NULL DEFAULT now(), PRIMARY KEY (counter, job));
-- Create each counter once, and never reuse the id of a deleted one: INSERT INTO counters (id) VALUES (1);
-- Read: SELECT value, version FROM counters WHERE id = 1;  Then write with that version: SELECT save_counter(1, 'order-7', 0, 42);
-- The id of the job, here 'order-7', must be unique, and the same in each retry. Take it from the message or the request.
-- true means that the job is stored, now or earlier. After an error such as a lost reply, repeat the job with the same id.
-- false means that the counter was changed or deleted since your read. Read again.
-- Limits:
-- * Delete a row of counter_jobs only when no queue or client can repeat its job any more.
-- * The function protects only this row. An e-mail or a payment needs its own idempotency key.
-- * A failover of the database can lose committed writes, and the ids of their jobs. Use synchronous replication.
CREATE FUNCTION save_counter(counter_id bigint, job_id text, seen bigint, new_value bigint) RETURNS bool LANGUAGE plpgsql AS $$ BEGIN
  UPDATE counters SET value = new_value, version = version + 1
  WHERE id = counter_id AND version = seen AND NOT EXISTS (SELECT FROM counter_jobs WHERE counter = counter_id AND job = job_id);
  IF FOUND THEN INSERT INTO counter_jobs VALUES (counter_id, job_id); RETURN true; END IF;
  -- A retry must also write, because only then does its commit wait for a synchronous replica.
  UPDATE counter_jobs SET stored = now() WHERE counter = counter_id AND job = job_id;
  RETURN FOUND;
END $$;
