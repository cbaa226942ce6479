-- nightly.sql, for PostgreSQL
CREATE TABLE runs (
  job text, night date, attempt int NOT NULL DEFAULT 1, started timestamptz NOT NULL DEFAULT clock_timestamp(),
  done bool NOT NULL DEFAULT false, PRIMARY KEY (job, night)
);
-- Commit, then run the job only if this returned an attempt: SELECT start_run('invoices', '2026-12-19');
CREATE FUNCTION start_run(task text, planned date) RETURNS int LANGUAGE sql AS $$
  INSERT INTO runs VALUES (task, planned) ON CONFLICT DO NOTHING RETURNING attempt
$$;
-- The same after a crash. Call it every few minutes: SELECT take_over_run('invoices', '2026-12-19', '2 hours');
CREATE FUNCTION take_over_run(task text, planned date, timeout interval) RETURNS int LANGUAGE sql AS $$
  UPDATE runs SET attempt = attempt + 1, started = clock_timestamp()
  WHERE job = task AND night = planned AND NOT done AND started + timeout <= clock_timestamp() RETURNING attempt
$$;
-- Call this last in the transaction that stores the results: SELECT finish_run('invoices', '2026-12-19', 1);
CREATE FUNCTION finish_run(task text, planned date, mine int) RETURNS void LANGUAGE plpgsql AS $$ BEGIN
  UPDATE runs SET done = true WHERE job = task AND night = planned AND attempt = mine AND NOT done;
  IF NOT FOUND THEN RAISE 'attempt % of % is not the running attempt', mine, task; END IF;
END $$;
