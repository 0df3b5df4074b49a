// What a page asks of the server: at its start the requests that `holdfast bench company` makes, and no HTTP request to write.
//
// HOLDFAST_URL         origin of the server, for example https://127.0.0.1:8443
// HOLDFAST_SETUP_LINK  its one-time set-up link (the server must not be set up yet)
//
// run: node --test tests/web/requests.mjs   (after `npm ci && npm run build` in web-ui)
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { readFileSync } from "node:fs";
import { after, test } from "node:test";
import { launch, patience } from "./browser.mjs";
import { ask, gather, http, signedIn, URL_BASE } from "./people.mjs";

const WAIT_MS = 30_000;
const until = patience(WAIT_MS);
const START = readFileSync(
	new URL("../../src/bench/scenarios/company/start.txt", import.meta.url),
	"utf8",
);

const browser = await launch();
const { olivia, xiaoyu } = await gather("en", [
	["olivia", "Olivia"],
	["xiaoyu", "林晓雨"],
]);
const { channel } = await ask(olivia.token, "POST", "/channels", {
	kind: "private",
	name: "plan",
	member_ids: [xiaoyu.user.id],
});
const messages = `/channels/${channel.id}/messages`;
await ask(olivia.token, "POST", messages, {
	client_id: randomUUID(),
	body: "Good morning",
});

const { channel: row } = await ask(olivia.token, "POST", "/channels", {
	kind: "public",
	name: "news",
	member_ids: [xiaoyu.user.id],
});
await ask(olivia.token, "POST", `/channels/${row.id}/messages`, {
	client_id: randomUUID(),
	body: "In the sidebar",
});

const page = await (
	await signedIn(browser, xiaoyu.token, { patienceMs: WAIT_MS })
).newPage();
const [requests, operations] = [[], []];
page.on("request", (request) => {
	const path = request.url().split("/api/v1")[1];
	if (path)
		requests.push(
			`${request.method()} ${path.replace(channel.id, "{channel}").replace(row.id, "{row}").replace(/ids=.*/, "ids={shown}")}`,
		);
});
page.on("websocket", (socket) =>
	socket.on("framesent", ({ payload }) =>
		operations.push(JSON.parse(payload).op),
	),
);

after(async () => {
	await browser.close();
	await http.dispose();
});

test("the benchmark makes the requests of a page's start", async () => {
	// The first messages are requested while the chat's code is still on its way.
	const firstPage = page.waitForRequest(/messages\?around/);
	await page.route("**/assets/chat-*.js", async (route) => {
		await firstPage;
		await route.continue();
	});
	await page.goto(`${URL_BASE}/c/${channel.id}`);
	await page.getByText("Good morning").first().waitFor();
	const expected = START.trim().split("\n");
	// The members are counted again only because they have just joined. Only a private channel has reader changes.
	const isUsual = (one) =>
		!/^GET \/channels\/\{channel\}(\/reader-changes)?$/.test(one);
	const usual = () => new Set(requests.filter(isUsual));
	await until("all parts have loaded", () => usual().size >= expected.length);
	await page.waitForLoadState("networkidle");
	assert.deepEqual(
		usual(),
		new Set(expected.map((path) => `GET ${path}`)),
	);
	const isEarly = (one) => one === "GET /channels" || one.includes("?around");
	assert.equal(requests.filter(isEarly).length, 2, "none is repeated");
});

test("Chromium gets HTTP/2 and the post-quantum key exchange", async () => {
	const protocol = await page.context().newCDPSession(page);
	await protocol.send("Network.enable");
	const received = new Promise((resolve) =>
		protocol.once("Network.responseReceived", resolve),
	);
	await page.evaluate(() => fetch("/healthz").then(({ ok }) => ok));
	const { response } = await received;
	assert.deepEqual(
		[response.protocol, response.securityDetails.keyExchangeGroup],
		["h2", "X25519MLKEM768"],
	);
});

test("typing, messages and read marks go over the WebSocket", async () => {
	await page.locator(".ch-composer textarea").pressSequentially("Morning!");
	await page.keyboard.press("Enter");
	await until(
		"it is stored",
		async () => (await ask(olivia.token, "GET", messages)).items.length === 2,
	);
	await ask(olivia.token, "POST", messages, {
		client_id: randomUUID(),
		body: "Ready?",
	});
	await until(
		"it is read",
		async () =>
			(await ask(xiaoyu.token, "GET", `/channels/${channel.id}`)).member
				.read_seq === 3,
	);
	for (const operation of ["typing", "send", "read"])
		assert.ok(operations.includes(operation), operation);
	assert.deepEqual(
		requests.filter((request) => request.startsWith("POST")),
		[],
	);
});
