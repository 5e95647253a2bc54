/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Draws the lanes that can be seen.  Each thing that is drawn also goes into `spots`, so that the
 * pointer finds the record behind it.
 */
"use strict";

const LINK_ROW = 12, LINK_ROWS = LINK_ROW * linkNumbers.length;
const GUTTER = 132, AXIS = 30, LANE_MIN = 90 + LINK_ROWS, LANE_MAX = 150 + LINK_ROWS;
const ROWS = { marks: 8, ring: 25, sync: 50, links: 61, tokens: 61 + LINK_ROWS, bottom: 0 };
let laneHeight = LANE_MIN;
const MARK_SPACE = 9;		/* pixels; marks that are closer are drawn as one */

const view = { from: 0, to: 1, selected: -1, pointer: -1, found: null };
const whole = { from: 0, to: 1 };
let colours = {}, spots = [];

function coloursRead() {
	const style = getComputedStyle(document.documentElement);
	for (const name of ["text", "muted", "faint", "line", "panel", "hatch", "accent", "error",
		"warning", "sync", "link", "token", "token-soft", "operational", "operational-text", "partial", "partial-text", "GATHER",
		"minority", "minority-text", "paused", "paused-text", "COMMIT", "RECOVERY", "IDLE", "IDLE-text", "state-text",
		"offline", "offline-text"])
		colours[name] = style.getPropertyValue(`--${name}`).trim();
	colours.font = style.getPropertyValue("--font").trim();
}

/* A canvas has more pixels than the page on fine screens. */
function canvasBegin(canvas) {
	const width = canvas.clientWidth, height = canvas.clientHeight;
	const ratio = window.devicePixelRatio || 1;
	if (canvas.width !== Math.round(width * ratio) || canvas.height !== Math.round(height * ratio)) {
		canvas.width = Math.round(width * ratio);
		canvas.height = Math.round(height * ratio);
	}
	const c = canvas.getContext("2d");
	c.setTransform(ratio, 0, 0, ratio, 0, 0);
	c.clearRect(0, 0, width, height);
	c.textBaseline = "middle";
	return { c, width, height };
}

/* --- the axis ------------------------------------------------------------------------------ */

/* A step of 1, 2 or 5, and for seconds and more also of minutes and hours. */
function stepFor(span, width) {
	const wanted = span / Math.max(1, width / 130);
	for (const step of [1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1800, 3600, 7200, 21600, 43200,
		86400, 172800, 604800, 2592000, 31536000])
		if (wanted > 5e8 && step * 1e9 >= wanted)
			return step * 1e9;
	const unit = 10 ** Math.floor(Math.log10(wanted));
	return [1, 2, 5, 10].map((step) => step * unit).find((step) => step >= wanted);
}

/* Midnight has the name of the day. */
function axisText(time, step, digits) {
	const text = clock(time, digits, false);
	return step >= 86400e9 || (step >= 1e9 && text === "00:00:00") ? dayText(time) : text;
}

function axisDraw(c, width, height, x) {
	const step = stepFor(view.to - view.from, width - GUTTER);
	const digits = Math.max(0, Math.min(9, Math.ceil(9 - Math.log10(step))));
	/* Steps begin at midnight, but a page has no exact number for the ns since then. */
	const zone = new Date(startSecond * 1000).getTimezoneOffset() * 60;
	const past = step < 1e9 ? 0 : (startSecond - zone) % (step / 1e9) * 1e9;
	const first = Math.ceil((view.from + startFraction + past) / step) * step - startFraction - past;
	c.font = `11px ${colours.font}`;
	c.textAlign = "center";
	for (let time = first; time <= view.to; time += step) {
		const at = Math.round(x(time)) + 0.5;
		c.strokeStyle = colours.line;
		c.beginPath();
		c.moveTo(at, AXIS - 5);
		c.lineTo(at, height);
		c.stroke();
		c.fillStyle = colours.muted;
		if (at > GUTTER + 30 && at < width - 34)
			c.fillText(axisText(time + 0.5, step, digits), at, AXIS / 2);
	}
}

/* --- one lane ------------------------------------------------------------------------------ */

