// The TypeScript adapter's calls, in Node.js and in a page. `../adapter.mjs` describes the protocol.

export function createAdapter(sdk, report, moreCalls = {}) {
  const clients = new Map();
  const nameOf = (client) => [...clients].find(([, one]) => one === client)[0];
  const describe = (error) => ({ code: error.code, status: error.status, detail: error.message });

  function open(name, { app, tokens, storage, echo, severalReplies, countOnly, closeAfter, ...options }) {
    const renew = () => {
      report({ name, list: "tokens", value: tokens[0] });
      return tokens.shift();
    };
    const client = new (app ? sdk.AppClient : sdk.Client)({
      token: renew,
      ...options,
      storage: storage && new sdk.FileStorage(storage),
    });
    clients.set(name, client);
    if (app) return;
    client.onError((error) => report({ name, list: "errors", value: describe(error) }));
    client.onEvent((value) => {
      if (!countOnly || value.message?.seq % 1000 === 0) report({ name, list: "events", value });
      if (value.event === closeAfter) client.close();
    });
    if (severalReplies)
      client.onMessage((message) =>
        Promise.all([
          client.reply(message, "working"),
          client.reply(message, "working"),
          client.reply(message, "in thread", { thread: true }),
          client.sendDirect(message.sender_id, "direct"),
        ]),
      );
    if (!echo) return;
    client.onMessage((message) => client.reply(message, `echo ${message.body}`));
    client.onMention((message) => client.reply(message, "mentioned", {}, "mention"));
  }

  const calls = {
    ...moreCalls,
    handlePresses(client) {
      client.onPress(async (press) => {
        report({ name: nameOf(client), list: "presses", value: press });
        await client.reply(press.message, "pressed");
        if (press.button_id === "throw") throw new Error("thrown");
        return press.message.data.completion;
      });
    },
    sendMany(client, channel, bodies) {
      const sends = bodies.map((body) => client.send(channel, body, body === "invalid" ? { unknown: 1 } : {}));
      report({ name: nameOf(client), list: "queued", value: sends.length });
      return Promise.all(sends.map((send) => send.then(({ seq }) => seq).catch(({ code }) => code)));
    },
  };

  return async ({ id, name, call, args }) => {
    try {
      const client = clients.get(name);
      if (call === "open") report({ id, ok: open(name, ...args) });
      else report({ id, ok: await (calls[call] ? calls[call](client, ...args) : client[call](...args)) });
    } catch (error) {
      report({ id, error: describe(error) });
    }
  };
}
