/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Reads the records that corosync-fplay has written into this page.  There may be a million, so
 * they are columns of numbers, and a record's values and text are read only when they are shown.
 *
 * A record is a sequence of numbers, seven bits in each byte and the lowest first: the time since
 * the last record in ns (doubled, and odd when it is negative), site, file, and the length of the
 * rest.  The rest has the node that the event is about, the count of values, the values and a text.
 */
"use strict";

const meta = JSON.parse(document.getElementById("meta").textContent);

function bytesRead() {
	const parts = [...document.querySelectorAll("script.records")].map((element) => {
		const text = atob(element.textContent);
		element.remove();
		return text;
	});
	const bytes = new Uint8Array(parts.reduce((sum, part) => sum + part.length, 0));
	let at = 0;
	for (const part of parts)
		for (let i = 0; i < part.length; i++)
			bytes[at++] = part.charCodeAt(i);
	return bytes;
}

function recordsRead(bytes) {
	const count = meta.count;
	const records = { bytes, count, time: new Float64Array(count), site: new Uint16Array(count),
		file: new Uint16Array(count), at: new Uint32Array(count) };
	let at = 0, time = 0;
	const number = () => {
		let byte = bytes[at++], value = byte & 127;
		for (let unit = 128; byte > 127; unit *= 128) {
			byte = bytes[at++];
			value += (byte & 127) * unit;
		}
		return value;
	};
	for (let i = 0; i < count; i++) {
		const change = number();
		time += change % 2 ? -(change + 1) / 2 : change / 2;
		records.time[i] = time;
		records.site[i] = number();
		records.file[i] = number();
		const length = number();
		records.at[i] = at;
		at += length;
	}
	return recordsSort(records);
}

/* Times go back where the clock of a machine was set back. */
function recordsSort(records) {
	const { time } = records;
	if (time.every((value, i) => i === 0 || value >= time[i - 1]))
		return records;
	const order = Uint32Array.from(time, (_, i) => i).sort((a, b) => time[a] - time[b] || a - b);
	for (const column of ["time", "site", "file", "at"])
		records[column] = records[column].map((_, i) => records[column][order[i]]);
	return records;
}

/* "{seq:x}" and the text between the fields.  Fields behind a '|' are not in the sentence. */
function siteParse(site) {
	const [sentence] = site.text.split("|", 1);
	site.parts = [];
	site.fields = [];
	let last = 0;
	for (const match of site.text.matchAll(/\{([^}:]*):?([^}]*)\}/g)) {
		const field = { name: match[1], kind: match[2], shown: match.index < sentence.length };
		if (field.shown)
			site.parts.push(sentence.slice(last, match.index), field);
		last = match.index + match[0].length;
		site.fields.push(field);
	}
	if (last < sentence.length)
		site.parts.push(sentence.slice(last));
	return site;
}

const records = recordsRead(bytesRead());
const sites = meta.sites.map(siteParse);
const utf8 = new TextDecoder();

/* The values of a record by their names.  `about` is the node that it is about. */
function valuesOf(index) {
	const bytes = records.bytes, fields = sites[records.site[index]].fields;
	const stop = records.at[index] + lengthBefore(index);
	let at = records.at[index];
	const number = () => {
		let value = 0n, shift = 0n, byte;
		do {
			byte = bytes[at++];
			value |= BigInt(byte & 127) << shift;
			shift += 7n;
		} while (byte > 127);
		return value <= Number.MAX_SAFE_INTEGER ? Number(value) : value;
	};
	const values = { about: number() }, numbers = [];
	for (let count = number(); count > 0; count--)
		numbers.push(number());
	for (const field of fields)
		if (field.kind === "s")
			values[field.name] = utf8.decode(bytes.subarray(at, stop));
		else if (field.kind !== "")
			values[field.name] = numbers.length > 0 ? numbers.shift() : 0;
	return values;
}

/* The length of the rest stands before it; its last byte has no upper bit. */
function lengthBefore(index) {
	const bytes = records.bytes;
	let at = records.at[index] - 1, length = bytes[at];
	while (at > 0 && bytes[at - 1] > 127)
		length = length * 128 + (bytes[--at] & 127);
	return length;
}

function duration(ns) {
	for (const [unit, name] of [[86400e9, "d"], [3600e9, "h"], [60e9, "min"], [1e9, "s"], [1e6, "ms"], [1e3, "µs"]])
		if (ns >= unit)
			return `${+(ns / unit).toPrecision(3)} ${name}`;
	return `${Math.round(ns)} ns`;
}

/* Rounded as in the sentences about incidents. */
function seconds(ns) {
	if (ns < 95e6)
		return `${Math.max(1, Math.floor(ns / 1e6))} ms`;
	return ns < 99.5e9 ? `${(ns / 1e9).toFixed(1)} s` : duration(ns);
}

function valueText(site, field, value) {
	if (field.kind === "x")
		return value.toString(16);
	if (field.kind === "t")
		return duration(Number(value));
	return String(site.phrases[field.kind]?.[value] ?? value);
}

/* The sentence of a record, and the values that are not in it. */
function recordText(index) {
	const site = sites[records.site[index]], values = valuesOf(index);
	const show = (field) => field.kind === "" ? String(values.about)
		: valueText(site, field, values[field.name]);
	return {
		sentence: site.parts.map((part) => typeof part === "string" ? part : show(part)).join(""),
		more: site.fields.filter((field) => !field.shown)
			.map((field) => `${field.name} ${show(field)}`).join(", "),
	};
}

/* The name of a value, such as "GATHER". */
function nameOf(index, name) {
	const site = sites[records.site[index]];
	const field = site.fields.find((one) => one.name === name);
	return site.names[field?.kind]?.[valuesOf(index)[name]] ?? "";
}

/* The first record at or after this time. */
function recordAt(time) {
	let low = 0, high = records.count;
	while (low < high) {
		const middle = (low + high) >> 1;
		if (records.time[middle] < time)
			low = middle + 1;
		else
			high = middle;
	}
	return low;
}

const startSecond = Number(BigInt(meta.start) / 1000000000n);
const startFraction = Number(BigInt(meta.start) % 1000000000n);

const manyDays = records.count > 0 && records.time[records.count - 1] > 43200e9;

function dateAt(time) {
	return new Date((startSecond + Math.floor((startFraction + time) / 1e9)) * 1000);
}

function dayText(time) {
	return dateAt(time).toLocaleDateString("en-GB", { day: "numeric", month: "short" });
}

/* Local time with as many digits as a step of the axis needs. */
function clock(time, digits = 6, withDay = manyDays) {
	const ns = startFraction + time, date = dateAt(time);
	const text = [date.getHours(), date.getMinutes(), date.getSeconds()]
		.map((part) => String(part).padStart(2, "0")).join(":");
	const fraction = String(Math.floor((ns % 1e9 + 1e9) % 1e9)).padStart(9, "0");
	return (withDay ? `${dayText(time)} ` : "") + text
		+ (digits > 0 ? `.${fraction.slice(0, digits)}` : "");
}
