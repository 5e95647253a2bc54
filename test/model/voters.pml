/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * A model of the rule of quorum (exec/engines/votequorum/votequorum_rules.h) for the model checker spin.
 *
 * An administrator writes versions of the file, each with any list of nodes, a tie breaker or a
 * device.  They reach the nodes by a reload or by a restart, or never.  Nodes form any rings, change
 * the voters, are interrupted in that, and lose their disks.  After each event the model asks every
 * possible ring whether it would have quorum.  Two that have no common node must not both say yes.
 *
 * The model assumes what quorum_overview(3) names as exceptions: nodes and devices that were
 * deleted from the file are off, and nodes without any memory of the cluster cannot respect voters
 * that they have never heard of.  Time and leases are left to the simulator.
 *
 *	-DNODES=n -DVERSIONS=n -DEVENTS=n	the bounds
 *	-DFAULTY				plants bugs in the rule, which the search must find
 */
#ifndef NODES
#define NODES 4
#endif
#ifndef VERSIONS
#define VERSIONS 2
#endif
#ifndef EVENTS
#define EVENTS 4
#endif
#define ALL		((1 << NODES) - 1)
#define HAS(set, i)	((((set) >> (i)) & 1) != 0)
#define COUNT(set)	(((set) & 1) + (((set) >> 1) & 1) + (((set) >> 2) & 1) \
			    + (((set) >> 3) & 1) + (((set) >> 4) & 1))
#define LOWEST(set)	((set) & (256 - (set)))
#define PLAIN		0
#define TIE		1	/* the lowest member of the last ring with quorum decides */
#define DEVICE		2	/* it has one vote */

/* The versions of the file, from 1 on. */
byte list[VERSIONS + 1], kind[VERSIONS + 1], newest;
/* Sets of nodes have one bit for each.  Voters are a version and the node that breaks ties. */
byte file[NODES], stale[NODES];	/* stale: this file is older than the node's voters */
byte version[NODES], tie[NODES], epoch[NODES];
byte next_version[NODES], next_tie[NODES], ballot[NODES];
byte remembers, off, ballots, events;
bool device_off, disk_lost;

/* What ring_ask() finds out about a ring. */
hidden byte best, target, common, counted, knows, moves, possible, quorate, may_change;
hidden byte i, a, b, ours, rest, theirs, behind, on_word, yes, with_device;
hidden byte answer[64], known[32], trusts[32];

#define FILE_TIE(v)	(kind[v] == TIE -> LOWEST(list[v]) : 0)
#define STALE(i)	(file[i] != version[best] && (file[i] == stale[i] \
    || (file[i] == version[i] && HAS(remembers, i) && epoch[i] < epoch[best])))
#define RANK(i)		(epoch[i] * 64 + ballot[i] * 2 + HAS(remembers, i))

/* Do the nodes `who` have quorum in these voters? */
#define VOTES(who, v, device)	(COUNT((who) & list[v]) + (kind[v] == DEVICE && device -> 1 : 0))
#define EXPECTED(v)		(COUNT(list[v]) + (kind[v] == DEVICE -> 1 : 0))
#define QUORUM(who, v, t, device)	(2 * VOTES(who, v, device) > EXPECTED(v) \
    || (2 * VOTES(who, v, device) == EXPECTED(v) && ((who) & (t)) != 0))

/* Can the ring go on without these voters?  The result is `yes`. */
inline outweighs(ring, v, t, device)
{
	ours = VOTES(counted, v, device);
	rest = list[v] & ~counted & (target != 0 -> list[target] : ALL);
	theirs = COUNT(rest) + (rest != 0 && kind[v] == DEVICE && !device
	    && (target == 0 || kind[target] == DEVICE) -> 1 : 0);
	if
	:: QUORUM(counted, v, t, device) -> yes = true
	:: else ->
		behind = rest != 0 && QUORUM(ALL & ~counted, v, t, false);
		if
		:: target == 0 || (ours < theirs && rest != 0) -> yes = false
		:: target != 0 && (ours > theirs || rest == 0) -> yes = true
		:: else ->
			yes = theirs == COUNT(rest) && !(behind && t != 0)
			    && (2 * theirs < EXPECTED(v)
			    -> (LOWEST((counted & list[v]) | rest) & counted) != 0
			    : QUORUM(counted & list[v], target, FILE_TIE(target), false))
		fi;
		on_word = on_word || (yes && behind)
	fi
}

