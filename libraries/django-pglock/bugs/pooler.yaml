id: x_lockchaos-django-pglock-pooler
modified: 2026-12-29T00:00:00Z
summary: a pooler gives the lock of a session to another client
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
  documented: PgBouncer says that such locks never work with transaction pooling.
  condition: a pooler works by transactions
  evidence: replay
  shows: [lock-trusts-session]
  form: session
  search: true
  finding: double-grant
  workaround: Pass `xact=True`, or connect without the pooler.
  option: kind=transaction
