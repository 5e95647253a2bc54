/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Finds in the records what the timeline draws: one lane for each node, with its ring states,
 * memberships, synchronisations, links, failures and tokens.  A change is the time from the first
 * node that leaves its ring to the last one that has a new ring.
 */
"use strict";

const CHANGE_PAUSE = 250e6;	/* ns; changes with less time between them are shown as one */
const SKEW = 500e6;		/* ns; by which clocks of nodes may differ */
const WARNING = 4;		/* level of log lines */

/* Earlier lives of a node are in the same lane. */
function lanesMake() {
	const lanes = new Map();
	for (const file of meta.files) {
		const key = file.node || file.file;
		if (!lanes.has(key))
			lanes.set(key, { node: file.node, host: file.host, files: [], states: [],
				members: [], syncs: [], marks: [], links: new Map(), tokenCount: 0 });
		file.lane = lanes.get(key);
		file.lane.files.push(file);
		file.token = file.state = file.sync = null;
		file.ids = null;
		file.paths = new Map();
		file.links = new Map();
		file.first = file.last = file.traffic = -1;
	}
	return [...lanes.values()].sort((a, b) => a.node - b.node);
}

const lanes = lanesMake();

function stateChange(file, index, time) {
	const lane = file.lane;
	if (file.state === null)
		lane.states.push({ from: records.time[file.first], to: time, name: nameOf(index, "from"),
			index: file.first });
	else
		file.state.to = time;
	file.state = { from: time, to: Infinity, name: nameOf(index, "to"), index };
	file.token = null;
	lane.states.push(file.state);
}

/* What a link is to one node, the worst state first.  A path has a mask of links for each. */
const LINK_STATES = { down: "is down", lossy: "loses packets", avoided: "is avoided",
	working: "works" };
const LINKS_MAX = 8;

/* The strip of a link shows the worst state that it has to any member. */
function linksUpdate(file, index, time) {
	const members = (file.ids || [...file.paths.keys()]).filter((node) => file.paths.has(node));
	for (let link = 0; link < LINKS_MAX; link++) {
		const having = (state) => members.filter((node) => file.paths.get(node)[state] >> link & 1);
		const state = Object.keys(LINK_STATES).find((one) => having(one).length > 0);
		const nodes = state ? having(state) : [], open = file.links.get(link);
		const text = `Link ${link} to node${nodes.length > 1 ? "s" : ""} ${nodes.join(" ")} `
			+ LINK_STATES[state];
		if (open !== undefined && open.text === text)
			continue;
		if (open !== undefined)
			open.to = time;
		file.links.delete(link);
		if (state === undefined)
			continue;
		file.links.set(link, { from: time, to: Infinity, state, text, index });
		if (!file.lane.links.has(link))
			file.lane.links.set(link, []);
		file.lane.links.get(link).push(file.links.get(link));
	}
}

/* Returns a handler that lets `change` alter the path to the node that the record is about. */
function pathHandler(change) {
	return (file, index, time) => {
		const values = valuesOf(index);
		if (!file.paths.has(values.about))
			file.paths.set(values.about, { down: 0, lossy: 0, avoided: 0, working: 0 });
		change(file.paths.get(values.about), values);
		linksUpdate(file, index, time);
	};
}

function membership(file, index, time) {
	const values = valuesOf(index);
	if (nameOf(index, "kind") !== "regular")
		return;
	const ids = values.ids.split(" ").map(Number);
	file.ids = ids;
	linksUpdate(file, index, time);
	file.lane.members.push({ time, ids, index });
	file.lane.marks.push({ kind: "members", time, index });
}

function syncStep(file, index, time, ends) {
	if (file.sync === null) {
		file.sync = { from: time, to: Infinity, index };
		file.lane.syncs.push(file.sync);
	}
	if (ends) {
		file.sync.to = time;
		file.sync = null;
	}
}

