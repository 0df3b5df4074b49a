// The page of one's phones comes when it is first opened.
import { useTranslation } from "react-i18next";
import { BackButton } from "../chat/Welcome";
import { partOf } from "../ui/part";

const usePart = partOf(() => import("./index"));

export function PhonesPage() {
  const { t } = useTranslation();
  const [part, until] = usePart();
  return (
    <main className="ch-page" id="messages" tabIndex={-1}>
      <header className="ch-header">
        <BackButton />
        <h1>{t("nav.phones")}</h1>
      </header>
      {part ? <part.Phones /> : until}
    </main>
  );
}
