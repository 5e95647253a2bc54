#!/bin/sh
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Puts deliberate faults into the protocol of replicas.  The simulator must report each of them as
# the violation of the given rule, or the scenario of that name must fail.  Each mutant has its
# finder: the seed that shows it, or "-" among the scenarios, which need none.  A change of the
# protocol can make a finder stale.  REPLICA_MUTANTS chooses what happens then:
#
#	unset	searches for another seed, and skips the mutants that few seeds find
#	all	runs all mutants, and fails on a stale finder
#	search	runs all mutants, and prints the seed to record for each stale finder
set -u
top=$(cd "$(dirname "$0")/../.." && pwd)
cc=$("$top/test/support/compiler") || exit 99
work=$(mktemp -d) || exit 99
trap 'rm -rf "$work"' EXIT
. "$top/test/support/check.sh"

# The checker must find the faults without the help of assertions.
compile()		# SOURCE OBJECT
{
	$cc -w -DNDEBUG -D_GNU_SOURCE -I"$top" -I"$top/include" -c -o "$2" "$1"
}

# Sets `said` to the first failure.
is_found()		# PROGRAM RULE FIRST COUNT
{
	said=$("$1" "$3" "$4" 2>&1 | grep -v '^ok ' | head -n 1)
	echo "$said" | grep -Eq "^(seed [0-9]+:|not ok [0-9 ]*-) ($2):"
}

# A seed that also fails without the mutant shows nothing.
finder_works()		# SEED RULE
{
	is_found "$work/run" "$2" "$1" "${seed_count:-1}" || return 1
	[ "$1" = - ] || "$work/$driver/healthy" "$1" "${seed_count:-1}" > /dev/null
}

# A mutant may break other rules too, so the search goes on behind such a seed.
finder_search()		# RULE
{
	first=1
	for _ in $(seq 50); do
		is_found "$work/run" "$1" "$first" 50000 && return
		first=$(echo "$said" | sed -n 's/^seed \([0-9]*\):.*/\1/p')
		[ -n "$first" ] || return 1
		first=$((first + 1))
	done
	return 1
}

mutant_is_found()	# SEED RULE
{
	finder_works "$1" "$2" && return
	note "The finder $1 of the next mutant is stale.  REPLICA_MUTANTS=search prints a new one."
	[ "${REPLICA_MUTANTS-}" != all ] && finder_search "$2"
}

mutant()		# SEED TITLE RULE FILE TEXT REPLACEMENT
{
	case $4 in
	refusals) source=tools/replicatool/$4.c object=$work/mistakes/tool_$4.o ;;
	crashes) source=test/replica/$4.c object=$work/mistakes/$4.o ;;
	*) source=$(cd "$top" && echo lib/replica/*/"$4.c") object=$work/$4.o ;;
	esac
	printf -- '--- replace\n%s\n--- with\n%s\n--- end\n' "$5" "$6" > "$work/mutant"
	awk -f "$top/test/mutants/mutate.awk" "$work/mutant" "$top/$source" \
	    > "$work/mutant.c" && compile "$work/mutant.c" "$work/mutant.obj" || exit 1
	if [ -n "${rare-}" ] && [ -z "${REPLICA_MUTANTS-}" ]; then
		skip "$2" \
		    "The case is too long for every run; the head of its test says how to run it."
		return
	fi
	mv "$object" "$work/healthy"
	$cc -o "$work/run" "$work"/*.o "$work/$driver"/*.o "$work/mutant.obj" || exit 1
	mv "$work/healthy" "$object"
	mutant_is_found "$1" "$3"
	status=$?
	ok "$2: ${said#not ok*- }" test "$status" = 0
}

for source in "$top"/lib/replica/core/*.c; do
	compile "$source" "$work/$(basename "$source" .c).o" || exit 1
done
for name in journal kept load mend store suspect_files upkeep; do
	compile "$top/lib/replica/disk/$name.c" "$work/$name.o" || exit 1
done
mkdir "$work/progress" "$work/disputes" "$work/housekeeping"
mkdir "$work/scenes" "$work/sim" "$work/mistakes"
for name in sim/endings sim/overload sim/trials scenes/stage mistakes/scripts mistakes/sweep \
    progress/test_progress disputes/test_disputes housekeeping/test_housekeeping \
    scenes/scenes sim/sim sim/history sim/faults sim/group sim/process sim/simdisk \
    mistakes/mistakes mistakes/orders mistakes/watcher mistakes/losses mistakes/crashes; do
	compile "$top/test/replica/${name#*/}.c" "$work/$name.o" || exit 1
