/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Finds in the records what the timeline draws: one lane for each node, with its ring states,
 * memberships, synchronisations, links, failures and tokens.  The incidents, and the times of
 * pauses, downtimes, packet loss, stops of delivery and lost quorum, come from the analysis of
 * corosync-fplay.
 */
"use strict";

const WARNING = 4;		/* level of log lines */

/* Earlier lives of a node are in the same lane. */
function lanesMake() {
	const lanes = new Map();
	for (const file of meta.files) {
		const key = file.node || file.file;
		if (!lanes.has(key))
			lanes.set(key, { node: file.node, host: file.host, name: "", files: [], states: [],
				members: [], syncs: [], marks: [], downtimes: [], links: new Map(),
				tokenCount: 0 });
		file.lane = lanes.get(key);
		file.lane.files.push(file);
		file.lane.name = file.name || file.lane.name;
		file.token = file.state = file.sync = null;
		file.ids = null;
		file.paths = new Map();
		file.links = new Map();
		file.first = file.last = file.traffic = -1;
	}
	for (const lane of lanes.values())
		for (const kind of ["pause", "inquorate", "stall"])
			lane[kind] = meta.spans.filter((span) => span.kind === kind
				&& meta.files[span.file].lane === lane);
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
const LINKS_MAX = 8, DOWN_DELAY = 2e9;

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
		/* A link is avoided as soon as it fails, and reported as down a moment later. */
		if (state === "down" && open !== undefined && open.state === "avoided"
			&& time - open.from < DOWN_DELAY) {
			Object.assign(open, { state, text, index });
			continue;
		}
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

function pathOf(file, node) {
	if (!file.paths.has(node))
		file.paths.set(node, { down: 0, lossy: 0, avoided: 0, working: 0 });
	return file.paths.get(node);
}

function linkClose(file, index, time) {
	const { link } = valuesOf(index);
	for (const path of file.paths.values())
		for (const state of Object.keys(LINK_STATES))
			path[state] &= ~(1 << link);
	linksUpdate(file, index, time);
}

/* The beginnings and ends of packet loss, the latest first. */
function lossEdges() {
	return meta.losses.filter((loss) => loss.from < loss.to)
		.flatMap((loss) => [{ loss, time: loss.from, begins: true }, { loss, time: loss.to }])
		.sort((a, b) => b.time - a.time);
}

function lossEdgeApply({ loss, time, begins }) {
	const file = meta.files[loss.file], path = pathOf(file, loss.node), bit = 1 << loss.link;
	if (file.downtime && time >= file.downtime.from)
		return;
	path.lossy = begins ? path.lossy | bit : path.lossy & ~bit;
	linksUpdate(file, file.last, time);
}

/* Returns a handler that lets `change` alter the path to the node that the record is about. */
function pathHandler(change) {
	return (file, index, time) => {
		const values = valuesOf(index);
		change(pathOf(file, values.about), values);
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
		{ working, avoided: links & ~working, down: path.down & links & ~working })),
	path_down: pathHandler((path, { link }) => { path.down |= 1 << link; }),
	path_up: pathHandler((path, { link }) => { path.down &= ~(1 << link); }),
	path_answers: pathHandler((path, { link }) => { path.down &= ~(1 << link); }),
	link_closed: linkClose,
	sync_begun: (file, index, time) => syncStep(file, index, time, false),
	sync_completed: (file, index, time) => syncStep(file, index, time, true),
	sync_aborted: (file, index, time) => syncStep(file, index, time, true),
	suspected: (file, index, time) => file.lane.marks.push({ kind: "suspected", time, index }),
	condemned: (file, index, time) => file.lane.marks.push({ time, index,
		kind: nameOf(index, "cause") === "left" ? "stopped" : "failed" }),
	crash: (file, index, time) => file.lane.marks.push({ kind: "failed", time, index }),
	log: (file, index, time) => file.lane.marks.push({ kind: "warning", time, index }),
};

function handlerOf(site) {
	return site.event === "log" && site.level > WARNING ? undefined : handlers[site.event];
}

const ENDS = { stop: "stopped", crash: "killed", silence: "machine down",
	gap: "no record" };

/* How the daemon of a file ended, in words. */
function endText(file) {
	if (file.end === "crashed")
		return `crashed with signal ${file.end_value}`;
	if (file.end === "stopped" && file.end_value)
		return `exited with status ${file.end_value}`;
	return ENDS[file.downtime.cause];
}

