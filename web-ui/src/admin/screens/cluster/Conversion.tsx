// On the pair's page: turning a single server or a pair into a cluster.
import { Button } from "@mantine/core";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { Confirm } from "../../../ui/Confirm";
import { Card } from "../../ui/Page";
import { convertPair, create } from "./calls";

export function Conversion({ isPair }: { isPair: boolean }) {
  const { t } = useTranslation();
  const [asking, setAsking] = useState(false);
  return (
    <Card title={t("cluster.convert.title")} note={t("cluster.convert.note")} wide>
      <div className="hf-row">
        <Button variant="default" onClick={() => setAsking(true)}>
          {t("cluster.convert.action")}
        </Button>
      </div>
      <Confirm
        opened={asking}
        title={t("cluster.convert.action")}
        text={t(isPair ? "cluster.convert.pair" : "cluster.convert.single")}
        confirm={t("cluster.convert.action")}
        calm={!isPair}
        onConfirm={isPair ? convertPair : create}
        onClose={() => setAsking(false)}
      />
    </Card>
  );
}
