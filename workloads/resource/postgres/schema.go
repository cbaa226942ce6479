package postgres

import (
	"cmp"
	"fmt"

	"lockchaos/workloads/workload"
)

// schema returns the SQL for the tables, and for the function that executes one operation: it
// checks the operation, executes it, and adds it to the ledger. Attempts run one after the other,
// because each first locks the row of the version.
func schema(s workload.Store, f workload.Form) string {
	allow := cmp.Or(f.Postgres.Allow, "true")
	if f.Relies == workload.Tokens {
		allow = fmt.Sprintf("CASE WHEN %s THEN fence('%s', %t, action, op, owner, token) ELSE false END", allow, f.Fence.Equal, f.Fence.Reads)
	}
	return fmt.Sprintf(source, s.Setup, s.Value, allow, f.Postgres.Write, cmp.Or(f.Postgres.First, "NULL"), cmp.Or(f.Postgres.Repeated, "false"))
}

const source = `
CREATE TABLE fenced AS SELECT 0::bigint AS version, 0::bigint AS top, ''::bytea AS top_owner, 0::bigint AS top_op;
CREATE TABLE ledger (
	number bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
	op bigint NOT NULL, do_what text NOT NULL, host text NOT NULL, grant_op bigint NOT NULL, token bigint NOT NULL,
	passed boolean NOT NULL, before bigint NOT NULL, value bigint NOT NULL
);
%[1]s;
CREATE FUNCTION fence(equal_tokens text, reads boolean, action text, op bigint, owner bytea, token bigint) RETURNS boolean LANGUAGE plpgsql AS $$
BEGIN
	IF action = 'read' AND NOT reads THEN
		RETURN true;
	END IF;
	UPDATE fenced SET top = token, top_owner = owner, top_op = op
	WHERE top < token OR top = token AND token <> 0 AND
		(equal_tokens = 'all' OR equal_tokens = 'own' AND top_owner = owner AND top_op < op);
	RETURN FOUND;
END $$;
CREATE FUNCTION attempt(
	action text, op bigint, host text, grant_op bigint, owner bytea, token bigint, asked bigint, seen bigint, ttl bigint, job bigint,
	OUT status bigint, OUT after bigint, OUT stored bigint
) LANGUAGE plpgsql AS $$
#variable_conflict use_variable
DECLARE
	version bigint;
	before bigint;
	repeated boolean;
	passed boolean;
BEGIN
	SELECT f.version INTO STRICT version FROM fenced f FOR UPDATE;
	%[5]s;
	before := %[2]s;
	repeated := action = 'write' AND %[6]s;
	passed := NOT repeated AND (%[3]s);
	status := CASE WHEN repeated THEN 2 ELSE passed::int END;
	IF passed AND action = 'write' THEN
		%[4]s;
		version := version + 1;
		UPDATE fenced SET version = version;
	END IF;
	after := %[2]s;
	stored := version;
	INSERT INTO ledger (op, do_what, host, grant_op, token, passed, before, value)
	VALUES (op, action, host, grant_op, token, passed, before, after);
END $$;
`
