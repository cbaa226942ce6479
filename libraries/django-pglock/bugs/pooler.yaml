id: x_lockchaos-django-pglock-pooler
modified: 2026-12-29T00:00:00Z
summary: a connection pooler gives another client the database session that holds the lock
details: An advisory lock belongs to the server's session, which may take it again.
affected:
  - package: {ecosystem: PyPI, name: django-pglock}
    versions: [1.8.0]
    ranges:
      - {type: ECOSYSTEM, events: [{introduced: "0"}]}
references:
  - {type: WEB, url: "https://www.pgbouncer.org/features.html"}
database_specific:
  kind: limit
  documented: The documentation of PgBouncer says that session-level advisory locks never work with transaction pooling.
  condition: the pooler runs in transaction mode
  evidence: replay
  shows: [lock-trusts-session]
  form: session
  search: true
  finding: double-grant
  workaround: Pass `xact=True`, or connect without the pooler.
  option: kind=transaction
