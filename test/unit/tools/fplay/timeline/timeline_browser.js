/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Uses the timeline page as a person does.  test_timeline.sh makes the pages in the directory that
 * is the argument.  playwright-core is looked for here, among the global packages, and in the
 * directory PLAYWRIGHT.
 */
"use strict";

const { execFileSync } = require("node:child_process");
const { readFileSync } = require("node:fs");
const path = require("node:path");

const PATIENCE = 120000;
const directory = process.argv[2], pictures = process.env.PICTURES;
let failed = 0;

function playwright() {
	const places = [process.cwd(), __dirname, process.env.PLAYWRIGHT || "/nowhere"];
	try {
		places.push(path.dirname(execFileSync("npm", ["root", "-g"], { encoding: "utf8" }).trim()));
	} catch { /* without npm there are no global packages */ }
	try {
		return require(require.resolve("playwright-core", { paths: places }));
	} catch {
		console.log("# Set PLAYWRIGHT to the directory of playwright-core.");
		console.log("ok 1 - the page in a browser # SKIP playwright-core is not installed.");
		process.exit(0);
	}
}

function check(what, good, seen = "") {
	if (good)
		return;
	failed++;
	console.log(`FAIL: ${what}`, seen);
}

async function opened(browser, name, colorScheme) {
	const page = await browser.newPage({ viewport: { width: 1440, height: 900 }, colorScheme });
	page.setDefaultTimeout(PATIENCE);
	page.on("console", (message) => check("the console is not empty", false, message.text()));
	page.on("pageerror", (error) => check("the program of the page fails", false, error.stack));
	page.on("request", (request) => check("the page loads something",
		request.url().startsWith("file:"), request.url()));
	/* Some errors of a page are only events. */
	await page.addInitScript(() => addEventListener("error", (event) =>
		console.error(event.message)));
	const start = Date.now();
	await page.goto(`file://${path.resolve(directory, name)}`);
	await page.waitForFunction(() => document.body.dataset.ready);
	return { page, ms: Date.now() - start };
}

/* Waits until the list of records is complete, and returns how many it has. */
async function counted(page) {
	await page.waitForTimeout(150);
	await page.waitForFunction(() => document.body.dataset.ready === String(list.job));
	return Number((await page.textContent("#count")).split(" ")[0].replaceAll(",", ""));
}

async function picture(page, name) {
	if (pictures)
		await page.screenshot({ path: path.join(pictures, `${name}.png`) });
}

async function zooms(page) {
	await page.selectOption("#level", "8");
	const all = await counted(page), before = await page.textContent("#span");
	check("the list has all records", all >= 1000000, all);
	const lanes = await page.locator("#lanes").boundingBox();
	await page.mouse.move(lanes.x + 700, lanes.y + 60);
	for (let i = 0; i < 6; i++)
		await page.mouse.wheel(0, -400);
	const some = await counted(page);
	check("the wheel zooms in", some > 0 && some < all / 10, some);
	check("the time is shown", before !== await page.textContent("#span"));
	const left = await page.evaluate(() => view.from);
	await page.mouse.down();
	await page.mouse.move(lanes.x + 900, lanes.y + 60, { steps: 4 });
	await page.mouse.up();
	check("dragging moves the time", await page.evaluate(() => view.from) < left);
	await page.keyboard.press("0");
	check("the whole time is shown again", await counted(page) === all);
	await page.selectOption("#level", "7");
}

/* Each mark leads to its records. */
async function marks(page) {
	const last = page.locator("#changes button").last();
	check("the last change is the crash", (await last.textContent()).includes(
		"Node 4 crashed with signal 11 in deliver() of service 2 "),
		await last.textContent());
	check("three nodes are left", (await last.locator(".ring").allTextContents()).join() === "1 2 3");
	const divided = page.locator("#changes button", { hasText: "Partition" });
	check("a divided cluster has two rings",
		(await divided.locator(".ring").allTextContents()).join() === "1 2,3 4");
	check("the side without quorum has its own colour",
		await divided.locator(".ring.minority").textContent() === "3 4");
	await divided.click();
	await counted(page);
	check("the change leads to its record",
		(await page.textContent(".row[aria-selected=true]")).includes("ring: unresponsive"));
	await picture(page, `change-${await page.evaluate(() => document.documentElement.dataset.theme)}`);
	await page.evaluate(() => viewSet(records.time[view.selected] - 1e6,
		records.time[view.selected] + 2e6));
	await counted(page);
	const spot = await page.evaluate(() => {
		const found = spots.find((one) => (one.text || "").startsWith("COMMIT"));
		const area = document.getElementById("lanes").getBoundingClientRect();
		return { x: area.x + found.x + found.width / 2, y: area.y + found.y + 10 };
	});
	await page.mouse.click(spot.x, spot.y);
	await counted(page);
	check("a ring state leads to its record",
		(await page.textContent(".row[aria-selected=true]")).includes("entering COMMIT state"));
	await page.mouse.move(spot.x, spot.y + 1);
	check("the pointer explains it", (await page.textContent("#hint")).includes("COMMIT for"));
}

