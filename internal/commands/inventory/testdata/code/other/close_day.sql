-- SELECT pg_advisory_lock(1);
BEGIN;
SELECT pg_advisory_xact_lock(42);
UPDATE days SET closed = true;
COMMIT;
