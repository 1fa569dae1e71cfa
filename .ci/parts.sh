# shellcheck shell=bash
# The parts of `.ci/run` and `.ci/full`. They never overlap: on a small machine, they would make each other miss deadlines.
source .ci/results.sh
source .ci/install.sh
export CI=true

# A name that `run_part` does not list is a group of system tests in test/groups.ts.
gate=(static quick slow demo gate-simulating gate-virtual-time gate-computing gate-waiting gate-alone)
rest=(
  alone clusters slow-boards guests windows waiting computing thorough recommended-node newest-node plain-node campaign mutants
  tester services
)

# Tests whose result can depend on the version of Node: those of modules that use its processes, sockets and files, and the test
# that each version runs a seed in the same way. All others only simulate or compute, and are faster on a newer Node.
node_dependent=(
  device/{board,broker,mqtt} test/ sim/determinism
  controller/{base/{child,ports},bench/,benchmark,check/own-model/clock,cli,course/grader,runs,tester,page/live,page/server}
)

# The test files to which a part is limited, separated by spaces. A part without an entry runs whole.
declare -A selected=()

run_parts() {
  local part started
  install_dependencies
  # A build that is left from an earlier run may have files whose sources were deleted.
  rm -rf node_modules/.cache/adrift
  start_installing_packages "$@"
  for part in "$@"; do
    install_for "$part"
    started=$SECONDS
    run_part "$part"
    note "$(clock $((SECONDS - started))) $part"
  done
  print_result
}

# Runs the parts and files of the gate that the changes since the commit $1 can affect.
run_since() {
  local commit part file parts=()
  if ! commit=$(git rev-parse --quiet --verify --end-of-options "$1^{commit}"); then
    echo "\"$1\" is not a commit. Try .ci/run --since HEAD, or --since origin/main." >&2
    exit 64
  fi
  install_dependencies
  if ! npx tsx scripts/gate/since.ts "$commit" >"$scratch/selected"; then
    note "The whole gate runs."
    run_parts "${gate[@]}"
    return
  fi
  while read -r part file; do selected[$part]+=" $file"; done <"$scratch/selected"
  for part in "${gate[@]}"; do
    if [[ $part =~ ^(static|quick|demo)$ || -n ${selected[$part]:-} ]]; then parts+=("$part"); fi
  done
  note "Since $1, only $(wc -l <"$scratch/selected") files of the slow and system tests are affected."
  run_parts "${parts[@]}"
}

run_part() {
  local files version
  read -ra files <<<"${selected[$1]:-}"
  case $1 in
    static)
      check npm run schema:check
      check npm run bundle:board
      check npm run lint
      check npm run types
      ;;
    quick) tests with_node "$oldest_node" npm test -- ;;
    slow) run_slow_tests "${files[@]}" ;;
    demo)
      check with_node "$oldest_node" npx adrift --help
      check with_node "$oldest_node" npm start
      ;;
    gate-simulating)
      check compare_fingerprints
      tests with_node "$recommended_node" npm run test:system -- --project "$1" "${files[@]}"
      ;;
    gate-virtual-time)
      for version in "$oldest_node" "$recommended_node"; do
        tests with_node "$version" npm run test:system -- --project "$1" "${files[@]}"
      done
      ;;
    gate-*) tests with_node "$oldest_node" npm run test:system -- --project "$1" "${files[@]}" ;;
    recommended-node) tests with_node "$recommended_node" npm run test:system -- --project gate-alone ;;
    newest-node) tests with_node "$newest_node" npx vitest run "${node_dependent[@]}" ;;
    plain-node)
      for version in "${tested_nodes[@]}"; do
        tests with_node "$version" env ADRIFT_PROGRAMS=all npm run test:system -- plain-node virtual-time tester/world
      done
      tests with_node "$untested_node" npm run test:system -- plain-node/untested-node
      ;;
    # Simulations give the same results on every version of Node, and the newest one is the fastest.
    thorough) tests with_node "$newest_node" npm run test:system -- --project thorough ;;
    campaign) check with_node "$newest_node" npx adrift fuzz --seeds 1000 --from "$ADRIFT_TEST_SEED" --no-strength ;;
    mutants) check with_node "$newest_node" npm run fuzz:seeds ;;
    tester) check npm run servers:measure ;;
    services) check with_node "$recommended_node" npm run services:measure ;;
    clusters) tests env ADRIFT_HANDS=all ADRIFT_RACK=all npm run test:system -- --project clusters ;;
    # In a container, /tmp is on an overlay, which the first boot refuses as a root file system.
    guests) tests env TMPDIR=/var/tmp npm run test:system -- --project guests ;;
    *) tests npm run test:system -- --project "$1" ;;
  esac
}

# Runs the given slow tests, or all: on the oldest Node if they depend on its version, and otherwise on the recommended one.
run_slow_tests() {
  local file files=("$@") dependent=() independent=()
  (($# > 0)) || mapfile -t files < <(find device hardware sim controller test -name '*.slow.test.ts' -not -path '*/node_modules/*')
  for file in "${files[@]}"; do
    if is_node_dependent "$file"; then dependent+=("$file"); else independent+=("$file"); fi
  done
  ((${#dependent[@]} == 0)) || tests with_node "$oldest_node" npm run test:slow -- "${dependent[@]}"
  ((${#independent[@]} == 0)) || tests with_node "$recommended_node" npm run test:slow -- "${independent[@]}"
}

is_node_dependent() {
  local start
  for start in "${node_dependent[@]}"; do [[ $1 != "$start"* ]] || return 0; done
  return 1
}

# Simulations on the recommended Node stand for the oldest one only if both run a seed in the same way. Eight seeds include push
# and pull, each on a bench and under the hostile scheduler.
compare_fingerprints() {
  local version fingerprint fingerprints=()
  for version in "$oldest_node" "$recommended_node"; do
    fingerprint=$(with_node "$version" npx adrift fuzz --seeds 8 --json | grep '^  "fingerprint"') || return
    echo "Node $version:$fingerprint"
    fingerprints+=("$fingerprint")
  done
  [ "${fingerprints[0]}" = "${fingerprints[1]}" ]
}