/* The part of a list, sorted by its member `key`, that can be seen. */
function* seen(list, from, to) {
	for (const item of list)
		if (item[to] >= view.from && item[from] <= view.to)
			yield item;
}

function textFits(c, text, x, y, width, colour) {
	if (width < 24 || c.measureText(text).width > width - 10)
		return false;
	c.fillStyle = colour;
	c.textAlign = "left";
	c.fillText(text, x + 6, y);
	return true;
}

/* What the band of a lane shows.  A ring without some of the nodes has a colour of its own. */
function ringPieces(lane) {
	return lane.states.map((state) => {
		if (state.name !== "OPERATIONAL" && state.name !== "")
			return { ...state, texts: [state.name], colour: state.name };
		const ids = membersAt(lane, state.to);
		if (ids === null)
			return { ...state, texts: ["The members of this ring are not in the selected records", "not known"],
				colour: "IDLE" };
		const members = ids.length === 1 ? "1 member" : `${ids.length} members`;
		return { ...state, texts: [`${members}: ${ids.join(" ")}`, ids.join(" ")],
			colour: ringColour({ inquorate: [] }, ids, 0) };
	});
}

/* Cuts the pieces where the spans begin and end.  `change` alters the parts within a span. */
function piecesCut(pieces, spans, change) {
	return pieces.flatMap((piece) => {
		const parts = [];
		let { from } = piece;
		for (const span of spans.filter((one) => one.to > piece.from && one.from < piece.to)) {
			const start = Math.max(from, span.from), to = Math.min(piece.to, span.to);
			if (start > from)
				parts.push({ ...piece, from, to: start });
			if (to > start)
				parts.push(change({ ...piece, from: start, to }));
			from = Math.max(from, to);
		}
		return from < piece.to || parts.length === 0 ? [...parts, { ...piece, from }] : parts;
	}).filter((part) => part !== null);
}

/* A pause hides the state that the daemon had when it last ran. */
function bandPieces(lane) {
	const pieces = piecesCut(ringPieces(lane), lane.inquorate, (part) =>
		part.name !== "OPERATIONAL" ? part : { ...part, colour: "minority", label: "No quorum",
			texts: [`no quorum, ${part.texts[0]}`, "no quorum", ...part.texts] });
	return [...piecesCut(pieces, lane.pause, () => null), ...lane.pause.map(({ from, to }) => ({
		from, to, name: "paused", label: "The daemon did not run", colour: "paused", index: -1,
		texts: [`did not run for ${seconds(to - from)}`, "paused"] })), ...lane.downtimes];
}

function ringDraw(c, lane, top, x) {
	const y = top + ROWS.ring, height = 20;
	c.font = `11px ${colours.font}`;
	/* Short states would vanish in a long time, so they are drawn last and with a width. */
	for (const changing of [false, true])
		for (const piece of seen(lane.pieces, "from", "to")) {
			const calm = piece.name === "OPERATIONAL" || piece.name === "";
			if (calm === changing)
				continue;
			const left = Math.max(GUTTER, x(piece.from)), right = x(Math.min(piece.to, view.to));
			const width = Math.max(changing ? 2 : 0.5, right - left);
			c.fillStyle = colours[piece.colour] || colours.IDLE;
			c.fillRect(left, y, width, height);
			const colour = colours[`${piece.colour}-text`] || colours["state-text"];
			piece.texts.some((text) => textFits(c, text, left, y + height / 2 + 0.5, width, colour));
			spots.push({ x: left, y, width, height, index: piece.index,
				text: `${piece.label || piece.name || "Ring state is not known"} for `
					+ duration(piece.to - piece.from) });
		}
}

for (const lane of lanes) {
	lane.pieces = bandPieces(lane);
	for (const [link, pieces] of lane.links)
		lane.links.set(link, piecesCut(pieces, lane.pause, () => null));
}

for (const item of document.querySelectorAll("#legend .link"))
	item.hidden = linkNumbers.length === 0;

