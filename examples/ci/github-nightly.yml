# Tests your locks each night, and keeps the results of 30 nights. See README.md.
name: locks, nightly
on:
  schedule: [{cron: "17 3 * * *"}]
  workflow_dispatch:
permissions: {contents: read}
jobs:
  locks:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v6
        # A private copy of lockchaos needs the secret LOCKCHAOS_READ_TOKEN.
        with: {submodules: true, token: "${{ secrets.LOCKCHAOS_READ_TOKEN || github.token }}", persist-credentials: false}
      - uses: actions/setup-go@v6
        with: {go-version-file: lockchaos/go.mod, cache-dependency-path: lockchaos/go.sum}
      - uses: actions/cache/restore@v5
        with: {path: results/runs, key: "lock-results-${{ github.run_id }}-${{ github.run_attempt }}", restore-keys: lock-results-}
      - uses: actions/cache/restore@v5
        id: libraries
        with:
          path: ~/.cache/lockchaos/libraries
          key: lock-libraries-${{ hashFiles('locks/**', 'lockchaos/libraries/**', 'lockchaos/examples/hosts/**') }}
          restore-keys: lock-libraries-
      - run: make -C lockchaos deps build
      # With exec, chaos gets the signal that cancels the job, and saves the night as incomplete.
      - run: exec lockchaos/chaos run locks/suite.yaml --format comment >>"$GITHUB_STEP_SUMMARY"
      - if: always()
        run: |
          lockchaos/chaos compare latest latest --save results/failures || true # the first night has nothing to compare with
          lockchaos/chaos clean --keep 30
          lockchaos/chaos report results/runs --trend -o results/runs/trend.html
      - if: always()
        uses: actions/cache/save@v5
        with: {path: results/runs, key: "lock-results-${{ github.run_id }}-${{ github.run_attempt }}"}
      - if: always() && steps.libraries.outputs.cache-hit != 'true'
        uses: actions/cache/save@v5
        with: {path: ~/.cache/lockchaos/libraries, key: "${{ steps.libraries.outputs.cache-primary-key }}"}
      - if: always()
        uses: actions/upload-artifact@v6
        with: {name: results, path: results/runs}
      - if: always()
        uses: actions/upload-artifact@v6
        with: {name: new-failures, path: results/failures, if-no-files-found: ignore}
