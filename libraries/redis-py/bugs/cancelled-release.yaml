id: x_lockchaos-redis-py-cancelled-release
modified: 2026-12-29T00:00:00Z
summary: if asyncio cancels a release, the lock stays taken and a second release fails
details: >-
  With asyncio, `release` forgets its token before it sends the command. If its task is cancelled then,
  the key stays and a second `release` fails.
affected:
  - package: {ecosystem: PyPI, name: redis}
    versions: [7.1.0]
    ranges:
      - {type: ECOSYSTEM, events: [{introduced: 4.2.0}, {fixed: 7.2.0}]}
references:
  - {type: FIX, url: "https://github.com/redis/redis-py/commit/334cb3b4"}
database_specific:
  kind: bug
  evidence: program
  shows: [release-leaves-lock]
  passes: [redis-py@7.2.0]
  form: asyncio
