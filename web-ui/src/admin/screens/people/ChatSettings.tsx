// The settings that apply to everyone in the chat: rules for messages, and the fields of profiles.
import "./people.css";
import { useTranslation } from "react-i18next";
import { Page } from "../../ui/Page";
import { ChatRules } from "./ChatRules";
import { ContactFields } from "./Contact";

export default function ChatSettings() {
  const { t } = useTranslation();
  return (
    <Page title={t("console.page.chat")}>
      <ChatRules />
      <ContactFields />
    </Page>
  );
}
