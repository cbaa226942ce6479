-- streams.sql, for PostgreSQL
CREATE TABLE viewers (user_id bigint PRIMARY KEY);
CREATE TABLE streams (user_id bigint, device text, ends timestamptz NOT NULL, PRIMARY KEY (user_id, device));
-- Call this every 20 s, and play only while it returns true: SELECT play_stream(5, 'tv', 2, '1 min');
CREATE FUNCTION play_stream(id bigint, player text, allowed int, ttl interval) RETURNS bool
LANGUAGE plpgsql AS $$ BEGIN
  -- Other devices of the user wait here, even if the user had no row.
  INSERT INTO viewers VALUES (id) ON CONFLICT (user_id) DO UPDATE SET user_id = id;
  DELETE FROM streams WHERE user_id = id AND (device = player OR ends <= clock_timestamp());
  INSERT INTO streams SELECT id, player, clock_timestamp() + ttl
  WHERE (SELECT count(*) FROM streams WHERE user_id = id) < allowed;
  RETURN FOUND;
END $$;
-- To stop a stream, give it no more time: SELECT play_stream(5, 'tv', 2, '0');
