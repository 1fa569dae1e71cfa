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
tests() {
  heading "$*"
  local report="$scratch/report.json" status=0 failures
  echo '{ "testResults": [], "numPassedTests": 0, "numFailedTests": 0 }' >"$report"
  "$@" --reporter=default --reporter=json --outputFile.json="$report" </dev/null | tee "$scratch/output" || status=$?
  grep --text '^REPEATED: ' "$scratch/output" >>"$scratch/summary"
  jq -r '.testResults[] | .name as $file | .assertionResults[] | select(.status == "failed") |
    "FAILED: \($file) > \(.fullName): \((.failureMessages[0] // "")[:300])"' "$report" >>"$scratch/summary"
  failures=$(jq .numFailedTests "$report")
  passed=$((passed + $(jq .numPassedTests "$report")))
  failed=$((failed + failures))
  if ((status != 0 && failures == 0)); then fail "$*"; fi
}

fail() {
  failed=$((failed + 1))
  note "FAILED: $1"
}

# Prints a line now, and again in the summary.
note() {
  echo "$1" | tee -a "$scratch/summary"
}

# Prints the times, repeats, failures and both sums. Fails if a check has failed.
print_result() {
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