async function links(page) {
	const texts = await page.evaluate(() => spots.map((spot) => spot.text || "")
		.filter((text) => text.startsWith("Link ")).map((text) => text.replace(/ for .*/, "")));
	check("only one node has trouble with a link", texts.filter((text) => /down|loses/.test(text))
		.join() === "Link 0 to node 2 loses packets,Link 0 to node 2 is down", texts);
	check("a former member has no links", texts.includes("Link 1 to node 2 works"), texts);
}

/* The cards have the sentences of --explain, and the lanes show each fault over its time. */
async function incidents(page) {
	const told = readFileSync(path.join(directory, "explained"), "utf8").trim().split("\n")
		.map((line) => JSON.parse(line).text);
	const cards = await page.locator("#changes .story").allTextContents();
	check("the cards have the sentences of --explain", cards.join() === told.join(), cards);
	const paused = page.locator("#changes button", { hasText: "Pause" });
	check("a name stays text",
		await paused.locator(".title").textContent() === "Pause: </script><i>two\\x1B");
	check("a card has the time for which delivery stopped",
		await paused.locator(".took").textContent() === "delivery stopped 0.5 s");
	const drawn = await page.evaluate(() => lanes.map((lane) => ["paused", "minority"].map((colour) =>
		Math.round(lane.pieces.filter((piece) => piece.colour === colour)
			.reduce((sum, piece) => sum + piece.to - piece.from, 0) / 5e8))).join(" "));
	check("pauses and lost quorum are drawn over their time", drawn === "0,0 1,0 0,8 0,8", drawn);
}

async function filters(page) {
	await page.keyboard.press("0");
	await page.fill("#search", "<IMG src=x");
	check("a text is found on each node", await counted(page) === 4);
	check("text of users stays text", (await page.textContent(".row .text")).includes(
		"\"<img src=x onerror='window.broken = 2'>\" & others joined."));
	await page.selectOption("#node", "3");
	check("only one node is shown", await counted(page) === 1);
	await page.fill("#search", "no such text");
	check("nothing is found", await counted(page) === 0 && await page.isVisible("#nothing"));
	await page.fill("#search", "");
	await page.selectOption("#node", "");
	await page.selectOption("#subsystem", "CMAP");
	check("only one subsystem is shown", await counted(page) === 4);
	await page.selectOption("#subsystem", "");
	check("no text of a user was run", await page.evaluate(() => window.broken === undefined));
}

async function main() {
	const browser = await playwright().chromium.launch({
		executablePath: execFileSync("sh", ["-c", "command -v chromium"], { encoding: "utf8" }).trim(),
		args: ["--disable-gpu", "--disable-quic", "--no-first-run", "--disable-background-networking",
			"--disable-component-update", "--disable-sync"],
	});
	try {
		const { page, ms } = await opened(browser, "page.html", "light");
		console.log(`The page opened in ${ms} ms.`);
		await picture(page, "whole-light");
		await links(page);
		await incidents(page);
		await zooms(page);
		await marks(page);
		await filters(page);
		if (pictures) {
			await page.click("[data-action=theme]");
			await page.keyboard.press("0");
			await counted(page);
			await picture(page, "whole-dark");
			await marks(page);
		}
		await page.close();
		const copies = (await opened(browser, "copies.html", "light")).page;
		const kills = (await copies.textContent("#changes")).match(/[^.]*was killed/g) ?? [];
		check("a daemon whose file was copied early is not taken for dead",
			kills.length > 0 && kills.every((text) => text.includes("of node 4 crashed")));
		await copies.close();
		for (const name of ["short.html", "empty.html"])
			await (await opened(browser, name, "dark")).page.close();
	} finally {
		await browser.close();
	}
	process.exitCode = failed > 0 ? 1 : 0;
}

main();