/* What the records of each site are to the timeline. */
const handlers = {
	state: stateChange,
	configuration: membership,
	paths: pathHandler((path, { working, links }) => Object.assign(path,
		{ working, avoided: links & ~working, down: path.down & links, lossy: path.lossy & links })),
	path_down: pathHandler((path, { link }) => { path.down |= 1 << link; }),
	path_up: pathHandler((path, { link }) => { path.down &= ~(1 << link); }),
	path_lossy: pathHandler((path, { link }) => { path.lossy |= 1 << link; }),
	path_sound: pathHandler((path, { link }) => { path.lossy &= ~(1 << link); }),
	sync_begun: (file, index, time) => syncStep(file, index, time, false),
	sync_completed: (file, index, time) => syncStep(file, index, time, true),
	sync_aborted: (file, index, time) => syncStep(file, index, time, true),
	suspected: (file, index, time) => file.lane.marks.push({ kind: "suspected", time, index }),
	condemned: (file, index, time) => file.lane.marks.push({ kind: "failed", time, index }),
	crash: (file, index, time) => file.lane.marks.push({ kind: "failed", time, index }),
	log: (file, index, time) => file.lane.marks.push({ kind: "warning", time, index }),
};

function handlerOf(site) {
	return site.event === "log" && site.level > WARNING ? undefined : handlers[site.event];
}

/* SIGKILL leaves no trace, and neither does somebody who copies the file of a living daemon.  After
 * SIGKILL another node gives this one up, or a later life of this node follows. */
function wasKilled(file) {
	const end = records.time[file.last] - SKEW;
	const givesUp = (mark) => mark.time > end && sites[records.site[mark.index]].event === "condemned"
		&& valuesOf(mark.index).about === file.node;
	return file.lane.files.some((other) => other.first > file.last)
		|| lanes.some((lane) => lane !== file.lane && lane.marks.some(givesUp));
}

/* How the daemon of a file ended, in words; "": it runs. */
function endText(file) {
	if (file.end === "crashed")
		return `crashed with signal ${file.end_value}`;
	if (file.end === "stopped")
		return file.end_value ? `ended with status ${file.end_value}` : "stopped";
	return !file.alive && wasKilled(file) ? "was killed, or its machine failed" : "";
}

function fileEnd(file) {
	if (file.first < 0)
		return;
	/* The state of a living daemon goes on after its last record. */
	const last = endText(file) === "" ? records.count - 1 : file.last, time = records.time[last];
	for (const open of [file.state, file.sync, ...file.links.values()])
		if (open !== null)
			open.to = time;
	if (file.state === null)
		file.lane.states.push({ from: records.time[file.first], to: time, name: "",
			index: file.first });
	if (endText(file) !== "")
		file.lane.marks.push({ kind: file.end === "stopped" ? "stopped" : "ended", time,
			index: file.last, text: `Node ${file.node} ${endText(file)}`
				+ (file.doing ? ` in ${file.doing}` : "") });
}

/* Tokens are the most frequent records, so they have a pass of their own over plain columns. */
function tokensFind() {
	const isToken = sites.map((site) => site.event === "token");
	const isState = sites.map((site) => site.event === "state");
	for (let i = 0; i < records.count; i++)
		if (isToken[records.site[i]])
			meta.files[records.file[i]].lane.tokenCount++;
	for (const lane of lanes)
		lane.tokens = { count: 0, index: new Uint32Array(lane.tokenCount),
			time: new Float64Array(lane.tokenCount), rotation: new Float64Array(lane.tokenCount) };
	const last = new Float64Array(meta.files.length).fill(-1);
	for (let i = 0; i < records.count; i++) {
		const file = records.file[i];
		if (isToken[records.site[i]]) {
			const tokens = meta.files[file].lane.tokens, time = records.time[i];
			if (last[file] >= 0) {
				tokens.index[tokens.count] = i;
				tokens.time[tokens.count] = time;
				tokens.rotation[tokens.count++] = time - last[file];
			}
			last[file] = time;
		} else if (isState[records.site[i]]) {
			last[file] = -1;	/* the next token belongs to another ring */
		}
	}
}

