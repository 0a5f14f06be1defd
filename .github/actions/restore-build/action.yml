name: Restore the build
description: >
  Restores SwiftPM's build directory. The same commit finds everything compiled. Another commit finds the dependencies,
  and compiles all of Gala's own targets.

outputs:
  hit:
    description: "true if the cache was made from this commit"
    value: ${{ steps.cache.outputs.cache-hit }}
  cold:
    description: "true if there was no cache"
    value: ${{ steps.cache.outputs.cache-matched-key == '' }}
  key:
    description: The key for actions/cache/save
    value: ${{ steps.cache.outputs.cache-primary-key }}
  paths:
    description: The paths for actions/cache/save
    value: ${{ steps.describe.outputs.paths }}

runs:
  using: composite
  steps:
    # SwiftPM recompiles if the size or the modification time of a file differs from that in build.db. The cache keeps
    # the times of its own files, but a checkout gives new ones to the sources.
    - name: Date the sources by their commit
      shell: bash
      run: |
        # Several commits can have the same second, so the hash gives the fraction.
        time=$(printf '@%s.%09d' "$(git log -1 --format=%ct)" "0x$(git rev-parse HEAD | cut -c1-7)")
        git ls-files -z | xargs -0 touch --no-create --date="$time" .git/logs/HEAD

    - name: Describe the cache
      id: describe
      shell: bash
      run: |
        # The system's headers are inputs too, and the number of cores is part of each compiler command.
        make packages
        digest=$({
          swift --version 2>&1
          dpkg-query --show libc6-dev linux-libc-dev 'libstdc++-*-dev' zlib1g-dev
          nproc
          cat Package.swift Toolchain/*
        } | sha256sum | cut -c1-16)
        cat >>"$GITHUB_OUTPUT" <<END
        prefix=build-$digest-
        paths<<PATHS
        Package.resolved
        .build/*-linux-gnu
        .build/*.yaml
        .build/build.db
        .build/checkouts
        .build/plugins
        .build/repositories
        .build/workspace-state.json
        PATHS
        END

    - uses: actions/cache/restore@v4
      id: cache
      with:
        path: ${{ steps.describe.outputs.paths }}
        key: ${{ steps.describe.outputs.prefix }}${{ github.sha }}
        restore-keys: ${{ steps.describe.outputs.prefix }}
