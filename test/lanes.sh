#!/usr/bin/env bash
# Usage: lanes.sh 'FOREGROUND STEPS' 'BACKGROUND STEPS'
#
# Runs two lists of make targets at once, and prints the time that each took. Tests that wait for timers and processes
# leave the processors idle for much of the time. The background steps only compute, so they run in those gaps. A step
# that fails does not stop the others, so one run shows every failure.
set -u

run_steps() { # PREFIX STEPS
  local failed=0
  for step in $2; do
    TIMEFORMAT="$step: %0R s, with %0U s of user and %0S s of system CPU time"
    # shellcheck disable=SC2086 # a list of words
    time $1 $MAKE --no-print-directory "$step" || { echo "FAILED: $step"; failed=1; }
  done
  return $failed
}

when_idle="nice -n 19"
if chrt --idle 0 true 2>/dev/null; then
  when_idle="chrt --idle 0"
fi

mkdir -p bin
run_steps "$when_idle" "$2" >bin/background.log 2>&1 &
background=$!
status=0
(run_steps "" "$1") || status=1 # in a subshell, so that its times exclude the background
wait $background || status=1
cat bin/background.log
rm bin/background.log
exit $status
