# "make release" builds everything below in dist/. Nothing is published: release and push are off
# until there is an address.
version: 2
project_name: lockchaos

builds:
  - main: ./cmd/chaos
    binary: chaos
    env: [CGO_ENABLED=0]
    goos: [linux, darwin]
    goarch: [amd64, arm64]
    flags: [-trimpath]
    ldflags: -s -w -X lockchaos/internal/cli.release={{ .Version }} -X lockchaos/internal/engine/results.Commit={{ .ShortCommit }}
    mod_timestamp: "{{ .CommitTimestamp }}"

snapshot: {version_template: 0.13.0} # as in internal/cli/main.go

archives:
  - wrap_in_directory: true
    files: [README.md, LICENSE, CHANGELOG.md, "docs/*.*", docs/internals/*, examples/ci/*, "examples/hosts/*.[cjpy]*", internal/client/locks/redlock/redlock.go]

checksum: {name_template: checksums.txt}

sboms:
  - artifacts: binary
    cmd: cyclonedx-gomod
    args: [bin, -json, -output, $document, $artifact]

nfpms:
  - formats: [deb, rpm]
    maintainer: The lockchaos authors
    description: |-
      chaos tester for distributed locks
      It puts a lock in front of data that must stay right, breaks hosts, servers and links in a
      repeatable way, and says with evidence whether the lock kept its promise.
    license: MIT
    section: devel
    contents:
      - {src: LICENSE, dst: /usr/share/doc/lockchaos/copyright}
      - {src: README.md, dst: /usr/share/doc/lockchaos/README.md}
      - {src: docs, dst: /usr/share/doc/lockchaos/docs}
      - {src: examples/ci, dst: /usr/share/doc/lockchaos/examples/ci}
      - {src: "examples/hosts/*.[cjpy]*", dst: /usr/share/doc/lockchaos/examples/hosts}
      # docs/clients.md tells users to copy the redsync wrapper.
      - {src: internal/client/locks/redlock/redlock.go, dst: /usr/share/doc/lockchaos/internal/client/locks/redlock/redlock.go}
    overrides:
      deb:
        dependencies: [redis-server, libfaketime]
        # They are only recommended, because Debian starts a database after its installation.
        recommends: [postgresql, python3]
        suggests: [etcd-server, nats-server, libzookeeper-java, default-jre-headless]
      rpm:
        dependencies: [redis]
        recommends: [libfaketime, postgresql-server, python3] # Red Hat has libfaketime only in EPEL

dockers:
  - dockerfile: compose/Dockerfile
    image_templates: ["lockchaos:{{ .Version }}"]
    extra_files: [go.mod, go.sum, scripts/deps.sh, scripts/apt-install.sh]
    # A variable without a value comes from the environment, or else from the Dockerfile.
    build_flag_templates:
      - --build-arg=PROGRAM=chaos
      - --build-arg=COMMIT={{ .FullCommit }}
      - --build-arg=BASE_IMAGE
      - --build-arg=GO_IMAGE
    skip_push: true

release: {disable: true}
changelog: {disable: true}
