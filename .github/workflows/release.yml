# This workflow has never run on a forge. Its steps only call our scripts, so that each can be tried on any machine.
name: Release

"on":
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  release:
    runs-on: ubuntu-24.04
    timeout-minutes: 150
    container:
      # The scripts are written for Debian 12, and a C library from a newer system would need a newer glibc.
      image: buildpack-deps:bookworm
      # The tests create network namespaces, and debootstrap mounts /proc.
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
      - uses: azure/setup-helm@v4
      - run: packaging/release/install-tools.sh
      - run: packaging/release.sh .build/release --tag "$GITHUB_REF_NAME" --repository "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY"
      - run: .ci/run
      - run: ./test.sh --release
      - uses: actions/upload-artifact@v5
        with:
          name: checkpoint-${{ github.ref_name }}
          path: .build/release
          include-hidden-files: true
          if-no-files-found: error
