# shellcheck shell=bash
# How scripts/test runs its stages, times them and counts their tests. Sourced after lib.sh.
# shellcheck disable=SC2034  # lib.sh reads job and jobs_beside

# What two cores may need from empty caches: for the quick parts together, and for any one stage.
readonly QUICK_MINUTES_MAX=40 STAGE_MINUTES_MAX=45

# --- Counting -------------------------------------------------------------------------------------

passed=0
failed=0
skipped=0

# add_up SUITE STATUS PASSED FAILED SKIPPED: a suite that ended badly, or ran nothing, is a failure
# even if no test of it says so.
add_up() {
  local suite=$1 status=$2 more_failed=$4
  if (($3 + $4 + $5 == 0)); then
    say "FAILED: $suite ran no test"
    more_failed=1
  elif ((status && !more_failed)); then
    say "FAILED: $suite ended with status $status"
    more_failed=1
  fi
  passed=$((passed + $3))
  failed=$((failed + more_failed))
  skipped=$((skipped + $5))
}

count() { grep -cE "$1" "$2" 2>/dev/null || true; } # count PATTERN FILE; 0 where there is no file

add_up_unittest() {  # add_up_unittest SUITE STATUS LOG_OF_PYTHONS_UNITTEST
  add_up "$1" "$2" "$(count ' \.\.\. ok$' "$3")" "$(count ' \.\.\. (FAIL|ERROR)$' "$3")" \
    "$(count ' \.\.\. skipped' "$3")"
}

# GoogleTest's own skipped cases, which CTest does not know: a line with the reason of each.
skip_reasons() {
  { grep -A1 -E '\.cc:[0-9]+: Skipped$' "$1" 2>/dev/null || true; } | sed -E '/: Skipped$|^--$/d'
}

# A test counts as skipped only if it asked for that: "not run" for want of a program is a failure.
add_up_ctest() {  # add_up_ctest SUITE STATUS JUNIT_FILE
  local total run skip cases
  total=$(count '^\s*<testcase ' "$3")
  run=$(count '^\s*<testcase .*status="run"' "$3")
  skip=$(count '^\s*(<testcase .*status="disabled"|<skipped message="SKIP_)' "$3")
  cases=$(skip_reasons "$3" | wc -l)
  skip_reasons "$3" | sort | uniq -c | while read -r times reason; do
    say "skipped $times: $reason"
  done
  add_up "$1" "$2" "${run:-0}" $((${total:-0} - ${run:-0} - ${skip:-0})) $((${skip:-0} + cases))
}

# The log ends with "N passed, N failed", and perhaps ", N skipped".
add_up_total() {  # add_up_total SUITE STATUS LOG
  local total='^([0-9]+) passed, ([0-9]+) failed(, ([0-9]+) skipped)?$'
  [[ $(tail -n 1 "$3") =~ $total ]] || BASH_REMATCH=()
  add_up "$1" "$2" "${BASH_REMATCH[1]:-0}" "${BASH_REMATCH[2]:-0}" "${BASH_REMATCH[4]:-0}"
}

print_total() {
  local total="$passed passed, $failed failed"
  if ((skipped)); then total+=", $skipped skipped"; fi
  printf '\n%s\n' "$total"
}

# --- Stages --------------------------------------------------------------------------------------

stage_lines=()
declare -A group_of # of each job that runs beside the stages

note_stage() {  # note_stage NAME FAILURES SECONDS [REMARK]
  local verdict=ok remark=${4:-}
  if (($2)); then verdict=FAILED; fi
  if (($3 > STAGE_MINUTES_MAX * 60)); then remark="over $STAGE_MINUTES_MAX minutes"; fi
  stage_lines+=("$(printf '%-16s %-7s %-12s %s' "$1" "$verdict" "$(in_words "$3")" "$remark")")
}

stage() {  # stage NAME COMMAND...: the command counts its own failures
  local start=$SECONDS failed_before=$failed
  "${@:2}"
  note_stage "$1" $((failed - failed_before)) $((SECONDS - start))
}

or_fail() { "$@" || failed=$((failed + 1)); }

# start_beside NAME COMMAND...: gives the command the processor time that the stages leave, with its
# output in build/logs/NAME.log. Such commands take turns, because each can fill cores and memory.
start_beside() {
  local log="$LOG_DIR/$1.log"
  rm -f "$log" "$log.seconds"
  # shellcheck disable=SC2016  # expanded inside
  local timed='flock 9 && SECONDS=0 && "$@" 9>&-; status=$?; echo $SECONDS >"$0"; exit $status'
  setsid "$ROOT/scripts/session_niceness" 19 nice -n 19 bash -c "$timed" "$log.seconds" "${@:2}" \
    </dev/null >"$log" 2>&1 9>"$LOG_DIR/beside.lock" &
  group_of[$1]=$!
  jobs_beside=("${group_of[@]}")
}

end_beside() {  # end_beside NAME TITLE: waits for it, and returns its status
  local status=0 seconds
  job=${group_of[$1]}
  watch_job "$2" "$LOG_DIR/$1.log"
  end_job || status=$?
  unset "group_of[$1]"
  jobs_beside=("${group_of[@]}")
  seconds=$(cat "$LOG_DIR/$1.log.seconds" 2>/dev/null) || seconds=0
  note_stage "$1" "$status" "$seconds" 'beside the others'
  return "$status"
}

print_stages() {  # print_stages PURPOSE
  local line
  say "The stages (--only runs one of the parts that scripts/test --help lists)"
  for line in "${stage_lines[@]}"; do note "${line%"${line##*[! ]}"}"; done
  note "$(printf '%-24s %s' 'the whole' "$(in_words $SECONDS)")"
  if [[ $1 == test ]] && ((SECONDS > QUICK_MINUTES_MAX * 60)); then
    say "That is over the $QUICK_MINUTES_MAX minutes that scripts/test may take on two cores"
  fi
}
