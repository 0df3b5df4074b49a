// The code of the second factor, or a recovery code. The server takes either; the choice is for the words and a phone's keyboard.
import { Button, TextInput } from "@mantine/core";
import { useEffect, useRef, useState } from "react";
import { useTranslation } from "react-i18next";
import type { ApiError } from "../api/errors";

interface Props {
  value: string;
  onChange: (code: string) => void;
  /** Of the last try: a wrong code is selected, so that the next one replaces it. */
  error: ApiError | null;
  /** Off where the code is one of several fields to fill in. */
  autoFocus?: boolean;
  size?: "sm" | "md";
}

export function CodeField({ value, onChange, error, autoFocus = true, size = "md" }: Props) {
  const { t } = useTranslation();
  const [kind, setKind] = useState<"code" | "recovery">("code");
  const [switched, setSwitched] = useState(false);
  const input = useRef<HTMLInputElement>(null);
  useEffect(() => {
    if (error?.code !== "second_factor_wrong") return;
    input.current?.focus();
    input.current?.select();
  }, [error]);
  const other = kind === "code" ? "recovery" : "code";
  return (
    <div>
      <TextInput
        key={kind}
        ref={input}
        label={t(`entry.${kind}`)}
        description={t(`entry.${kind}_hint`)}
        inputMode={kind === "code" ? "numeric" : "text"}
        autoComplete="one-time-code"
        autoCapitalize="none"
        spellCheck={false}
        autoFocus={autoFocus || switched}
        required
        withAsterisk={false}
        size={size}
        value={value}
        onChange={(event) => onChange(event.currentTarget.value)}
      />
      <Button
        variant="subtle"
        size="compact-sm"
        mt={6}
        onClick={() => {
          setKind(other);
          setSwitched(true);
          onChange("");
        }}
      >
        {t(`entry.use_${other}`)}
      </Button>
    </div>
  );
}
