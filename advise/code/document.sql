-- document.sql, for PostgreSQL
CREATE TABLE documents (
  id bigint PRIMARY KEY, body text NOT NULL, top bigint NOT NULL, top_owner text NOT NULL, top_op bigint NOT NULL
);
-- owner is random for each grant of the lock, and op counts the calls of this owner.
-- Read: SELECT use_document(1, 34, 'f3a9', 1);  Then write: SELECT use_document(1, 34, 'f3a9', 2, 'new');
-- Returns the body. NULL means that the call was refused: take the lock again, and start with the read.
CREATE FUNCTION use_document(doc bigint, token bigint, owner text, op bigint, new_body text DEFAULT NULL)
RETURNS text LANGUAGE sql AS $$
  INSERT INTO documents AS d SELECT doc, coalesce(new_body, ''), token, owner, op WHERE token > 0
  ON CONFLICT (id) DO UPDATE SET body = coalesce(new_body, d.body), top = token, top_owner = owner, top_op = op
  WHERE d.top < token OR d.top = token AND d.top_owner = owner AND d.top_op < op
  RETURNING body
$$;
