# A GitHub Actions workflow that compares a pull request for etcd with its base, and posts the report.
# It expects benchctl on the runner's PATH.
on: pull_request
permissions: {contents: read, pull-requests: write}
jobs:
  performance:
    runs-on: self-hosted
    steps:
      - uses: actions/checkout@v4
        with: {ref: "${{ github.base_ref }}", path: old}
      - uses: actions/checkout@v4
        with: {path: new}
      - run: make -C old build && make -C new build && rm -f comment.md
      - run: benchctl suite run etcd-release old/bin/etcd new/bin/etcd --report comment.md
      - if: "!cancelled() && hashFiles('comment.md') != ''"
        run: gh pr comment ${{ github.event.number }} --repo ${{ github.repository }} --body-file comment.md
        env: {GH_TOKEN: "${{ github.token }}"}
