-- document.sql, for PostgreSQL
CREATE TABLE documents (id bigint PRIMARY KEY, body text NOT NULL DEFAULT '', version bigint NOT NULL DEFAULT 0);
-- Create each document once, and never reuse the id of a deleted one: INSERT INTO documents (id) VALUES (1);
-- Read: SELECT body, version FROM documents WHERE id = 1;  Then write with that version: SELECT save_document(1, 0, 'new');
-- false means that another client has changed or deleted the document since your read. Read again.
CREATE FUNCTION save_document(doc bigint, seen bigint, new_body text) RETURNS bool LANGUAGE plpgsql AS $$ BEGIN
  UPDATE documents SET body = new_body, version = version + 1 WHERE id = doc AND version = seen;
  RETURN FOUND;
END $$;
