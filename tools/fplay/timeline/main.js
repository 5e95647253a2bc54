/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Connects the parts of the page with the pointer and the keyboard.
 */
"use strict";

const SPAN_MIN = 1000, SETTLE = 300e6;		/* ns */
const canvas = document.getElementById("lanes"), overview = document.getElementById("overview");
const frame = document.getElementById("frame"), hint = document.getElementById("hint");
let drawing = false, renewing = 0;

function draw() {
	if (drawing)
		return;
	drawing = true;
	requestAnimationFrame(() => {
		drawing = false;
		lanesDraw(canvas, frame.scrollTop);
		overviewDraw(overview);
	});
}

/* --- what is seen ---------------------------------------------------------------------------- */

function viewSet(from, to) {
	const span = Math.min(Math.max(to - from, SPAN_MIN), whole.to - whole.from);
	from = Math.min(Math.max((from + to - span) / 2, whole.from), whole.to - span);
	view.from = from;
	view.to = from + span;
	document.getElementById("span").textContent =
		`${clock(view.from, 6)} – ${clock(view.to, 6)} · ${duration(span)}`;
	draw();
	clearTimeout(renewing);
	renewing = setTimeout(listRenew, 60);
}

function zoom(factor, around = (view.from + view.to) / 2) {
	viewSet(around - (around - view.from) * factor, around + (view.to - around) * factor);
}

function recordSelect(index, move) {
	const time = records.time[index], span = view.to - view.from;
	view.selected = index;
	if (move && (time < view.from || time > view.to))
		viewSet(time - span / 2, time + span / 2);
	clearTimeout(renewing);
	if (sites[records.site[index]].level > +level.value)
		level.value = "8";	/* the record that was asked for must be in the list */
	listRenew();
	rowReveal(index);
	draw();
}

/* --- incidents ------------------------------------------------------------------------------- */

let shownChange = -1;

function changeShow(i) {
	if (i < 0 || i >= changes.length)
		return;
	const change = changes[i], room = Math.max((change.to - change.from) * 0.3, 2e6);
	shownChange = i;
	viewSet(change.from - room, change.to + room);
	recordSelect(incidentRecord(change), false);
	document.querySelectorAll("#changes button").forEach((button, k) => {
		button.setAttribute("aria-current", String(k === i));
		if (k === i)
			button.scrollIntoView({ block: "nearest" });
	});
}

function changeButton(change, i) {
	const button = document.createElement("button"), rings = cell("rings", "");
	/* Quorum is decided a little after the new ring. */
	const time = Math.min(change.settled + SETTLE, whole.to, change.to > change.settled
		? (change.settled + change.to) / 2 : Infinity);
	for (const { ids, colour } of ringsAt(time))
		rings.append(cell(`ring ${colour}`, ids.join(" ")));
	button.append(cell("time", clock(change.from, 3)), cell("took", change.delivery_stopped > 0
		? `delivery stopped ${seconds(change.delivery_stopped * 1e9)}` : "no interruption recorded"),
	cell("title", change.title), cell("story", change.text), rings);
	button.className = change.minor || change.cause === "stop" ? "" : "failure";
	button.addEventListener("click", () => changeShow(i));
	const item = document.createElement("li");
	item.append(button);
	return item;
}

/* --- the pointer ----------------------------------------------------------------------------- */

function timeAt(event, from = view.from, to = view.to) {
	const area = event.target.getBoundingClientRect();
	return from + (event.clientX - area.left - GUTTER) / (area.width - GUTTER) * (to - from);
}

function spotAt(event) {
	const area = canvas.getBoundingClientRect();
	const x = event.clientX - area.left, y = event.clientY - area.top;
	return spots.findLast((spot) => x >= spot.x && x <= spot.x + spot.width && y >= spot.y
		&& y <= spot.y + spot.height);
}

/* The record behind a spot; for tokens it is the nearest one. */
function spotIndex(spot, time) {
	if (spot.lane === undefined)
		return spot.index;
	const { tokens } = spot.lane;
	const i = firstAtLeast(tokens.time, tokens.count, time);
	return tokens.count === 0 ? -1 : tokens.index[Math.min(i, tokens.count - 1)];
}

function hintText(spot, event) {
	if (spot.lane === undefined) {
		const sentence = spot.index < 0 ? "" : recordText(spot.index).sentence;
		return [spot.text, spot.text.startsWith(sentence) ? "" : sentence];
	}
	const column = Math.floor(event.clientX - canvas.getBoundingClientRect().left - GUTTER);
	const { longest, sum, count } = spot.lane.drawn;
	if (!count[column])
		return ["No token is recorded here", ""];
	return [`Token rotation: ${duration(sum[column] / count[column])}`, count[column] > 1
		? `${count[column]} rotations, the longest took ${duration(longest[column])}` : ""];
}

function hintShow(event) {
	const spot = spotAt(event);
	canvas.style.cursor = spot ? "pointer" : "";
	hint.hidden = spot === undefined;
	if (!spot)
		return;
	const [title, text] = hintText(spot, event);
	hint.replaceChildren(cell("time", clock(timeAt(event), 6)), cell("title", title),
		cell("text", text));
	const width = hint.offsetWidth, height = hint.offsetHeight;
	hint.style.left = `${Math.min(event.clientX + 14, innerWidth - width - 8)}px`;
	hint.style.top = `${event.clientY + 18 + height > innerHeight ? event.clientY - height - 10
		: event.clientY + 18}px`;
}

