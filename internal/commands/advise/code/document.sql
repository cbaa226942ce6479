-- document.sql, for PostgreSQL
CREATE TABLE documents (id bigint PRIMARY KEY, body text NOT NULL DEFAULT '', version bigint NOT NULL DEFAULT 0);
CREATE TABLE document_jobs (document bigint, job text, stored timestamptz NOT NULL DEFAULT now(), PRIMARY KEY (document, job));
-- Create each document once, and never reuse the id of a deleted one: INSERT INTO documents (id) VALUES (1);
-- Read: SELECT body, version FROM documents WHERE id = 1;  Then write with that version: SELECT save_document(1, 'order-7', 0, 'new');
-- The id of the job, here 'order-7', must be unique, and the same in each retry. Take it from the message or the request.
-- true means that the job is stored, now or earlier. After an error such as a lost reply, repeat the job with the same id.
-- false means that the document was changed or deleted since your read. Read again.
-- Limits:
-- * Delete a row of document_jobs only when no queue or client can repeat its job any more.
-- * The function protects only this row. An e-mail or a payment needs its own idempotency key.
-- * A failover of the database can lose committed writes, and the ids of their jobs. Use synchronous replication.
CREATE FUNCTION save_document(document_id bigint, job_id text, seen bigint, new_body text) RETURNS bool LANGUAGE plpgsql AS $$ BEGIN
  UPDATE documents SET body = new_body, version = version + 1
  WHERE id = document_id AND version = seen AND NOT EXISTS (SELECT FROM document_jobs WHERE document = document_id AND job = job_id);
  IF FOUND THEN INSERT INTO document_jobs VALUES (document_id, job_id); RETURN true; END IF;
  -- A retry must also write, because only then does its commit wait for a synchronous replica.
  UPDATE document_jobs SET stored = now() WHERE document = document_id AND job = job_id;
  RETURN FOUND;
END $$;