function marksFind() {
	const found = sites.map(handlerOf), isTraffic = sites.map((site) => site.level === 8);
	for (let i = 0; i < records.count; i++) {
		const file = meta.files[records.file[i]];
		if (file.first < 0)
			file.first = i;
		file.last = i;
		if (file.traffic < 0 && isTraffic[records.site[i]])
			file.traffic = i;
		if (found[records.site[i]] !== undefined)
			found[records.site[i]](file, i, records.time[i]);
	}
	meta.files.forEach(fileEnd);
	for (const lane of lanes)
		lane.marks.sort((a, b) => a.time - b.time);
	tokensFind();
}

/* --- changes ------------------------------------------------------------------------------- */

/* The members that a node sees at a time; null: it does not run or has no ring. */
function membersAt(lane, time) {
	if (!lane.states.some((state) => state.from <= time && time <= state.to))
		return null;
	let seen = null;
	for (const members of lane.members)
		if (members.time <= time)
			seen = members.ids;
	return seen;
}

/* The rings after a change: each is a list of nodes. */
function ringsAt(time) {
	const rings = new Map();
	for (const lane of lanes) {
		const ids = membersAt(lane, time);
		if (ids !== null)
			rings.set(ids.join(" "), ids);
	}
	return [...rings.values()];
}

/* The first failure explains a change better than what follows from it. */
function changeExplain(change) {
	const rank = ["ended", "stopped", "failed", "suspected"];
	const marks = change.marks.filter((mark) => rank.includes(mark.kind))
		.sort((a, b) => rank.indexOf(a.kind) - rank.indexOf(b.kind) || a.time - b.time);
	if (marks.length > 0) {
		change.index = marks[0].index;
		change.title = marks[0].text || recordText(change.index).sentence;
		return;
	}
	const about = valuesOf(change.index).about, cause = nameOf(change.index, "cause");
	change.title = (cause.charAt(0).toUpperCase() + cause.slice(1)) + (about ? `: node ${about}` : "");
}

function changesFind() {
	const spans = [];
	for (const lane of lanes) {
		for (const state of lane.states)
			if (state.name !== "OPERATIONAL" && state.name !== "")
				spans.push({ from: state.from, to: state.to, index: state.index, marks: [] });
		for (const mark of lane.marks)
			if (mark.kind !== "members" && mark.kind !== "warning")
				spans.push({ from: mark.time, to: mark.time, index: mark.index, marks: [mark] });
	}
	spans.sort((a, b) => a.from - b.from);
	const changes = [];
	for (const span of spans) {
		const last = changes[changes.length - 1];
		if (last === undefined || span.from > last.to + CHANGE_PAUSE) {
			changes.push(span);
			continue;
		}
		last.to = Math.max(last.to, span.to);
		last.marks.push(...span.marks);
		if (last.marks.length === 0 && sites[records.site[last.index]].event !== "state")
			last.index = span.index;
	}
	changes.forEach((change, i) => {
		const next = changes[i + 1];
		changeExplain(change);
		/* The new membership is written a little after the new state. */
		change.rings = ringsAt(next ? next.from - 1 : records.time[records.count - 1]);
	});
	return changes;
}

marksFind();
const nodeCount = new Set(lanes.flatMap((lane) => lane.members.flatMap(({ ids }) => ids))).size;
const changes = changesFind();

/* The links that get a strip.  One link that always worked needs none. */
function linksShown() {
	const numbers = [...new Set(lanes.flatMap((lane) => [...lane.links.keys()]))].sort();
	const troubled = lanes.some((lane) => [...lane.links.values()].flat()
		.some(({ state }) => state === "down" || state === "lossy"));
	return numbers.length > 1 || troubled ? numbers : [];
}

const linkNumbers = linksShown();
