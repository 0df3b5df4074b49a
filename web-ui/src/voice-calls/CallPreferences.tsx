// The Calls tab of the preferences.
import { useTranslation } from "react-i18next";
import { DeviceChoices } from "./DeviceChoices";
import { callSettings } from "./media/devices";
import { TestCall } from "./TestCall";

export function CallPreferences() {
  const { t } = useTranslation();
  const { ringtone } = callSettings.use();
  return (
    <div className="hf-stack">
      <DeviceChoices />
      <label className="hf-check">
        <input type="checkbox" checked={ringtone} onChange={() => callSettings.change({ ringtone: !ringtone })} />
        <span>
          {t("calls.ringtone")}
          <small>{t("calls.ringtone_hint")}</small>
        </span>
      </label>
      <TestCall />
      <small className="hf-dim">{t("calls.privacy")}</small>
    </div>
  );
}
