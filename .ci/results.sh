# shellcheck shell=bash
# Runs checks, counts their results, and prints the summary.

scratch=$(mktemp -d)
trap 'wait; rm -rf "$scratch"' EXIT
passed=0
failed=0

# Runs a step that all later ones need, and exits if it fails.
prepare() {
  heading "$*"
  "$@" </dev/null && return
  fail "$*, so nothing could be checked"
  print_result
  exit 1
}

# Runs a command that passes or fails as one.
check() {
  heading "$*"
  if "$@" </dev/null; then passed=$((passed + 1)); else fail "$*"; fi
}

# Runs Vitest and counts each test. A run that breaks without a failed test counts as one failure.
# The heading has only the start of the command, which may name a hundred files.
tests() {
  local command=${*:1:8} report="$scratch/report" status=0 failures
  heading "$command"
  : >"$report"
  ADRIFT_GATE_REPORT=$report "$@" --reporter=default --reporter="$PWD/scripts/gate/reporter.ts" </dev/null |
    tee "$scratch/output" || status=$?
  grep --text '^REPEATED: ' "$scratch/output" >>"$scratch/summary"
  grep --text '^FAILED: ' "$report" >>"$scratch/summary"
  grep --text '^TIME: ' "$report" >>"$scratch/times"
  failures=$(grep --text --count '^FAILED: ' "$report")
  passed=$((passed + $(grep --text --count '^PASSED$' "$report")))
  failed=$((failed + failures))
  if ((status != 0 && failures == 0)); then fail "$command"; fi
}

fail() {
  failed=$((failed + 1))
  note "FAILED: $1"
}

# Prints a line now, and again in the summary.
note() {
  echo "$1" | tee -a "$scratch/summary"
}

# Prints the ten slowest files, and then the times of the parts, repeats, failures and both sums.
# Fails if a check has failed.
print_result() {
  if [ -s "$scratch/times" ]; then
    heading "the slowest files"
    sort -k 2,2nr "$scratch/times" | sed -n 1,10p | while read -r _ seconds file; do echo "$(clock "$seconds") $file"; done
  fi
  heading summary
  cat "$scratch/summary"
  echo "$passed passed, $failed failed"
  ((failed == 0))
}

heading() {
  printf '\n== %s %s\n' "$(clock "$SECONDS")" "$1"
}

# Formats seconds as minutes and seconds.
clock() {
  printf '%d:%02d' $(($1 / 60)) $(($1 % 60))
}
