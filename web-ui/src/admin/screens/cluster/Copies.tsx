// How many nodes store each file.
import { Radio } from "@mantine/core";
import type { TFunction } from "i18next";
import { type ReactNode, useState } from "react";
import { useTranslation } from "react-i18next";
import { Card, Facts } from "../../ui/Page";
import { type ClusterStatus, setCopies } from "./calls";
import { FormDialog } from "./FormDialog";

const COPIES_MIN = 2;

const nameOf = (copies: string, t: TFunction): string =>
  copies === "majority" || copies === "all"
    ? t(`cluster.copies.${copies}`)
    : t("cluster.copies.fixed", { number: copies });

export function Copies({ status, action }: { status: ClusterStatus; action: ReactNode }) {
  const { t } = useTranslation();
  return (
    <Card title={t("cluster.copies.title")} note={t("cluster.copies.note")} actions={action} wide>
      <Facts
        items={[
          [t("cluster.copies.wanted"), nameOf(status.file_copies_wanted, t)],
          [t("cluster.copies.now"), status.file_copies],
        ]}
      />
    </Card>
  );
}

export function CopiesDialog({ status, onClose }: { status: ClusterStatus; onClose: () => void }) {
  const { t } = useTranslation();
  const [chosen, setChosen] = useState(status.file_copies_wanted);
  const holders = status.nodes.filter(({ replica }) => !replica);
  const counts = holders.map((_, index) => String(Math.max(COPIES_MIN, index + 1)));
  return (
    <FormDialog title={t("cluster.copies.title")} onSave={() => setCopies(chosen)} onClose={onClose}>
      <Radio.Group
        label={t("cluster.copies.wanted")}
        description={t("cluster.copies.text")}
        value={chosen}
        onChange={setChosen}
      >
        <div className="hf-stack cl-choices">
          {[...new Set(["majority", "all", ...counts, status.file_copies_wanted])].map((copies) => (
            <Radio key={copies} value={copies} label={nameOf(copies, t)} />
          ))}
        </div>
      </Radio.Group>
    </FormDialog>
  );
}
