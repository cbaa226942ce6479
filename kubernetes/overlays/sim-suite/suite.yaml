suite: simulated
about: scenarios, a search and a comparison, spread over pods
scenarios: ["single/*", "redlock/*"]
searches:
  - {lock: single, depth: 2}
comparisons:
  - {locks: [single, sentinel, redlock]}