function barsDraw(c, periods, top, x, colour, describe) {
	c.fillStyle = colour;
	for (const period of seen(periods, "from", "to")) {
		const left = Math.max(GUTTER, x(period.from));
		const width = Math.max(2, x(Math.min(period.to, view.to)) - left);
		c.fillRect(left, top + ROWS.sync, width, 5);
		spots.push({ x: left - 1, y: top + ROWS.sync - 1, width: width + 2, height: 7,
			index: "index" in period ? period.index : -1, text: describe(period.to - period.from) });
	}
}

const linkColours = { working: "link", avoided: "IDLE", lossy: "warning", down: "error" };

/* A short failure would vanish in a long time, so the worse states are drawn later. */
function linksDraw(c, lane, top, x) {
	linkNumbers.forEach((link, row) => {
		const y = top + ROWS.links + row * LINK_ROW, height = 7;
		const pieces = [...seen(lane.links.get(link) || [], "from", "to")];
		for (const [state, colour] of Object.entries(linkColours))
			for (const piece of pieces.filter((one) => one.state === state)) {
				const left = Math.max(GUTTER, x(piece.from));
				const width = Math.max(2, x(Math.min(piece.to, view.to)) - left);
				c.fillStyle = colours[colour];
				c.fillRect(left, y, width, height);
				spots.push({ x: left, y: y - 1, width, height: height + 2, index: piece.index,
					text: `${piece.text} for ${duration(piece.to - piece.from)}` });
			}
	});
}

const shapes = {
	ended: (c, x, y) => { cross(c, x, y, 4.5); },
	failed: (c, x, y) => { cross(c, x, y, 3); },
	stopped: (c, x, y) => { c.fillRect(x - 3.5, y - 3.5, 7, 7); },
	suspected: (c, x, y) => { polygon(c, [[x, y - 4.5], [x + 4.5, y + 3.5], [x - 4.5, y + 3.5]]); },
	warning: (c, x, y) => { polygon(c, [[x, y - 4.5], [x + 4.5, y + 3.5], [x - 4.5, y + 3.5]]); },
	members: (c, x, y) => { polygon(c, [[x, y - 4.5], [x + 4.5, y], [x, y + 4.5], [x - 4.5, y]]); },
};
const shapeColours = { ended: "error", failed: "error", stopped: "muted", suspected: "warning",
	warning: "warning", members: "accent" };
const urgency = ["members", "warning", "suspected", "stopped", "failed", "ended"];

function polygon(c, points) {
	c.beginPath();
	for (const [x, y] of points)
		c.lineTo(x, y);
	c.fill();
}

function cross(c, x, y, size) {
	c.lineWidth = 2.4;
	c.beginPath();
	c.moveTo(x - size, y - size);
	c.lineTo(x + size, y + size);
	c.moveTo(x + size, y - size);
	c.lineTo(x - size, y + size);
	c.stroke();
	c.lineWidth = 1;
}

/* Of marks at the same place the most urgent one is drawn. */
function marksDraw(c, lane, top, x) {
	const groups = [];
	for (const mark of seen(lane.marks, "time", "time")) {
		const at = x(mark.time), last = groups[groups.length - 1];
		if (last === undefined || at - last.x > MARK_SPACE) {
			groups.push({ x: at, mark, count: 1 });
			continue;
		}
		last.count++;
		if (urgency.indexOf(mark.kind) > urgency.indexOf(last.mark.kind))
			last.mark = mark;
	}
	const y = top + ROWS.marks + 4;
	for (const { x: at, mark, count } of groups) {
		c.fillStyle = c.strokeStyle = colours[shapeColours[mark.kind]];
		shapes[mark.kind](c, at, y);
		spots.push({ x: at - 6, y: y - 6, width: 12, height: 12, index: mark.index,
			text: (mark.text ? `${mark.text}. ` : "") + (count > 1 ? `${count} marks are here` : "") });
	}
}

/* --- tokens -------------------------------------------------------------------------------- */

const rotation = { low: 1, high: 2 };	/* log10 of ns, the same for all lanes */

