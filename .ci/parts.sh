# shellcheck shell=bash
# The parts of `.ci/run` and `.ci/full`. They never overlap: on a small machine, they would make each other miss deadlines.
source .ci/results.sh
source .ci/install.sh
export CI=true

# A name that `run_part` does not list is a group of system tests in test/groups.ts.
gate=(static quick slow demo gate-computing gate-waiting gate-alone)
rest=(alone clusters slow-boards guests windows waiting computing thorough recommended-node newest-node newest-preload campaign tester)

# Tests whose result can depend on the version of Node: those of modules that use its processes, sockets and files, and the test
# that each version runs a seed in the same way. Campaigns and labs run on the newest Node in the part `thorough`.
node_dependent=(
  device/{board,broker,mqtt} test/ sim/determinism
  controller/{base/{child,ports},bench/,benchmark,check/own-model/clock,cli,course/grader,runs,tester,page/live,page/server}
)

run_parts() {
  local part started
  install_all
  note "$(clock "$SECONDS") installation"
  for part in "$@"; do
    started=$SECONDS
    run_part "$part"
    note "$(clock $((SECONDS - started))) $part"
  done
  print_result
}

run_part() {
  case $1 in
    static)
      check npm run schema:check
      check npm run bundle:board
      check npm run lint
      check npm run types
      ;;
    quick) tests with_node "$oldest_node" npm test -- ;;
    slow) tests with_node "$oldest_node" npm run test:slow -- ;;
    demo)
      check npx adrift --help
      check npm start
      ;;
    recommended-node) tests with_node "$recommended_node" npm run test:system -- --project gate-alone ;;
    newest-node) tests with_node "$newest_node" npx vitest run "${node_dependent[@]}" ;;
    newest-preload) tests with_node "$newest_node" npm run test:system -- virtual-time ;;
    # Simulations give the same results on every version of Node, and the newest one is the fastest.
    thorough) tests with_node "$newest_node" npm run test:system -- --project thorough ;;
    campaign) check with_node "$newest_node" npx adrift fuzz --seeds 1000 --from "$ADRIFT_TEST_SEED" --no-strength ;;
    tester) check npm run servers:measure ;;
    clusters) tests env ADRIFT_HANDS=all ADRIFT_RACK=all npm run test:system -- --project clusters ;;
    guests)
      check install_packages "${guest_packages[@]}"
      # In a container, /tmp is on an overlay, which the first boot refuses as a root file system.
      tests env TMPDIR=/var/tmp npm run test:system -- --project guests
      ;;
    windows)
      check install_packages "${windows_packages[@]}"
      check install_windows_node
      tests npm run test:system -- --project windows
      ;;
    waiting)
      check install_redis
      tests npm run test:system -- --project waiting
      ;;
    *) tests npm run test:system -- --project "$1" ;;
  esac
}
