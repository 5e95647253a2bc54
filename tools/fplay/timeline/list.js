/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The records in the part of the time that the lanes show, as far as the filters let them pass.
 * Only the rows that can be seen exist.  A text is searched in steps, so the page always answers.
 */
"use strict";

const ROW = 24, SCROLL_MAX = 8e6;	/* pixels; browsers limit the height of an element */
const SEARCH_MS = 12;
const LEVELS = ["emerg", "alert", "crit", "error", "warning", "notice", "info", "debug", "trace"];

const box = document.getElementById("records"), inner = document.getElementById("rows");
const search = document.getElementById("search"), level = document.getElementById("level");
const subsystem = document.getElementById("subsystem"), nodes = document.getElementById("node");
const countText = document.getElementById("count");

const list = { index: new Uint32Array(records.count), count: 0, job: 0 };

function optionsFill(select, values) {
	for (const [value, text] of values)
		select.add(new Option(text, value));
}

/* What can be decided without looking into the record. */
function filterMake() {
	const site = sites.map((one) => one.level <= +level.value
		&& (subsystem.value === "" || one.subsystem === subsystem.value));
	const file = meta.files.map((one) => nodes.value === "" || String(one.node) === nodes.value);
	return (i) => site[records.site[i]] && file[records.file[i]];
}

function countShow(searching) {
	const all = records.count.toLocaleString("en"), some = list.count.toLocaleString("en");
	countText.textContent = searching ? `${some} found, searching …` : `${some} of ${all} records`;
}

/* Looks through the records from `at` to `end`, and continues later if that takes long. */
function listContinue(job, at, end, passes, text) {
	const stop = performance.now() + SEARCH_MS;
	for (; at < end; at++) {
		if (!passes(at))
			continue;
		if (text !== "") {
			if (performance.now() > stop)
				break;
			if (!recordText(at).sentence.toLowerCase().includes(text))
				continue;
		}
		list.index[list.count++] = at;
	}
	countShow(at < end);
	rowsShow();
	if (at < end)
		setTimeout(() => job === list.job && listContinue(job, at, end, passes, text), 0);
	else
		document.body.dataset.ready = String(job);
}

function listRenew() {
	list.job++;
	list.count = 0;
	listContinue(list.job, recordAt(view.from), recordAt(view.to + 1), filterMake(),
		search.value.trim().toLowerCase());
}

/* --- rows ----------------------------------------------------------------------------------- */

function rowsFit() {
	return Math.ceil(box.clientHeight / ROW) + 1;
}

/* With very many records a pixel of the scroll bar stands for several rows. */
function firstRow() {
	const height = Math.min(list.count * ROW, SCROLL_MAX);
	if (list.count * ROW <= SCROLL_MAX)
		return Math.floor(box.scrollTop / ROW);
	const part = box.scrollTop / Math.max(1, height - box.clientHeight);
	return Math.max(0, Math.round(part * (list.count - rowsFit() + 2)));
}

function cell(name, text) {
	const element = document.createElement("span");
	element.className = name;
	element.textContent = text;
	return element;
}

function rowMake(index, position) {
	const site = sites[records.site[index]], file = meta.files[records.file[index]];
	const { sentence, more } = recordText(index);
	const row = document.createElement("div");
	row.className = `row ${LEVELS[site.level]}`;
	row.style.top = `${position}px`;
	row.dataset.index = index;
	row.setAttribute("role", "option");
	row.setAttribute("aria-selected", String(index === view.selected));
	row.append(cell("time", clock(records.time[index], 6)), cell("node", file.node || "?"),
		cell("subsystem", site.subsystem), cell("level", LEVELS[site.level]),
		cell("text", sentence), cell("more", more));
	row.title = more === "" ? sentence : `${sentence} (${more})`;
	return row;
}

function rowsShow() {
	document.getElementById("nothing").hidden = list.count > 0;	/* it takes room from the rows */
	inner.style.height = `${Math.min(list.count * ROW, SCROLL_MAX)}px`;
	const first = firstRow(), rows = [];
	const offset = list.count * ROW <= SCROLL_MAX ? first * ROW : box.scrollTop;
	for (let i = 0; i < rowsFit() && first + i < list.count; i++)
		rows.push(rowMake(list.index[first + i], offset + i * ROW));
	inner.replaceChildren(...rows);
}

/* Brings the record, or the one after it, into the middle of the list. */
function rowReveal(index) {
	let low = 0, high = list.count;
	while (low < high) {
		const middle = (low + high) >> 1;
		if (list.index[middle] < index)
			low = middle + 1;
		else
			high = middle;
	}
	const above = Math.max(0, low - Math.floor(rowsFit() / 2) + 1);
	const height = Math.min(list.count * ROW, SCROLL_MAX);
	box.scrollTop = list.count * ROW <= SCROLL_MAX ? above * ROW
		: above / (list.count - rowsFit() + 2) * (height - box.clientHeight);
	rowsShow();
}
