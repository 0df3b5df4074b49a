// Adds a Holdfast conversation or help desk to a page. See "Embedding" in the manual.
(() => {
  const script = document.currentScript;
  const options = script.dataset;
  const server = new URL(options.server || script.src).origin;
  const texts = /^zh/i.test(options.lang || navigator.language)
    ? {
        chat: options.desk ? "服务台" : "聊天",
        retry: "重试",
        unread: "条未读",
        hint: `聊天未能加载。请管理员检查：应用是否启用并允许来源 ${location.origin}；能否访问 ${server}；本设备是否已安装其根证书。`,
      }
    : {
        chat: options.desk ? "Help desk" : "Chat",
        retry: "Try again",
        unread: "unread",
        hint: `The chat did not load. Ask your administrator to check that the app is active and allows the origin ${location.origin}, that ${server} is reachable, and that its CA certificate is installed on this device.`,
      };
  const label = options.label || texts.chat;
  const kind = options.desk ? "desk" : "channel";
  const url = new URL(`/embed/${kind}/${encodeURIComponent(options[kind])}`, server);
  for (const name of ["lang", "theme"]) if (options[name]) url.searchParams.set(name, options[name]);

  // A CSP without 'unsafe-inline' allows styles that are set this way.
  function create(tag, css, properties) {
    const element = Object.assign(document.createElement(tag), properties);
    element.style.cssText = css;
    return element;
  }

  const panel = create(
    "div",
    "display:flex;flex-direction:column;box-sizing:border-box;overflow:hidden;border:1px solid #8886;border-radius:10px;background:#fff",
    { className: "holdfast-chat" },
  );
  panel.style.height = options.height || "560px";
  const hint = create("div", "padding:16px;color:#1c2322;font:15px/1.5 sans-serif", { textContent: texts.hint });
  hint.setAttribute("role", "alert");
  hint.append(
    create("button", "display:block;margin-top:8px", { type: "button", textContent: texts.retry, onclick: load }),
  );
  const badge = create("span", "margin-left:8px;padding:2px 8px;border-radius:12px;background:#fff;color:#b3261e");
  const isFloating = options.mode === "button";
  let frame, timer, button, mustForget;
  let isOpen = !isFloating;
  let unread = 0;

  // While a reply is expected, later pages load the closed chat. Without an argument, this returns the flag.
  function expectsReply(value) {
    const key = `holdfast.embed.${server}${url.pathname}`;
    try {
      if (value === undefined) return localStorage.getItem(key);
      if (value && isFloating) localStorage.setItem(key, "1");
      else if (!value) localStorage.removeItem(key);
    } catch {
      // Storage may be blocked.
    }
  }

  function setUnread(count) {
    if (count === unread) return;
    unread = count;
    badge.textContent = `${count} ${texts.unread}`;
    button?.replaceChildren(label, ...(count ? [" ", badge] : []));
    const event = new CustomEvent("holdfast:unread", { bubbles: true, detail: { count } });
    (script.isConnected ? script : window).dispatchEvent(event);
  }

  function hintAfter(ms) {
    clearTimeout(timer);
    timer = setTimeout(() => panel.prepend(hint), ms);
  }

  function load() {
    frame = create("iframe", "flex:1;min-height:0;width:100%;border:0", {
      src: url,
      title: label,
      allow: "clipboard-write; fullscreen; microphone; camera; display-capture; autoplay",
      // A refused frame fires this too. Only a message proves success.
      onload: () => hintAfter(4000),
    });
    panel.replaceChildren(frame);
    hintAfter(20000);
  }

  const post = (message) => frame?.onload === null && frame.contentWindow?.postMessage(message, server);

  async function fetchTicket() {
    if (options.ticketFunction) return window[options.ticketFunction]();
    if (!options.ticketUrl) throw new Error("data-ticket-url is missing");
    const response = await fetch(options.ticketUrl, { method: "POST" });
    if (!response.ok) throw new Error(`HTTP ${response.status}`);
    return (await response.json()).ticket;
  }

  addEventListener("message", async ({ source, origin, data }) => {
    if (origin !== server || !source || source !== frame?.contentWindow) return;
    frame.onload = null;
    clearTimeout(timer);
    hint.remove();
    if (data?.type === "holdfast:escape") close();
    if (data?.type === "holdfast:loaded") {
      setUnread(0);
      post({ type: "holdfast:panel", isOpen });
      if (mustForget) post({ type: "holdfast:forget" });
    }
    if (data?.type === "holdfast:forgotten") {
      mustForget = false;
      if (!isWanted()) unload();
    }
    if (data?.type === "holdfast:unread") setUnread(data.count);
    if (data?.type === "holdfast:expects-reply") expectsReply(data.value);
    if (data?.type !== "holdfast:ticket-request" || (mustForget && !isWanted())) return;
    const ticket = await fetchTicket().catch((error) => console.error("Holdfast: no ticket.", error));
    // After a reset, it may be the previous user's.
    if (source === frame?.contentWindow) post({ type: "holdfast:ticket", ticket });
  });

  function show(value) {
    if (!button) return;
    isOpen = value;
    button.setAttribute("aria-expanded", isOpen);
    panel.style.visibility = isOpen ? "" : "hidden";
    post({ type: "holdfast:panel", isOpen });
  }

  function open() {
    show(true);
    if (!frame || mustForget) load();
    frame.focus();
    post({ type: "holdfast:focus" });
  }

  function close() {
    if (panel.contains(document.activeElement)) button?.focus();
    show(false);
  }

  function unload() {
    panel.replaceChildren();
    frame = undefined;
  }

  // The session goes with the old frame. Only a new one can remove what the chat has stored.
  function reset() {
    close();
    expectsReply(false);
    mustForget = true;
    load();
    setUnread(0);
  }

  const isWanted = () => isOpen || "preload" in options || expectsReply();

  function addButton() {
    const floating = "position:fixed;right:16px;z-index:9999;box-shadow:0 4px 20px #0004;";
    button = create(
      "button",
      `${floating}bottom:16px;height:48px;padding:0 24px;border:0;border-radius:24px;outline-offset:3px;background:#0b6e69;color:#fff;font:600 16px sans-serif;cursor:pointer`,
      { type: "button", className: "holdfast-button", textContent: label },
    );
    panel.style.cssText += `${floating}bottom:76px;width:400px;max-width:calc(100% - 32px);max-height:calc(100% - 92px)`;
    button.setAttribute("aria-live", "polite");
    button.onclick = () => (isOpen ? close() : open());
    button.onkeydown = panel.onkeydown = ({ key }) => {
      if (key === "Escape") close();
    };
    show(false);
    document.body.append(button, panel);
  }

  function start() {
    if (isFloating) addButton();
    else if (document.body.contains(script)) script.after(panel);
    else document.body.append(panel);
    if (isWanted()) load();
  }

  const whenStarted = (act) => () => (panel.isConnected ? act() : addEventListener("DOMContentLoaded", act));
  script.holdfast = { open: whenStarted(open), close: whenStarted(close), reset: whenStarted(reset) };
  window.HoldfastChat = script.holdfast;

  if (document.body) start();
  else addEventListener("DOMContentLoaded", start);
})();
