// Asks for approval of a change that the server refused with `second_person_required`, on any page of the console.
import { Button } from "@mantine/core";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { type RefusedChange, refusedChange } from "../../../api/second-person";
import { Dialog } from "../integrations/Dialog";
import * as calls from "./calls";
import { CloseContext, Form } from "./forms";

const close = () => refusedChange.put(null);

export default function SecondPerson({ change }: { change: RefusedChange }) {
  const { t } = useTranslation();
  const [isSent, setSent] = useState(false);
  const send = async (reason: string) => {
    await calls.requestSecondPerson({ ...change, reason } as calls.Schemas["AdminRequestCreate"]);
    setSent(true);
  };
  return (
    <Dialog firm title={t("compliance.second_person.title")} onClose={close}>
      {isSent ? (
        <>
          <span role="status">{t("compliance.second_person.sent")}</span>
          <div className="hf-row" data-end>
            <Button autoFocus onClick={close}>
              {t("console.done")}
            </Button>
          </div>
        </>
      ) : (
        <CloseContext value={close}>
          <Form submit={t("compliance.request")} reason="required" onSubmit={send}>
            <span>{t("compliance.second_person.hint")}</span>
            <code className="hf-code">{`${change.method} ${change.path}`}</code>
          </Form>
        </CloseContext>
      )}
    </Dialog>
  );
}