/* The time until the next run.  Where records are missing, the daemon may have run. */
function downtimeAdd(file, pageEnd) {
	const { cause, fenced, skipsRuns } = file.downtime;
	const from = Math.max(file.downtime.from, records.time[0]);
	const to = Math.min(file.downtime.to, pageEnd);
	const isUnknown = cause === "gap" || skipsRuns;
	const text = (isUnknown ? ENDS.gap : endText(file)) + (fenced ? ", fenced" : "");
	if (from < to)
		file.lane.downtimes.push({ from, to, name: "offline", index: file.last,
			colour: isUnknown ? "IDLE" : "offline", texts: fenced ? [text, "fenced"] : [text],
			label: isUnknown ? "There is no record" : `The daemon was down (${text})` });
}

function endMarkAdd(file) {
	const { cause, from } = file.downtime;
	if (cause !== "gap")
		file.lane.marks.push({ kind: cause === "stop" ? "stopped" : "ended", time: from,
			index: file.last, text: `Node ${file.node}: ${endText(file)}`
				+ (file.doing ? ` in ${file.doing}` : "") });
}

function fileEnd(file) {
	const pageEnd = records.time[records.count - 1];
	/* Only the state of a daemon that is known to run goes on after its last record. */
	const time = file.downtime ? Math.min(file.downtime.from, pageEnd) : pageEnd;
	for (const open of [file.state, file.sync, ...file.links.values()])
		if (open !== null)
			open.to = Math.max(open.from, time);
	if (file.downtime)
		downtimeAdd(file, pageEnd);
	if (file.first < 0)
		return;
	if (file.state === null)
		file.lane.states.push({ from: records.time[file.first], to: time, name: "",
			index: file.first });
	if (file.downtime)
		endMarkAdd(file);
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
	const edges = lossEdges();
	for (let i = 0; i < records.count; i++) {
		while (edges.length > 0 && edges.at(-1).time < records.time[i])
			lossEdgeApply(edges.pop());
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

/* --- incidents ----------------------------------------------------------------------------- */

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

function isDuring(spans, time) {
	return spans.some((span) => span.from <= time && time <= span.to);
}

const hasQuorum = sites.some((site) => site.event === "quorum")
	|| meta.spans.some((span) => span.kind === "inquorate");

/* Without a quorum provider, the number of members tells a minority from a majority. */
function ringColour(lane, ids, time) {
	if (hasQuorum ? isDuring(lane.inquorate, time) : 2 * ids.length <= nodeCount)
		return "minority";
	return ids.length < nodeCount ? "partial" : "operational";
}

/* The rings at a time, with their members and colours. */
function ringsAt(time) {
	const rings = new Map();
	for (const lane of lanes) {
		const ids = membersAt(lane, time);
		if (ids !== null && !isDuring(lane.pause, time))
			rings.set(ids.join(" "), { ids, colour: ringColour(lane, ids, time) });
	}
	return [...rings.values()];
}

/* A click on an incident selects its first failure, or else its first record. */
function incidentRecord({ from, settled }) {
	const rank = ["ended", "stopped", "failed", "suspected"];
	const marks = lanes.flatMap((lane) => lane.marks.filter((mark) => rank.includes(mark.kind)
		&& mark.time >= from && mark.time <= settled))
		.sort((a, b) => rank.indexOf(a.kind) - rank.indexOf(b.kind) || a.time - b.time);
	let index = Math.min(recordAt(from), records.count - 1);
	while (index < records.count - 1 && sites[records.site[index]].level > 6)
		index++;
	return marks.length > 0 ? marks[0].index : index;
}

marksFind();
const nodeCount = new Set(lanes.flatMap((lane) => lane.members.flatMap(({ ids }) => ids))).size;
const changes = records.count > 0 ? meta.incidents.slice(-1000) : [];

/* The links that get a strip.  One link that always worked needs none. */
function linksShown() {
	const numbers = [...new Set(lanes.flatMap((lane) => [...lane.links.keys()]))].sort();
	const troubled = lanes.some((lane) => [...lane.links.values()].flat()
		.some(({ state }) => state === "down" || state === "lossy"));
	return numbers.length > 1 || troubled ? numbers : [];
}

const linkNumbers = linksShown();
