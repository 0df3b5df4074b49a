// Joins a sign-up list, or changes one's note in it.
import { Button, TextInput } from "@mantine/core";
import { useState } from "react";
import { useTranslation } from "react-i18next";

/** `saved` is undefined if the user is not on the list. */
export function SignUpForm({ saved, onSubmit }: { saved: string | undefined; onSubmit: (note: string) => void }) {
  const { t } = useTranslation();
  const [typed, setTyped] = useState<string | null>(null);
  const note = typed ?? saved ?? "";
  return (
    <form
      className="po-join"
      onSubmit={(event) => {
        event.preventDefault();
        onSubmit(note);
      }}
    >
      <TextInput
        aria-label={t("polls.note")}
        placeholder={t("polls.note")}
        value={note}
        onChange={({ currentTarget }) => setTyped(currentTarget.value)}
      />
      <Button type="submit" variant={saved === undefined ? "filled" : "default"}>
        {t(saved === undefined ? "polls.join" : "polls.save_note")}
      </Button>
    </form>
  );
}