inline voters_ask(ring, v, t)
{
	/* A node that lost its disk may have forgotten where the tie breaker went. */
	counted = (moves && (list[v] & ~ring) != 0
	    && ((ring & remembers) != 0 || epoch[best] > 0) -> ring & remembers : ring);
	outweighs(ring, v, t, with_device);
	/* A majority stays one wherever the tie breaker has gone. */
	quorate = quorate && (yes || QUORUM(ring, v, 0, with_device));
	outweighs(ring, v, t, false);
	may_change = may_change && yes
}

/* Finds the newest record, whether all members list each other, and what their files propose. */
inline ring_survey(ring)
{
	best = NODES; possible = (ring & off) == 0; common = 255; target = 0; knows = 0; moves = 0;
	on_word = false;
	for (i : 0 .. NODES - 1) {
		if
		:: HAS(ring, i) ->
			possible = possible && (ring & ~list[file[i]]) == 0;
			common = (common == 255 || common == file[i] -> file[i] : 0);
			moves = moves || kind[file[i]] == TIE || kind[version[i]] == TIE;
			knows = knows | (1 << file[i]) | (1 << version[i]);
			if
			:: best == NODES || RANK(i) > RANK(best) || (RANK(i) == RANK(best)
			    && EXPECTED(version[i]) > EXPECTED(version[best])) -> best = i
			:: else
			fi
		:: else
		fi
	}
}

#ifdef FAULTY
inline ring_ask(ring)
{
	ring_survey(ring);
	moves = false; quorate = possible; may_change = possible;
	voters_ask(ring, version[best], tie[best]);
	if
	:: ballot[best] != 0 -> voters_ask(ring, next_version[best], next_tie[best])
	:: else
	fi;
	if
	:: common != 0 && common != version[best] ->
		quorate = quorate && !QUORUM(ALL & ~ring, common, FILE_TIE(common), !with_device)
	:: else
	fi;
	target = (common != 0 && QUORUM(ring, common, FILE_TIE(common), false) -> common : 0)
}
#else
inline ring_ask(ring)
{
	ring_survey(ring);
	quorate = possible;
	/* Files that are no older than the voters lead the ring to a target if they are equal. */
	for (i : 0 .. NODES - 1) {
		if
		:: HAS(ring, i) && !STALE(i) ->
			target = (target == 0 || target == file[i] -> file[i] : 255);
			/* A voter that lost its disk may have agreed to the file, and moved its tie. */
			counted = ((ring & list[version[best]] & ~remembers) != 0 && (ring & remembers) != 0
			    && (list[file[i]] & ~ring) != 0 -> ring & remembers : ring);
			quorate = quorate && (file[i] == version[best]
			    || QUORUM(ring, file[i], 0, with_device)
			    || QUORUM(counted, file[i], FILE_TIE(file[i]), with_device))
		:: else
		fi
	}
	target = (target != 255 && target != 0
	    && QUORUM(ring, target, FILE_TIE(target), with_device) -> target : 0);
	may_change = quorate;
	voters_ask(ring, version[best], tie[best]);
	if
	:: ballot[best] != 0 -> voters_ask(ring, next_version[best], next_tie[best])
	:: else
	fi
}
#endif

/* May ring `a` have quorum beside ring `b`?  It may consist of nodes without memory, of whose file
 * `b` has not heard.  Or a majority was deleted in part while it went on with another file. */
#define EXCUSED(a, b)	((((a) & remembers) == 0 && ((known[a] & ~known[b]) != 0 || disk_lost)) \
    || (trusts[a] && (known[b] & ~known[a]) != 0))

inline never_two()
{
	for (a : 1 .. ALL) {
		with_device = false;
		ring_ask(a);
		answer[2 * a] = quorate;
		with_device = !device_off;
		ring_ask(a);
		answer[2 * a + 1] = quorate;
		known[a] = knows; trusts[a] = on_word
	}
	for (a : 1 .. ALL) {
		for (b : 1 .. ALL) {
			if
			:: (a & b) == 0 && answer[2 * a] && answer[2 * b + 1]
			    && !EXCUSED(a, b) && !EXCUSED(b, a) ->
				printf("The rings %x and %x both have quorum.\n", a, b);
				assert(false)
			:: else
			fi
		}
	}
}

inline forget(n)
{
	version[n] = file[n]; tie[n] = FILE_TIE(file[n]); stale[n] = 0;
	epoch[n] = 0; next_version[n] = 0; next_tie[n] = 0; ballot[n] = 0;
	remembers = remembers & ~(1 << n)
}

inline restart(n)
{
	if
#ifdef FAULTY
	:: epoch[n] == 0 && ballot[n] == 0 || file[n] != version[n] ->
		yes = remembers;
		forget(n);
		remembers = yes
#else
	:: !HAS(remembers, n) -> forget(n)
#endif
	:: else
	fi
}