function rotationScale() {
	let low = Infinity, high = 0;
	for (const { tokens } of lanes)
		for (let i = 0; i < tokens.count; i++) {
			low = Math.min(low, tokens.rotation[i]);
			high = Math.max(high, tokens.rotation[i]);
		}
	rotation.low = Math.floor(Math.log10(Math.max(1000, Math.min(low, high))));
	rotation.high = Math.max(rotation.low + 1, Math.ceil(Math.log10(Math.max(high, 1e4))));
}

function firstAtLeast(column, count, value) {
	let low = 0, high = count;
	while (low < high) {
		const middle = (low + high) >> 1;
		if (column[middle] < value)
			low = middle + 1;
		else
			high = middle;
	}
	return low;
}

/* The traffic fills its part of the recorder sooner than the other events do. */
function trafficMissing(c, lane, top, x) {
	c.font = `11px ${colours.font}`;
	for (const file of lane.files) {
		const end = file.traffic < 0 ? -1 : records.time[file.traffic];
		const left = Math.max(GUTTER, file.first < 0 ? 0 : x(records.time[file.first]));
		if (end - records.time[file.first] > 1e9)
			textFits(c, "The token events of this period were overwritten", left,
				top + (ROWS.tokens + ROWS.bottom) / 2, x(Math.min(end, view.to)) - left, colours.faint);
	}
}

/* Each pixel shows the longest rotation in it, and in a stronger colour the mean one. */
function tokensDraw(c, lane, top, x, width) {
	const { tokens } = lane, bottom = top + ROWS.bottom, room = ROWS.bottom - ROWS.tokens;
	const columns = Math.ceil(width - GUTTER), longest = new Float64Array(columns + 1);
	const sum = new Float64Array(columns + 1), count = new Uint32Array(columns + 1);
	const height = (ns) => Math.max(1,
		(Math.log10(ns) - rotation.low) / (rotation.high - rotation.low) * room);
	const scale = (width - GUTTER) / (view.to - view.from);
	for (let i = firstAtLeast(tokens.time, tokens.count, view.from); i < tokens.count; i++) {
		const end = (tokens.time[i] - view.from) * scale, ns = tokens.rotation[i];
		const from = Math.max(0, Math.floor(end - ns * scale));
		if (from >= columns)
			break;
		for (let column = from; column <= Math.min(columns, end); column++) {
			longest[column] = Math.max(longest[column], ns);
			sum[column] += ns;
			count[column]++;
		}
	}
	for (let column = 0; column < columns; column++) {
		if (count[column] === 0)
			continue;
		const high = height(longest[column]), mean = height(sum[column] / count[column]);
		c.fillStyle = colours["token-soft"];
		c.fillRect(GUTTER + column, bottom - high, 1, high);
		c.fillStyle = colours.token;
		c.fillRect(GUTTER + column, bottom - mean, 1, Math.min(mean, 1.5));
	}
	lane.drawn = { longest, sum, count };
	trafficMissing(c, lane, top, x);
	spots.push({ x: GUTTER, y: top + ROWS.tokens, width: width - GUTTER, height: room, lane });
}

/* --- all lanes ----------------------------------------------------------------------------- */

function gutterDraw(c, lane, top) {
	c.textAlign = "left";
	c.fillStyle = colours.text;
	c.font = `600 13px ${colours.font}`;
	const title = lane.node ? `Node ${lane.node}` : "Node ?", end = 22 + c.measureText(title).width;
	c.fillText(title, 14, top + ROWS.marks + 5);
	c.font = `11px ${colours.font}`;
	c.fillStyle = colours.muted;
	let name = lane.name || lane.host;
	while (name !== "" && end + c.measureText(name).width > GUTTER - 4)
		name = name.slice(0, name.endsWith("…") ? -2 : -1) + (name.length > 2 ? "…" : "");
	c.fillText(name, end, top + ROWS.marks + 5);
	c.fillStyle = colours.faint;
	c.fillText("ring", 14, top + ROWS.ring + 10);
	c.fillText("delivery", 14, top + ROWS.sync + 2);
	linkNumbers.forEach((link, row) =>
		c.fillText(`link ${link}`, 14, top + ROWS.links + row * LINK_ROW + 4));
	c.fillText("token", 14, top + ROWS.tokens + 8);
	c.textAlign = "right";
	c.fillText(duration(10 ** rotation.high), GUTTER - 8, top + ROWS.tokens + 8);
	if (ROWS.bottom - ROWS.tokens > 24)
		c.fillText(duration(10 ** rotation.low), GUTTER - 8, top + ROWS.bottom - 4);
}

