// Leads from the preferences to the page of one's phones.
import { Button } from "@mantine/core";
import { useTranslation } from "react-i18next";
import { useGo } from "../chat/router";
import { Icon } from "../ui/icons";

export function WayToPhones() {
  const { t } = useTranslation();
  const go = useGo();
  return (
    <div>
      <Button variant="default" leftSection={<Icon name="phone" size={16} />} onClick={go.phones}>
        {t("prefs.to_phones")}
      </Button>
    </div>
  );
}
