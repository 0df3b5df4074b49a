// Adding or changing a directory. Only what was tested can be saved: the test says what saving would do.
import { Button } from "@mantine/core";
import { useId, useState } from "react";
import { useTranslation } from "react-i18next";
import { toApiError } from "../../../api/errors";
import { ErrorNote } from "../../../ui/feedback";
import { useGoTo } from "../../address";
import { useAct } from "../../reading";
import { Card, Page } from "../../ui/Page";
import { Back } from "../people/parts";
import { Accounts } from "./Accounts";
import { Connection } from "./Connection";
import * as calls from "./calls";
import { asText, type Field, settingsOf, type Typed } from "./fields";
import { Groups } from "./Groups";
import { Result } from "./Result";

export function Form({ directory, presets }: { directory: calls.Directory | undefined; presets: calls.Settings[] }) {
  const { t } = useTranslation();
  const goTo = useGoTo();
  const id = useId();
  // As it was when the form opened: what somebody else changes meanwhile must not be overwritten.
  const [held] = useState(directory);
  const [kind, setKind] = useState(held?.settings.kind ?? "active_directory");
  const [typed, setTyped] = useState<Typed>({});
  const [rules, setRules] = useState(held?.settings.groups ?? []);
  const [source, setSource] = useState<calls.AccountSource | null>(held?.settings.accounts ?? null);
  const [tested, setTested] = useState<{ result: calls.Tested; body: calls.Body } | null>(null);
  const test = useAct(
    (body: calls.Body) => calls.test(body, held),
    [],
    (result, body) => setTested({ result, body }),
  );
  const save = useAct(
    (body: calls.Body) => calls.save(body, held),
    calls.CHANGES,
    () => goTo("directories"),
  );
  const preset = presets.find((one) => one.kind === kind);
  if (!preset) return null;

  const body = {
    settings: {
      ...settingsOf(preset, held?.settings, typed, rules),
      accounts: kind === "oidc" ? source : null,
    } as calls.Settings,
    ...(typed.secret ? { secret: typed.secret } : {}),
  };
  const current = JSON.stringify(tested?.body) === JSON.stringify(body);
  const sound = current && !tested?.result.trouble;
  const failure = save.error ?? test.error;
  const error = failure ? toApiError(failure) : null;
  const textOf = (field: Field) => typed[field] ?? (field === "secret" ? "" : asText(held?.settings[field]));
  const onText = (field: Field, text: string) => setTyped((before) => ({ ...before, [field]: text }));
  return (
    <>
      <Back to="directories" params={{}}>
        {t("directories.all")}
      </Back>
      <Page title={held ? held.settings.name : t("console.action.directory")}>
        <div className="st-halves di-form">
          <div>
            <Card title={t("directories.connection")}>
              <form
                id={id}
                className="hf-stack"
                onSubmit={(event) => {
                  event.preventDefault();
                  save.reset();
                  test.mutate(body);
                }}
              >
                {held ? null : (
                  <fieldset className="hf-kinds di-kinds">
                    <legend>{t("directories.kind")}</legend>
                    {presets.map((one) => (
                      <label key={one.kind} className="hf-kind">
                        <input
                          type="radio"
                          name="kind"
                          checked={kind === one.kind}
                          onChange={() => {
                            setKind(one.kind);
                            setTested(null);
                          }}
                        />
                        {t(`directories.kinds.${one.kind}`)}
                      </label>
                    ))}
                  </fieldset>
                )}
                <Connection preset={preset} saved={held !== undefined} textOf={textOf} onText={onText} error={error} />
                {kind === "oidc" ? (
                  <Accounts
                    source={source}
                    onSource={setSource}
                    domains={textOf("domains")}
                    onDomains={(text) => onText("domains", text)}
                  />
                ) : null}
              </form>
            </Card>
          </div>
          <div>
            <Result result={tested?.result} provider={kind === "oidc"} />
            <Groups
              kind={kind}
              found={tested?.result.groups ?? []}
              allowed={textOf("sign_in_group")}
              onAllowed={(group) => onText("sign_in_group", group)}
              rules={rules}
              onRules={setRules}
            />
          </div>
        </div>
        <div className="di-bar">
          {error?.code === "invalid_directory" || error?.code === "forbidden" ? (
            <div className="hf-note" data-tone="danger" role="alert">
              {t(error.code === "forbidden" ? "directories.owners_only" : "directories.errors.invalid_directory")}
              <small lang="en">{error.message}</small>
            </div>
          ) : (
            <ErrorNote error={error} />
          )}
          <span className="hf-dim" role="status">
            {current ? null : t(tested ? "directories.test.again" : "directories.test.first")}
          </span>
          <Button type="submit" form={id} variant={sound ? "default" : "filled"} loading={test.isPending}>
            {t("directories.test.run")}
          </Button>
          <Button
            variant={sound ? "filled" : "default"}
            disabled={!current}
            loading={save.isPending}
            onClick={() => save.mutate(body)}
          >
            {t(current && !sound ? "directories.save_anyway" : "common.save")}
          </Button>
        </div>
      </Page>
    </>
  );
}