done
compile "$top/test/support/tally.c" "$work/sim/tally.o" || exit 1
for name in group refusals; do
	compile "$top/tools/replicatool/$name.c" "$work/mistakes/tool_$name.o" || exit 1
done
cp "$work"/sim/faults.o "$work"/sim/group.o "$work"/sim/process.o "$work"/sim/simdisk.o \
    "$work"/sim/history.o "$work"/sim/tally.o "$work"/sim/trials.o "$work/mistakes"
cp "$work/scenes/stage.o" "$work/progress"
cp "$work/scenes/stage.o" "$work/disputes"
cp "$work/scenes/stage.o" "$work/housekeeping"
for driver in sim mistakes; do
	$cc -o "$work/$driver/healthy" "$work"/*.o "$work/$driver"/*.o || exit 1
done

driver=scenes
mutant - "a round does not wait for the replica with the backup" "a slow founder" round \
    'core->view.electorate.founding && core->view.lineage.restored != 0' 'false'
mutant - "successors forget a state on disk" "an interrupted deployment" round \
    'hello->electorate.durable_from != 0' 'false'
mutant - "an empty voter always counts" "two histories" election \
    'weight -= empty_weight;' ';'
mutant - "rounds do not hand promises on" "promises" promises \
    'answer_inherit(core, hello, now_ns);' ';'
mutant - "the start does not wait for an empty founder" "an empty founder" election \
    'electorate->founding |= verdict->founds;' ''
mutant - "each half of the voters is a quorum" "halves" voters \
    '(wins_tie && ' '('
mutant - "a snapshot hides the failure of a command" "failed donors" requests \
    'core->offer.snapshot.failed = core->failed != 0;' ''
mutant - "a late rival stops at once" "rivals" view \
    'core->is_rival && !answered' 'false'
mutant - "the runs behind the last meeting are dropped" "a fork" lineage \
    'run[0].end < lineage->met ? 0 : WIRE_RUNS / 2' '0'
mutant - "a term is promised twice" "a promised term" round \
    'head->term > core->promised;' 'head->term >= core->promised;'
mutant - "an answer to an earlier round is not late" "a late answer" round \
    ': head->term < round->term;' ': false;'
mutant - "the first start does not wait for all nodes" "absent nodes" election \
    'round_count(round, HELLO_WHOLE) < round->hello_count' 'false'
mutant - "voters are weighted without an absent one's support" "weights" election \
    'verdict->founds || voters_all_have(last, TRAIT_BY_NODES)' 'true'
mutant - "an absent node leaves the tie to the newest voter" "weights" election \
    'next.count > nodes && present_nodes < nodes' 'false'

driver=progress
mutant - "the marker precedes the first snapshot" "a failed first start" node_history \
    ' && !lacks_first_state' ''
mutant - "a restart waits with its marker" "a failed restart" node_history \
    'core->start != REPLICA_START_OPERATOR && ' ''
mutant - "a replica that restores is chosen as the leader" "a new replica does not dispatch" lease \
    ' || restores' ''
mutant - "a chosen replica drops entries that another has committed" "a choice among rivals" round \
    'rivals_vouch(core);' ''
mutant - "a round ends during the wait beside an older replica" "an older replica" round \
    'round->pause_ns != 0 || !election' '!election'
mutant - "the round of an older replica goes on after the wait" "an older replica" round \
    '	round_end(&core->round);
	core->round.pause_ns = 0;' 'core->round.pause_ns = 0;'
mutant - "the CLOSE of an older replica is ignored" "an older replica" round \
    'else if (is_older_close(round, head))' 'else if (false)'

driver=housekeeping
mutant - "a digest needs no rest" "plain digests" check 'CALLBACK_REST * took_ns);' '0);'
mutant - "a slow digest costs the lead" "plain digests" lease \
    '!= 0 && core->check.state != CHECK_MAKING' '!= 0'
mutant - "a snapshot stops the senders" "a plain snapshot" backlog ' | HEALTH_IN_SNAPSHOT' ''
mutant - "a restore replaces a pinned state" "a restore beside a pinned view" requests \
    '!state_is_pinned(core)' 'true'

driver=disputes
mutant - "an outvoted replica gives its snapshot" \
    "only an outvoted replica could give a snapshot" offer '!check_allows_copy(core)' 'false'
mutant - "a refused request keeps an old snapshot" \
    "a backup of a donor that refuses its snapshot" offer 'if (want_is_served(core, want))' ''
mutant - "an outvoted replica blocks a forced restart" "an outvoted survivor" check \
    'core->gives_outvoted' 'false'
mutant - "a restart takes an outvoted state" "an outvoted survivor" election \
    'verdict->is_outvoted && is_guarded' 'false'

driver=mistakes
mutant 9 "logs of one history are not compared" "fork|silence|advice" lineage \
    'return a->id != b->id;' 'return false;'
mutant 5 "the younger history wins" "majority" election \
    'next.contested && !rivals_yield(round, &next)' 'false'
export REPLICA_MISTAKE=deployed
mutant 1 "a start forgets that commands may have been applied" "skip" durable \
    '? hello.annex.doubt : from->log.end' '? hello.annex.doubt : 0'
REPLICA_MISTAKE=skip-rolled-back
mutant 1 "a skip ignores what an earlier program may have applied" "skip" refusals \
    'doubt && !force' 'false'
REPLICA_MISTAKE=skip-partitioned
mutant 1 "a skip ignores absent replicas" "skip" refusals \
    'count < group_highest(group, REPORT_COUNT) && !force' 'false'
REPLICA_MISTAKE=skip-unapplied
mutant 1 "each skip needs --force" "refusal" refusals \
    'doubt && !force' '!force'
REPLICA_MISTAKE=crash
mutant 1 "one record skips a command" "record" suspect \
    'return voters_are_majority(voters, count);' 'return count > 0;'
mutant 2 "a recorded skip keeps the lineage" "fork|silence|loss|record" suspect \
    'lineage_skip(&lineage, index, round->opener ^ backer->annex.nonce, round->term);' ''
mutant 2 "the directory keeps the command of a recorded skip" "fork|majority|loss|record" suspect \
    'core->disk.taken = least(core->disk.taken, core->commit);' ''
REPLICA_MISTAKE=missing
mutant 318 "replicas start empty in spite of wait_if_lost" "loss" hello \
    'core->settings.waits_if_lost && may_be_lost' 'false'
REPLICA_MISTAKE=old-history
mutant 1 "an empty replica ignores the history of its node" "loss" node_history \
    'return is_newcomer &&' 'return false &&'
REPLICA_MISTAKE=old-history-chosen
mutant 1 "a restart does not end the wait for another history" "progress" node_history \
    'round_count(&core->round, HELLO_RESTART) > 0' 'false'
REPLICA_MISTAKE=old-directories
mutant 1 "a directory from before a restart keeps its vote" "loss" node_history \
    'state_is_replaced(core) && !core->disk.is_copy' 'false'
REPLICA_MISTAKE=late-record
mutant 1 "a late record costs a directory its vote" "progress" durable \
    'core->disk.seen_history = (uint32_t) seen_history;' ''
REPLICA_MISTAKE=ancestor
mutant 1 "an ancestor stops the serving replica" "ancestor" election \
    'rivals_are_ancestors(round, hello)' 'false'
mutant 3 "each older history is an ancestor" "ancestor" rivals \
    '.proven >= hello->says.length' '.proven > 0'
REPLICA_MISTAKE=long-absence
mutant 1 "a state beyond the lineage counts as an ancestor" "discard" view \
    'return proven >= own->annex.commit;' 'return true;'
REPLICA_MISTAKE=many-restores
mutant 1 "a restore keeps no copy" "discard" view \
    'if (verdict->replaces)
		return false;' ''
mutant 1 "a replica goes on without a name for its copy" "discard" kept \
    'return -EMLINK;' 'return 1;'
REPLICA_MISTAKE=deployment
mutant 2 "the majority is counted among processes" "nodes" election \
    'if (round_counts_by_nodes(round, verdict, last)' 'if (false'
REPLICA_MISTAKE=thin-link
mutant 1 "a transfer ignores its window" "transfer" offer \
    ' || needed > asker->pace.window' ''
mutant 1 "the window of a transfer ignores the delay" "transfer" pace \
    'most(window, pace->flight_bytes * target_ns / trip_ns)' 'NEVER'
mutant 5 "the window of a transfer does not grow" "transfer" pace \
    'most(window, pace->flight_bytes * target_ns / trip_ns)' '0'
REPLICA_MISTAKE=idle-hang
mutant 1 "an idle leader is not watched" "hang" health \
    'has_lasted(health, health->probe_ns, limit_ns)' 'false'
unset REPLICA_MISTAKE
mutant 17 "a restore waits for all replicas" "restore" view \
    '(view->lineage.restored != 0 &&' '(false &&'
mutant 103 "new directories begin as LOST without the last node" "loss" election \
    '? round_node_count(round) :' \
    '? round_node_count(round) + (round_count(round, HELLO_STAND_IN) > 0) :'
mutant 19 "a restart goes on from the first answer" "loss" election \
    'best->says.origin == 0 && restarter != nullptr ? restarter : best;' \
    'restarter != nullptr ? round->hello[0] : best;'

driver=sim
export REPLICA_KIND=0 REPLICA_LOSES=yes REPLICA_LARGE=no
mutant 21 "the end of one replica makes a restart necessary" "progress" election \
    'voters_are_quorum(voters, weight, voters_win_tie(voters, has_state))' \
    'weight == voters_total(voters)'
unset REPLICA_LOSES
export REPLICA_ENDING=yes
mutant 6 "an end covers each history" "ending" node_history \
    'records_match(record, core->ended)' 'core->ended != 0'
mutant 6 "each replica that closes alone ends the history" "ending" node_history \
    ' && is_only_voter' ''
mutant 6 "a history ends although a new replica waits for it" "ending" node_history \
    'core->close.is_last && ' ''
mutant 6 "an end that arrives late has no effect" "ending" node_history \
    'core->witness = false;' 'return;'
unset REPLICA_ENDING
mutant 136 "replica_finalize() releases the lease" "one leader" lease \
    'assert(core->close.state != CLOSE_NONE && core->lease.until_ns == 0);' \
    'core->lease.given_ns = 0;'
lost="one order|once|sender's order|nodes"
mutant 2 "a delivered command counts as committed" "$lost" view \
    'least(reached - 1, core->log.end)' 'core->log.end'
mutant 122 "half of the voters are a quorum" "$lost|one leader|terms|progress" voters \
    'return 2 * weight > voters_total' 'return 2 * weight >= voters_total'
mutant 242 "a majority of empty replicas starts" "$lost" election \
    'round->hello_count) < round_size(round))' 'round->hello_count) <= round_size(round) / 2)'
mutant 4 "a replica that returns keeps the commands that only it has" "$lost" fetch \
    'log_truncate(&core->log, core->commit);' \
    'log_truncate(&core->log, most(core->commit, fetch->fill.end));'
mutant 1 "a command that was sent is reported as not applied" "outcome" requests \
    'request->sent ? REPLICA_UNKNOWN : REPLICA_NOT_APPLIED' 'REPLICA_NOT_APPLIED'
mutant 3 "a barrier ends before the commands in front of it" "real time" requests \
    '	} else if (changed_is_next(core, now_ns)) {' \
    '	} else if (core->requests.unsent != nullptr
	    && core->requests.unsent == STAILQ_FIRST(&core->requests.open)
	    && core->requests.unsent->head.len == WIRE_BARRIER) {
		core->requests.unsent = STAILQ_NEXT(core->requests.unsent, link);
		request_finish(core, &core->requests.open, job);
		job->outcome = REPLICA_APPLIED;
	} else if (changed_is_next(core, now_ns)) {'
mutant 26 "a snapshot claims the commands that were not applied yet" "$lost" requests \
    'snapshot.index = core->applied' 'snapshot.index = core->commit'
mutant 5 "a draft counts without its sums" "snapshot" fetch \
    'if (sum == ' 'if (true || '
mutant 2 "a new leader does not wait for the last one" "one leader" lease \
    'now_ns < promises_end_ns(lease) || ' ''
mutant 23 "the lease counts from the arrival of the echoes" "one leader" lease \
    'until_ns = echo + length_ns' 'until_ns = now_ns + length_ns'
mutant 2 "a new leader keeps the term" "terms" lease \
    'lease->term = core->round.term;' 'lease->term = most(lease->term, 1);'
mutant 753 "a leader releases the others before changed()" "one leader" lease \
    'if (lease->notice == NOTICE_NONE)' 'if (true)'
export REPLICA_NODES=yes
mutant 2 "an absent node loses its slot to a second replica" "nodes" election \
    'has_room && is_absent &&' 'false &&'
mutant 34 "half of the nodes win a tie" "nodes" voters \
    'return 2 * nodes.count > voters->weighted_nodes;' 'return true;'
REPLICA_KIND=1
mutant 3 "a replica ignores one before 0.5.0" "older" round \
    '(says.flags & HELLO_PROTOCOL) != HELLO_PROTOCOL' 'false'
unset REPLICA_NODES
REPLICA_LARGE=yes
REPLICA_KIND=0
mutant 4 "a late answer does not lengthen the next round" "rest|progress" round \
    'least(SLOW_FACTOR * round->patience_ns, SLOW_PATIENCE_NS_MAX)' 'ROUND_PATIENCE_NS'
mutant 1 "each leader beats at times of its own" "rest" lease \
    'now_ns - now_ns % interval_ns' 'now_ns'
mutant 1 "the leader sends its own echo" "rest" lease \
    'sender == core->settings.id && durable_ack(core) != 0' 'false'
REPLICA_LARGE=no
export REPLICA_SLOW=yes
mutant 1 "only bytes limit the backlog" "backlog" backlog \
    'if (backlog->ahead >= backlog->window) {' 'if (false) {'
mutant 12 "a slow sender waits for its own program" "service" backlog \
    'backlog->ahead > 0 ? majority_position(core)' 'backlog->ahead > 0 ? own_position(core)'
mutant 1 "a slow majority counts as behind" "harm" backlog \
    'least(most(backlog->reached, majority), core->commit)' 'core->commit + 200'
mutant 6 "a replica behind the majority keeps the lead" "report" backlog \
    'backlog->yields = backlog->behind.lasts' 'backlog->yields = false'
mutant 6 "a slow leader gives up its lease at once" "harm" backlog \
    ' && core->lease.until_ns <= now_ns' ''
mutant 6 "an old backlog stops all commands" "service" backlog \
    'if (backlog->earned < price)' 'if (true)'
mutant 6 "a committed barrier has no timeout" "timeout" requests \
    'if (request->head.len != WIRE_BARRIER)' ''
mutant 1 "a donor keeps the entries of a long replay" "replay" backlog \
    'backlog->stale = backlog->aging;' ''
REPLICA_KIND=3
mutant 1 "only bytes cause a compaction" "replay" backlog \
    'return core->applied > snapshot_index' 'return false'
unset REPLICA_SLOW
export REPLICA_DISPUTE=yes
mutant 3 "a copy decides a dispute" "one order" fetch \
    '!snapshot_is_first(&core->view, snapshot)' 'false'
mutant 10 "a directory forgets that its state is unconfirmed" "one order" durable \
    'hello_has(&hello, HELLO_UNCONFIRMED)' 'false'
mutant 16 "a copy is confirmed without the absent voters" "one order" check \
    'most(voters->count, core->member_count)' 'core->member_count'
mutant 3 "a copy is never confirmed" "dispute" check \
    'core->is_unconfirmed = core->check.disputed' 'core->check.disputed'
mutant 27 "a donor keeps no more entries during a dispute" "one order" core \
    'core->is_undecided ? core->settings.dispute_keep_bytes : 0' '0'
mutant 3 "a directory forgets that its replica was outvoted" "outvoted" durable \
    'hello_has(&hello, HELLO_OUTVOTED)' 'false'
mutant 3 "an outvoted replica stops before the sync" "outvoted" check \
    ' || !durable_has(core, core->check.stop_serial)' ''
mutant 3 "an outvoted replica sends requests" "outvoted" requests ' || core->is_outvoted' ''
mutant 3 "an outvoted replica is never confirmed" "outvoted" check \
    'core->is_undecided = core->is_outvoted =' 'core->is_undecided ='
unset REPLICA_DISPUTE
export REPLICA_ABSENCE=yes
mutant 24 "a snapshot replaces one side of a dispute" "dispute" fetch \
    '!check_admits_snapshot(core)' 'false'
mutant 4 "a directory forgets a dispute" "dispute" durable \
    'hello_has(&hello, HELLO_UNDECIDED)' 'false'
unset REPLICA_ABSENCE
mutant 1 "a batch is not synced" "$lost|terms|damage" store \
    'error = journal_sync(&store->journal);' ';'
mutant 7 "a replica acknowledges before the sync" "$lost" durable \
    'core->settings.durable ? core->disk.synced_end : core->log.end' 'core->log.end'
mutant 3 "the name of a new journal is not synced" "$lost|terms|damage|progress" journal \
    'return files->sync(files->context, nullptr);' 'return 0;'
mutant 6 "a restart forgets the promises to the leader" "one leader" durable \
    'disk->owes = true;' ''
mutant 3 "a directory says that each process has released" "one leader" hello \
    'lease_has_ended(core) ?' 'true ?'
mutant 19 "a promise to the last process lets the next one lead" "one leader" promises \
    'is_for_last_process ? NOBODY : holder' 'holder'
mutant 292 "the promises of a crashed leader are outdated" "one leader" promises \
    ' && !(is_named && may_release)' ''
mutant 2 "the promises of an equal log are outdated" "one leader" promises \
    'log_term < source' 'log_term <= source'
export REPLICA_TRIAL=4
mutant 4 "a restarted leader releases its last process" "one leader" hello \
    ' && !core->disk.may_have_led' ''
mutant 3 "a directory forgets the holder" "handover" hello \
    'HELLO_BOUNDS | (' '('
mutant 4 "a directory forgets the release" "handover" durable \
    'HELLO_BOUNDS) || !hello_has(hello, HELLO_RELEASES)' 'HELLO_BOUNDS) || true'
mutant 3 "outdated promises are inherited" "handover" promises \
    'return is_regular &&' 'return false &&'
mutant 12 "an earlier holder loses its name" "handover" promises \
    'if (lease->former_ns <= now_ns)' 'if (true)'
mutant 40 "a holder that closes gets promises" "handover" lease \
    'lease->is_idle = lease->vacant' 'lease->is_idle = false'
REPLICA_TRIAL=3
mutant 3 "the leader is the first donor" "slow state" fetch \
    'leader != nullptr && others_were_tried' 'leader != nullptr'
mutant 43 "a donor that was given up is never asked again" "slow state" fetch \
    '	donor_switch(core, now_ns);' ''
mutant 96 "the next donor begins before its asker has switched" "slow state" offer \
    ' && !health_askers_may_switch(core, now_ns)' ''
unset REPLICA_TRIAL
export REPLICA_SLOW_STATE=yes
mutant 1 "a slow changed() always goes first" "progress" requests \
    '(is_urgent || !yields)' 'true'
unset REPLICA_SLOW_STATE
rare=yes
mutant 1 "a restart forgets the promised term" "$lost|one leader|terms" durable \
    'most(core->promised, stored.term_max)' '0'
mutant 1 "an entry of the last process completes a request" "$lost|real time|outcome|progress" \
    durable 'core->settings.id = stored.id;' 'core->run_id = core->settings.id = stored.id;'
REPLICA_KIND=0
mutant 1712 "the longest log wins, whatever its term" "$lost" rivals \
    'return a->log_term != b->log_term ?' 'return !a->log_term != !b->log_term ?'
mutant 77 "the voters change without the old ones" "$lost|one leader|terms" election \
    '!verdict->founds || (election_is_swift' '(election_is_swift'
mutant 10 "the leader leads a little longer than its lease" "one leader" lease \
    ' - length_ns / DRIFT_SHARE' ' + length_ns / 16'
driver=mistakes seed_count=100
mutant 1 "the simulator never makes a program immune" "coverage" crashes \
    '? &processes[first] : nullptr' '? nullptr : nullptr'
echo "1..$test_count"
checks_end
