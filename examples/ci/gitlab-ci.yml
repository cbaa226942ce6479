# Tests your locks in each scheduled pipeline, and fails if something got worse. For a merge request,
# it fails if a lock is broken that was not broken last night.
.locks:
  image: node:22-bookworm # it has Node, Python and curl; or the image in which your lock runs
  variables:
    XDG_CACHE_HOME: $CI_PROJECT_DIR/.cache
  before_script:
    - . locks/setup.sh
  artifacts:
    when: always
    paths: [results, comment.md]

locks-nightly:
  extends: .locks
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule" && $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH
    # To accept a result as the new baseline, run a pipeline by hand with the variable LOCKS_ACCEPT=true.
    - if: $CI_PIPELINE_SOURCE == "web" && $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH && $LOCKS_ACCEPT == "true"
  resource_group: locks-nightly # each night needs the baseline of the one before
  cache:
    - &libraries {key: lock-libraries, paths: [.cache/lockchaos/libraries], when: always}
    # Only protected branches can write this cache. Merge requests read the artifacts of this job.
    - {key: lock-results, paths: [results/runs, results/baseline], when: always}
  artifacts:
    reports: {junit: junit.xml}
  script:
    # The id of the pipeline is a new seed each night.
    - python3 locks/night.py chaos run locks/suite.yaml --seed "$CI_PIPELINE_ID" --format junit >junit.xml

locks-merge-request:
  extends: .locks
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
  cache:
    - *libraries
  artifacts:
    reports: {junit: results/new/*/report.junit.xml}
  script:
    # LOCKS_TOKEN is a project access token with the scope api.
    - python3 locks/last_night.py
    - |
      run=0 new=0
      chaos run locks/suite.yaml --results results/new --format comment >comment.md || run=$?
      echo >>comment.md
      chaos compare results/runs/latest results/new/latest --fail-on new --save results/failures --format markdown >>comment.md || new=$?
      case "run $run, compare $new" in
        *"compare 1") exit 1 ;; # a new failure
        "run 0, "* | "run 1, compare 0") ;; # no failure, or only those of last night
        *) exit 1 ;; # an error, or missing evidence
      esac
  after_script:
    - '[ -z "$LOCKS_TOKEN" ] || python3 locks/comment.py comment.md'
