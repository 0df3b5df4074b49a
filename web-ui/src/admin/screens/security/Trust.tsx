// How people's devices come to trust the own authority: the file, its fingerprint, and a sheet with the steps for every system,
// to be printed or sent by another way than the chat.
import { Button } from "@mantine/core";
import { useTranslation } from "react-i18next";
import type { ServerInfo } from "../../../api/types";
import { CertificateDetails } from "../../../login/CertificateHelp";
import { CopyButton } from "../../../ui/feedback";
import { Paper } from "../../../ui/Paper";
import { Icon } from "../../ui/icons";
import { Card } from "../../ui/Page";

const SYSTEMS = ["windows", "macos", "linux", "ios", "android"] as const;

export function Trust({ server }: { server: ServerInfo }) {
  const { t } = useTranslation();
  const sheet = useSheet(server);
  return (
    <Card title={t("security.trust.title")}>
      <div className="lg-cert se-trust">
        <div>
          <CertificateDetails server={server} />
        </div>
      </div>
      {server.ca_fingerprint ? (
        <>
          <p className="se-text">{t("security.trust.pass_on")}</p>
          <div className="hf-row se-wrap">
            <Button
              variant="default"
              size="sm"
              leftSection={<Icon name="print" size={16} />}
              onClick={() => window.print()}
            >
              {t("security.trust.print")}
            </Button>
            <CopyButton text={asText(sheet)} label={t("security.trust.copy")} />
          </div>
          <p className="hf-dim ad-note">{t("security.trust.managed")}</p>
          <Sheet sheet={sheet} />
        </>
      ) : null}
    </Card>
  );
}

interface SheetText {
  title: string;
  /** Before the steps. */
  lines: string[];
  fingerprint: [name: string, value: string];
  systems: { name: string; steps: string[] }[];
}

function useSheet(server: ServerInfo): SheetText {
  const { t } = useTranslation();
  const address = window.location.origin;
  return {
    title: t("security.trust.sheet_title", { organisation: server.organisation }),
    lines: [t("cert.intro"), t("security.trust.sheet_where", { address }), t("cert.compare")],
    fingerprint: [t("cert.fingerprint"), server.ca_fingerprint ?? ""],
    systems: SYSTEMS.map((system) => ({ name: t(`cert.${system}`), steps: t(`cert.${system}_steps`).split("\n") })),
  };
}

function asText({ title, lines, fingerprint, systems }: SheetText): string {
  const steps = systems.map(({ name, steps }) => [name, ...steps.map((step, at) => `${at + 1}. ${step}`)].join("\n"));
  return [title, lines.join("\n"), fingerprint.join("\n"), ...steps].join("\n\n");
}

/** What the browser prints in place of the page. */
function Sheet({ sheet: { title, lines, fingerprint, systems } }: { sheet: SheetText }) {
  return (
    <Paper>
      <div className="se-sheet" aria-hidden="true">
        <h1>{title}</h1>
        {lines.map((line) => (
          <p key={line}>{line}</p>
        ))}
        <h2>{fingerprint[0]}</h2>
        <code>{fingerprint[1]}</code>
        {systems.map(({ name, steps }) => (
          <section key={name}>
            <h2>{name}</h2>
            <ol>
              {steps.map((step) => (
                <li key={step}>{step}</li>
              ))}
            </ol>
          </section>
        ))}
      </div>
    </Paper>
  );
}
