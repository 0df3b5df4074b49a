// For a program that was copied by hand or came from a package: what to type on the machine instead.
import { useTranslation } from "react-i18next";
import { CopyButton } from "../../../ui/feedback";
import { useAccess } from "../../access";
import { Card } from "../../ui/Page";
import { useNameOf } from "./machines";
import type { Machine } from "./plan";

const COMMANDS = {
  package: (version: string) => [
    ["debian", `sudo apt install ./holdfast_${version}_amd64.deb`],
    ["redhat", `sudo dnf install ./holdfast-${version}-1.x86_64.rpm`],
  ],
  by_hand: (version: string) => [
    [
      "replace",
      [
        `tar -xf holdfast-${version}-linux-$(uname -m).tar.gz`,
        `sudo holdfast-${version}/bin/holdfast config check`,
        `sudo holdfast-${version}/bin/holdfast update hold`,
        "sudo systemctl stop holdfast",
        `sudo install -m 0755 holdfast-${version}/bin/holdfast /usr/local/bin/holdfast`,
        "sudo systemctl start holdfast",
      ].join(" &&\n"),
    ],
    ["install", `sudo ./holdfast-${version}/install.sh`],
  ],
} as const;
type Kind = keyof typeof COMMANDS;

export function ByHand({ machines, version }: { machines: readonly Machine[]; version: string }) {
  const { isCluster } = useAccess();
  const { t } = useTranslation();
  const nameOf = useNameOf();
  return (["package", "by_hand"] as const satisfies readonly Kind[]).map((kind) => {
    const these = machines.filter(({ update, trouble }) =>
      update ? update.installed === kind : trouble === "older" && kind === "by_hand",
    );
    if (these.length === 0) return null;
    const names = these.map(nameOf).join(t("common.list_separator"));
    return (
      <Card
        key={kind}
        title={machines.length > 1 ? t("update.elsewhere.title", { names }) : t("update.elsewhere.title_own")}
        note={t(`update.elsewhere.${kind}`)}
      >
        {COMMANDS[kind](version || "VERSION").map(([name, lines]) => (
          <div key={name} className="up-command">
            <span>{t(`update.elsewhere.${name as "replace"}`)}</span>
            <code className="hf-code">{lines}</code>
            <div>
              <CopyButton text={`${lines}\n`} />
            </div>
          </div>
        ))}
        {machines.length > 1 || isCluster ? <p className="ad-note">{t("update.elsewhere.pair")}</p> : null}
      </Card>
    );
  });
}
