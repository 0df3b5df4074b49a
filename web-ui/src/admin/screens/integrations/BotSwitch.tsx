// One permission of a bot.
import { Switch } from "@mantine/core";
import { useTranslation } from "react-i18next";
import { ErrorNote } from "../../../ui/feedback";
import { type Bot, type BotPermission, setBotPermission } from "../../../webhooks/calls";
import { useAccess } from "../../access";
import { useAct } from "../../reading";

export function BotSwitch({ bot, permission }: { bot: Bot; permission: BotPermission }) {
  const { t } = useTranslation();
  const { canChange } = useAccess();
  const act = useAct((isOn: boolean) => setBotPermission(bot.user.id, permission, isOn), [["bots"]]);
  if (!canChange) return t(bot[permission] ? "console.yes" : "console.no");
  return (
    <>
      <Switch
        aria-label={t(`webhooks.bots.${permission}_of`, { name: bot.user.display_name })}
        checked={act.isPending ? act.variables : bot[permission]}
        disabled={bot.ended}
        onChange={(event) => act.mutate(event.currentTarget.checked)}
      />
      <ErrorNote error={act.error} />
    </>
  );
}
