# A GitHub Actions workflow for nightly.yaml of docs/guides/history.md.
# ci/install.sh stands for your script that installs benchctl and both builds.
name: nightly
on:
  schedule: [{cron: "0 2 * * *"}]
  workflow_dispatch:
    inputs:
      accept: {description: "Reason to accept the current regressions"}
concurrency: nightly # two jobs would each save an archive without the other's runs
jobs:
  measure:
    runs-on: ubuntu-latest
    env: {BENCHCTL_ARCHIVE: nightly.db, REASON: "${{ inputs.accept }}"}
    steps:
      - uses: actions/checkout@v4
      - run: ci/install.sh
      - uses: actions/cache/restore@v4
        with: {path: nightly.db, key: "nightly-${{ github.run_id }}-${{ github.run_attempt }}", restore-keys: nightly-}
      - if: env.REASON == ''
        run: benchctl run nightly.yaml --label build="$GITHUB_SHA"
      - if: env.REASON != ''
        run: benchctl history accept --fail-on 'p99>+20%' --fail-on 'throughput<-10%' --reason "$REASON"
      - id: check
        if: ${{ !cancelled() }}
        run: benchctl archive prune --older-than 7d && benchctl archive verify
      - if: ${{ !cancelled() && steps.check.outcome == 'success' }}
        uses: actions/cache/save@v4
        with: {path: nightly.db, key: "nightly-${{ github.run_id }}-${{ github.run_attempt }}"}
      - if: ${{ !cancelled() && steps.check.outcome == 'success' }}
        uses: actions/upload-artifact@v4 # a cache can be evicted
        with: {name: nightly-archive, path: nightly.db, overwrite: true}
      - if: ${{ !cancelled() }}
        run: benchctl history --fail-on 'p99>+20%' --fail-on 'throughput<-10%' --format markdown >> "$GITHUB_STEP_SUMMARY"
