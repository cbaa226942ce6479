version: 2
updates:
  - package-ecosystem: gomod
    directories: [/, /examples/kubernetes, /examples/hosts/go]
    schedule: {interval: weekly}
    cooldown: {default-days: 7}
    commit-message: {prefix: deps}
    groups:
      modules:
        patterns: ["*"]
        # Each of these gets its own pull request, because a new version can change the verdicts.
        exclude-patterns: ["*redsync*", "*redislock*", "*go-redis*", "*rueidis*", "*go-zero*", "*toxiproxy*"]
  - package-ecosystem: github-actions
    directory: /
    schedule: {interval: weekly}
    cooldown: {default-days: 7}
    commit-message: {prefix: ci}
    groups:
      actions: {patterns: ["*"]}
