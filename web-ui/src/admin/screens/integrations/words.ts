// What a receiver has answered, in words.
import { useTranslation } from "react-i18next";

export function useAnswerText(): (answer: string) => string {
  const { t, i18n } = useTranslation();
  return (answer) => {
    const key = `programs.answer.${answer}`;
    return i18n.exists(key) ? t(key as "programs.answer.timeout") : t("programs.status", { status: answer });
  };
}
