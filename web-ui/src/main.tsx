// Where the page begins: language, theme, then the gate that decides which screen this visitor gets. What is inside goes by the
// address: the chat, one embedded conversation, or the console, which ordinary people never load.
import "./ui/base.css";
import { MantineProvider } from "@mantine/core";
import { setNonce } from "get-nonce";
import { lazy, StrictMode } from "react";
import { createRoot } from "react-dom/client";
import { getToken } from "./api/session";
import { acceptLaunches } from "./desktop/launches";
import { isEmbedded } from "./embed/mode";
import { Gate } from "./gate";
import { needTexts, startI18n } from "./i18n";
import { keepAppCached } from "./offline/register";
import { keepFieldsOffDisk } from "./session/fields";
import { finishEndedSessions } from "./session/start";
import { beginHeadStart } from "./store/head-start";
import { ErrorBoundary } from "./ui/failure";
import { followNewVersion } from "./ui/new-version";
import { Overlay } from "./ui/overlay";
import { resolveVariables, theme } from "./ui/theme";

const loadChat = async () => (await Promise.all([import("./chat/ChatApp"), needTexts("chat")]))[0];
const Chat = lazy(loadChat);
/** Only the chat moves between sites. The console manages the site that it was loaded from. */
const watchSites = async () => (await loadChat()).watchSites();
const Console = lazy(async () => (await import("./admin")).ready);
const FilePage = lazy(() => import("./login/FilePage"));

const HOME = "/admin";
const isConsole = `${window.location.pathname}/`.startsWith(`${HOME}/`);
const isFile = window.location.pathname === "/file";

const nonce = document.querySelector<HTMLMetaElement>('meta[name="csp-nonce"]')?.content ?? "";
// Styles that Mantine's scroll lock injects ask this package for the nonce.
setNonce(nonce);

// Of all polyfilled features `URL.canParse` came last in every browser, so a browser that has it needs none.
const polyfills = () => ("canParse" in URL ? undefined : import("./polyfills"));

// In a browser that is too old, public/browser-check.js has replaced the root with a notice.
const root = document.getElementById("root");
if (root) {
  keepAppCached();
  followNewVersion();
  acceptLaunches();
  const [polyfilled, translated] = [polyfills(), startI18n()];
  // Beside the requests that ask who is signed in, and not after them. If it fails, the chat says so when it is shown.
  if (getToken() && !isConsole && !isFile && !isEmbedded)
    Promise.resolve(polyfilled)
      .then(loadChat)
      .catch(() => undefined);
  Promise.all([polyfilled, translated, isEmbedded ? import("./embed") : undefined]).then(async ([, , embed]) => {
    keepFieldsOffDisk();
    finishEndedSessions();
    await embed?.ready();
    createRoot(root).render(
      <StrictMode>
        <MantineProvider
          theme={theme}
          cssVariablesResolver={resolveVariables}
          defaultColorScheme="auto"
          getStyleNonce={() => nonce}
          {...embed?.themeProps}
        >
          <ErrorBoundary>
            <Gate
              inside={isConsole ? Console : isFile ? FilePage : Chat}
              home={isConsole ? HOME : "/"}
              onSites={isConsole || isFile ? undefined : watchSites}
              onAdmitted={isConsole || isFile ? undefined : beginHeadStart}
              signIn={embed?.TicketSignIn}
            />
          </ErrorBoundary>
          <Overlay />
        </MantineProvider>
      </StrictMode>,
    );
  });
}
