// A tour of all that people do in conversations, with nothing but keys. What the others do meanwhile goes through the API.
// Each piece has a channel of its own, so `--test-name-pattern` can run it alone.
//
// HOLDFAST_URL         origin of the server, for example https://127.0.0.1:8443
// HOLDFAST_SETUP_LINK  its one-time set-up link (the server must not be set up yet)
// HOLDFAST_LANGUAGE    en (default) or zh-CN
// HOLDFAST_CHROMIUM    the browser (default /usr/bin/chromium-headless-shell)
// HOLDFAST_SCREENS     where pictures of the screens go, 1440 and 390 px wide (none if absent)
//
// run: node --test tests/web/keyboard.mjs   (after `npm ci && npm run build` in web-ui)
import "./keyboard/messages.mjs";
import "./keyboard/places.mjs";
import "./keyboard/managing.mjs";
