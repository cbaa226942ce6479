suite: simulated
about: scenarios, a search, a comparison and random faults, spread over pods
scenarios: ["single/*", "redlock/*"]
searches:
  - {lock: single, depth: 2}
comparisons:
  - {locks: [single, sentinel, redlock]}
hammers:
  - {faults: [random], guard: [none]}