function laneDraw(c, lane, top, x, width) {
	gutterDraw(c, lane, top);
	c.save();
	c.beginPath();
	c.rect(GUTTER - 7, top, width, laneHeight);
	c.clip();
	tokensDraw(c, lane, top, x, width);
	ringDraw(c, lane, top, x);
	barsDraw(c, lane.stall, top, x, colours.error, (t) => `Delivery stopped for ${seconds(t)}`);
	barsDraw(c, lane.syncs, top, x, colours.sync, (t) => `Service synchronisation for ${duration(t)}`);
	linksDraw(c, lane, top, x);
	marksDraw(c, lane, top, x);
	c.restore();
	c.fillStyle = colours.line;
	c.fillRect(0, top + laneHeight - 1, width, 1);
}

function cursorDraw(c, time, height, x, colour) {
	if (time < view.from || time > view.to)
		return;
	c.fillStyle = colour;
	c.fillRect(Math.round(x(time)) - 0.5, AXIS - 6, 1, height);
}

/* All lanes fit into the frame if that is possible. */
function lanesFit(room) {
	laneHeight = Math.round(Math.min(LANE_MAX, Math.max(LANE_MIN, (room - AXIS) / lanes.length)));
	ROWS.bottom = laneHeight - 8;
	return AXIS + lanes.length * laneHeight;
}

function lanesDraw(canvas, scrolled) {
	const { c, width, height } = canvasBegin(canvas);
	const x = (time) => GUTTER + (time - view.from) / (view.to - view.from) * (width - GUTTER);
	spots = [];
	lanes.forEach((lane, i) => {
		const top = AXIS + i * laneHeight - scrolled;
		if (top < height && top + laneHeight > 0)
			laneDraw(c, lane, top, x, width);
	});
	c.fillStyle = colours.panel;
	c.fillRect(0, 0, width, AXIS - 4);
	c.globalCompositeOperation = "destination-over";
	axisDraw(c, width, height, x);
	c.globalCompositeOperation = "source-over";
	axisDraw(c, width, AXIS - 4, x);
	if (view.selected >= 0)
		cursorDraw(c, records.time[view.selected], height, x, colours.accent);
	if (view.pointer >= 0)
		cursorDraw(c, view.pointer, height, x, colours.muted);
}

/* The whole time in one strip: each lane is a line, and the part that the lanes show is marked. */
function overviewDraw(canvas) {
	const { c, width, height } = canvasBegin(canvas);
	const room = width - GUTTER, span = whole.to - whole.from;
	const x = (time) => GUTTER + (time - whole.from) / span * room;
	const line = Math.min(10, (height - 12) / lanes.length);
	lanes.forEach((lane, i) => {
		const y = 6 + i * line, thick = Math.max(1, line - 2);
		for (const piece of lane.pieces) {
			c.fillStyle = colours[piece.colour] || colours.IDLE;
			c.fillRect(x(piece.from), y, Math.max(1, x(piece.to) - x(piece.from)), thick);
		}
		for (const mark of lane.marks)
			if (mark.kind === "ended" || mark.kind === "failed") {
				c.fillStyle = colours.error;
				c.fillRect(x(mark.time) - 1, y - 1, 2.5, thick + 2);
			}
	});
	c.textAlign = "left";
	c.font = `11px ${colours.font}`;
	c.fillStyle = colours.muted;
	c.fillText("All records", 14, height / 2);
	const left = x(view.from), right = Math.max(left + 2, x(view.to));
	c.fillStyle = colours.hatch;
	c.fillRect(GUTTER, 0, left - GUTTER, height);
	c.fillRect(right, 0, width - right, height);
	c.strokeStyle = colours.accent;
	c.strokeRect(left + 0.5, 0.5, Math.max(1, right - left - 1), height - 1);
}