function lanesPointer() {
	let drag = null;
	canvas.addEventListener("pointerdown", (event) => {
		drag = { x: event.clientX, from: view.from, to: view.to, moved: false };
		canvas.setPointerCapture(event.pointerId);
	});
	canvas.addEventListener("pointermove", (event) => {
		view.pointer = timeAt(event);
		if (drag === null) {
			hintShow(event);
		} else if (drag.moved || Math.abs(event.clientX - drag.x) > 3) {
			const by = (event.clientX - drag.x) / (canvas.clientWidth - GUTTER) * (drag.to - drag.from);
			drag.moved = hint.hidden = true;
			viewSet(drag.from - by, drag.to - by);
		}
		draw();
	});
	canvas.addEventListener("pointerup", (event) => {
		const spot = drag !== null && !drag.moved ? spotAt(event) : undefined;
		const index = spot ? spotIndex(spot, timeAt(event)) : -1;
		drag = null;
		if (index >= 0)
			recordSelect(index, false);
	});
	canvas.addEventListener("pointerleave", () => {
		view.pointer = -1;
		hint.hidden = true;
		draw();
	});
	canvas.addEventListener("dblclick", (event) => zoom(0.25, timeAt(event)));
	/* Over the names of the nodes, the wheel scrolls. */
	canvas.addEventListener("wheel", (event) => {
		if (event.clientX - canvas.getBoundingClientRect().left < GUTTER)
			return;
		event.preventDefault();
		const lines = event.deltaMode === 1 ? 30 : 1, span = view.to - view.from;
		if (Math.abs(event.deltaX) > Math.abs(event.deltaY) || event.shiftKey) {
			const by = (event.deltaX || event.deltaY) * lines / canvas.clientWidth * span;
			viewSet(view.from + by, view.to + by);
		} else {
			zoom(Math.exp(event.deltaY * lines * 0.0022), timeAt(event));
		}
	}, { passive: false });
}

/* A click moves the visible part, and dragging chooses a new one. */
function overviewPointer() {
	let start = null;
	const time = (event) => timeAt(event, whole.from, whole.to);
	overview.addEventListener("pointerdown", (event) => {
		start = { x: event.clientX, time: time(event) };
		overview.setPointerCapture(event.pointerId);
	});
	overview.addEventListener("pointermove", (event) => {
		if (start !== null && Math.abs(event.clientX - start.x) > 3)
			viewSet(Math.min(start.time, time(event)), Math.max(start.time, time(event)));
	});
	overview.addEventListener("pointerup", (event) => {
		const half = (view.to - view.from) / 2;
		if (start !== null && Math.abs(event.clientX - start.x) <= 3)
			viewSet(start.time - half, start.time + half);
		start = null;
	});
}

/* --- the keyboard and the buttons ------------------------------------------------------------- */

function themeSet(dark) {
	document.documentElement.dataset.theme = dark ? "dark" : "light";
	coloursRead();
	draw();
}

const actions = {
	in: () => zoom(0.5), out: () => zoom(2), whole: () => viewSet(whole.from, whole.to),
	left: () => viewSet(view.from - (view.to - view.from) / 4, view.to - (view.to - view.from) / 4),
	right: () => viewSet(view.from + (view.to - view.from) / 4, view.to + (view.to - view.from) / 4),
	previous: () => changeShow(shownChange < 0 ? changes.length - 1 : shownChange - 1),
	next: () => changeShow(shownChange + 1),
	theme: () => themeSet(document.documentElement.dataset.theme !== "dark"),
};
const keys = { "+": "in", "=": "in", "-": "out", 0: "whole", ArrowLeft: "left", ArrowRight: "right",
	p: "previous", n: "next" };

function controls() {
	for (const button of document.querySelectorAll("button[data-action]"))
		button.addEventListener("click", () => actions[button.dataset.action]());
	document.addEventListener("keydown", (event) => {
		const typing = event.target.closest("input, select");
		if (typing || event.ctrlKey || event.metaKey || event.altKey || !keys[event.key])
			return;
		event.preventDefault();
		actions[keys[event.key]]();
	});
	for (const control of [search, level, subsystem, nodes])
		control.addEventListener("input", () => {
			box.scrollTop = 0;
			listRenew();
		});
	box.addEventListener("scroll", rowsShow, { passive: true });
	inner.addEventListener("click", (event) => {
		const row = event.target.closest(".row");
		if (row)
			recordSelect(+row.dataset.index, true);
	});
	frame.addEventListener("scroll", draw, { passive: true });
	/* In the next frame, because an observer must not change what it observes. */
	const atSize = (renew) => new ResizeObserver(() => requestAnimationFrame(renew));
	atSize(() => {
		document.getElementById("space").style.height = `${lanesFit(frame.clientHeight)}px`;
		draw();
	}).observe(frame);
	atSize(rowsShow).observe(box);
	const dark = matchMedia("(prefers-color-scheme: dark)");
	dark.addEventListener("change", () => themeSet(dark.matches));
	themeSet(dark.matches);
}

function begin() {
	const date = new Date(startSecond * 1000).toLocaleDateString("en-GB", { day: "numeric",
		month: "long", year: "numeric" });
	document.getElementById("summary").textContent = `${date} · ${lanes.length} `
		+ `node${lanes.length === 1 ? "" : "s"} · ${records.count.toLocaleString("en")} records`;
	if (records.count > 0)
		whole.to = Math.max(records.time[records.count - 1], whole.from + SPAN_MIN);
	optionsFill(subsystem, [...new Set(sites.map((site) => site.subsystem))].sort()
		.map((name) => [name, name]));
	optionsFill(nodes, lanes.map((lane) => [lane.node, `Node ${lane.node}`]));
	document.getElementById("changes").append(...changes.map(changeButton));
	rotationScale();
	controls();
	lanesPointer();
	overviewPointer();
	viewSet(whole.from, whole.to);
}

begin();
