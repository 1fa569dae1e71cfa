# shellcheck shell=bash
# The parts of `.ci/run` and `.ci/full`. They never overlap: on a small machine, they would make each other miss deadlines.
source .ci/results.sh
source .ci/install.sh
export CI=true

# A name that `run_part` does not list is a group of system tests in test/groups.ts.
gate=(static quick slow demo gate-simulating gate-virtual-time gate-computing gate-waiting gate-alone)
rest=(alone clusters slow-boards guests waiting computing thorough plain-node campaign mutants tester services)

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
  if ! node scripts/gate/since.ts "$commit" >"$scratch/selected"; then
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
  local files
  read -ra files <<<"${selected[$1]:-}"
  case $1 in
    static)
      check npm run schema:check
      check npm run bundle:board
      check npm run lint
      check npm run types
      ;;
    quick) tests npm test -- ;;
    slow) tests npm run test:slow -- "${files[@]}" ;;
    demo)
      check npx --no-install adrift --help
      check npm start
      ;;
    gate-*) tests npm run test:system -- --project "$1" "${files[@]}" ;;
    plain-node) tests env ADRIFT_PROGRAMS=all npm run test:system -- plain-node virtual-time tester/world ;;
    campaign) check npx --no-install adrift fuzz --seeds 1000 --from "$ADRIFT_TEST_SEED" --no-strength ;;
    mutants) check npm run fuzz:seeds ;;
    tester) check npm run servers:measure ;;
    services) check npm run services:measure ;;
    clusters) tests env ADRIFT_HANDS=all ADRIFT_RACK=all npm run test:system -- --project clusters ;;
    # In a container, /tmp is on an overlay, which the first boot refuses as a root file system.
    guests) tests env TMPDIR=/var/tmp npm run test:system -- --project guests ;;
    *) tests npm run test:system -- --project "$1" ;;
  esac
}
