# This workflow has never run on a forge. It only calls .ci/run, so that the same checks can run on any machine.
name: CI

"on":
  push:
    branches: ["**"]
  pull_request:

permissions:
  contents: read

# A newer commit of a branch makes the run of an older one needless.
concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: ${{ github.ref != 'refs/heads/main' }}

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 95
    container:
      # The scripts are written for Debian 12.
      image: buildpack-deps:bookworm
      # The tests create network namespaces.
      options: --privileged --init
    env:
      DOTNET_SYSTEM_GLOBALIZATION_INVARIANT: "1"
      # The checkout belongs to the runner's user, and the container runs as root.
      GIT_CONFIG_COUNT: "1"
      GIT_CONFIG_KEY_0: safe.directory
      GIT_CONFIG_VALUE_0: "*"
    steps:
      - uses: actions/checkout@v5
        with:
          # Earlier releases are built from the history.
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-dotnet@v5
        with:
          global-json-file: global.json
      - uses: actions/setup-node@v5
        with:
          node-version-file: .node-version
      # A branch is compared with main, and main with its state before the push.
      - run: .ci/run "${{ github.ref == 'refs/heads/main' && github.event.before || 'origin/main' }}"
      - uses: actions/upload-artifact@v5
        if: failure()
        with:
          name: test-results
          path: TestResults
