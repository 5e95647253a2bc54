/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Runs the scripts of a timeline page that lay out its lanes, and prints a summary for views.test.
 *
 *	usage: node views_timeline.js PAGE bands|marks|links
 */
"use strict";

const { readFileSync } = require("node:fs");
const { runInNewContext } = require("node:vm");
const { atob } = require("node:buffer");
const { TextDecoder } = require("node:util");

const html = readFileSync(process.argv[2], "utf8");
const scripts = (attributes) => [...html.matchAll(RegExp(`<script${attributes}>(.*?)</script>`, "gs"))]
	.map((match) => ({ textContent: match[1], remove() {} }));
const page = {
	getElementById: () => scripts("[^>]*id=\"meta\"")[0],
	querySelectorAll: (what) => what === "script.records" ? scripts("[^>]*class=\"records\"") : [],
};
const layout = scripts("").slice(0, 3).map((script) => script.textContent).join("");
const shown = runInNewContext(`${layout}; ({ lanes, meta, end: records.time.at(-1) })`,
	{ document: page, atob, TextDecoder });

const BANDS = { operational: "all", partial: "majority", minority: "no quorum", paused: "paused" };
const MARKS = { stopped: "stop", failed: "failure", ended: "failure" };
const lasts = (piece) => piece.to >= shown.end - 1e6;

/* No fault has the token bypass node 2, so the incidents give its longest stop of delivery. */
const stopExplained = 1e9 * Math.max(...shown.meta.incidents.map((one) => one.delivery_stopped));
const stopsUnexplained = shown.lanes[1].stall.filter(({ from, to }) => to - from > stopExplained + 1e9);

const summaries = {
	bands: () => shown.lanes.map((lane) => lane.pieces.filter(lasts)
		.map((piece) => BANDS[piece.colour] || piece.texts[0]).join(" and ")),
	marks: () => new Set([
		...shown.lanes.flatMap((lane) => lane.pieces
			.filter((piece) => piece.name === "offline" && !lasts(piece))
			.map((piece) => `${lane.name} ${piece.texts[0]}`)),
		...shown.lanes.flatMap((lane) => lane.marks.flatMap((mark) => MARKS[mark.kind] || [])),
		...stopsUnexplained.map(() => "a stop of delivery that no incident has"),
	]),
	links: () => new Set([...shown.lanes[0].links].flatMap(([link, pieces]) => {
		const faults = pieces.filter(({ state }) => state === "down" || state === "lossy");
		return faults.map(({ state, text }) => `${link} ${state} to `
			+ text.match(/nodes? ([\d ]+) /)[1] + (faults.some(lasts) ? "..." : ""));
	})),
};

console.log([...summaries[process.argv[3]]()].join("; ") || "-");