/* The members adopt the newest record. */
inline ring_form(ring)
{
	with_device = !device_off;
	ring_ask(ring);
	for (i : 0 .. NODES - 1) {
		if
		:: HAS(ring, i) ->
			stale[i] = (STALE(i) -> file[i] : 0);
			version[i] = version[best]; tie[i] = tie[best]; epoch[i] = epoch[best];
			next_version[i] = next_version[best]; next_tie[i] = next_tie[best];
			ballot[i] = ballot[best]
		:: else
		fi
	}
	remembers = (quorate && (may_change || kind[version[best]] != TIE)
	    -> remembers | ring : remembers);
	ring_ask(ring)
}

/* A change is stored by some members; or by all, and some of them see it end. */
inline change(ring, some, ends)
{
	ballots++;
	a = (ballot[best] != 0 -> next_version[best]
	    : (target != 0 && target == common -> target : version[best]));
	b = (ballot[best] != 0 -> next_tie[best] : (kind[a] == TIE -> LOWEST(ring & list[a]) : 0));
	printf("It changes to version %d with the tie %x; the nodes %x see it end: %d.\n", a, b, some,
	    ends);
	for (i : 0 .. NODES - 1) {
		if
		:: HAS(some, i) && ends ->
			stale[i] = (file[i] == version[i] && file[i] != a -> file[i] : stale[i]);
			version[i] = a; tie[i] = b; epoch[i]++;
			next_version[i] = 0; next_tie[i] = 0; ballot[i] = 0
		:: HAS(some, i) != ends && HAS(ring, i) ->
			next_version[i] = a; next_tie[i] = b; ballot[i] = ballots
		:: else
		fi
	}
}

active proctype cluster()
{
	byte ring, some, n;
	bool ends, changes;

	atomic {
		select (ring : 1 .. NODES);
		select (n : PLAIN .. DEVICE); skip;
		d_step {
			newest = 1; list[1] = (1 << ring) - 1; kind[1] = n;
			for (i : 0 .. NODES - 1) {
				file[i] = 1;
				forget(i)
			}
			printf("Version 1 has the nodes %x and the kind %d.\n", list[1], n);
			remembers = list[1]; ring = 0; n = 0
		}
	}
	do
	:: atomic { events < EVENTS ->
		if
		/* A new version.  New nodes get it, and the others keep what they have. */
		:: newest < VERSIONS ->
			select (ring : 1 .. ALL);
			select (n : PLAIN .. DEVICE); skip;
			d_step {
				newest++; list[newest] = ring; kind[newest] = n;
				printf("Version %d has the nodes %x and the kind %d.\n", newest, ring, n);
				device_off = device_off || (kind[newest - 1] == DEVICE && n != DEVICE);
				for (i : 0 .. NODES - 1) {
					if
					:: HAS(ring, i) && !HAS(list[file[i]], i) ->
						file[i] = newest;
						forget(i)
					:: !HAS(ring, i) && HAS(list[file[i]], i) -> off = off | (1 << i)
					:: else
					fi
				}
				skip
			}
		/* Some nodes read the newest version, by a restart or by a reload. */
		:: newest > 1 ->
			select (some : 1 .. ALL);
			if :: ends = true :: ends = false fi; skip;
			d_step {
				printf("The nodes %x read it; by a restart: %d.\n", some, ends);
				for (n : 0 .. NODES - 1) {
					if
					:: HAS(some & list[newest], n) ->
						file[n] = newest;
						if :: ends -> restart(n) :: else fi
					:: else
					fi
				}
				skip
			}
		:: !disk_lost ->
			select (n : 0 .. NODES - 1); skip;
			d_step { printf("Node %x loses its disk.\n", 1 << n); disk_lost = true; forget(n) }
		:: select (ring : 1 .. ALL); skip;
			d_step {
				ring_survey(ring);
				if
				:: possible && (ring & remembers) != 0 ->
					printf("The nodes %x form a ring.\n", ring);
					ring_form(ring);
					changes = may_change && (ballot[best] != 0
					    || (target == common && target != 0 && target != version[best])
					    || (kind[version[best]] == TIE
					    && tie[best] != LOWEST(ring & list[version[best]])))
				:: else
				fi
			}
			if
			:: changes ->
				select (some : 1 .. ALL);
				some = some & ring;
				if :: ends = true :: ends = false fi; skip;
				d_step { with_device = !device_off; ring_ask(ring); change(ring, some, ends); skip }
			:: true
			fi
		fi;
		ring = 0; some = 0; n = 0; ends = false; changes = false; events++
	}
	d_step { never_two(); skip }
	:: events == EVENTS -> break
	od
}
