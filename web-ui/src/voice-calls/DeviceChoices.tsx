// The choice of microphone, speaker and camera.
import { useEffect, useId, useState } from "react";
import { useTranslation } from "react-i18next";
import { callSettings, canChooseSpeaker, listDevices, openedCount, watchDevices } from "./media/devices";

const KINDS = { microphone: "audioinput", speaker: "audiooutput", camera: "videoinput" } as const;

export function DeviceChoices() {
  const { t } = useTranslation();
  const [devices, setDevices] = useState<MediaDeviceInfo[]>([]);
  useEffect(() => {
    const refresh = () => void listDevices().then(setDevices);
    refresh();
    const stops = [watchDevices(refresh), openedCount.listen(refresh)];
    return () => {
      for (const stop of stops) stop();
    };
  }, []);
  if (!navigator.mediaDevices) return <div className="hf-note">{t("calls.errors.capture_insecure")}</div>;
  return (
    <div className="hf-stack">
      <DeviceChoice name="microphone" devices={devices} />
      {canChooseSpeaker() ? <DeviceChoice name="speaker" devices={devices} /> : null}
      <DeviceChoice name="camera" devices={devices} />
      {devices.some(({ label }) => !label) ? <small className="hf-dim">{t("calls.devices.unnamed")}</small> : null}
    </div>
  );
}

function DeviceChoice({ name, devices }: { name: keyof typeof KINDS; devices: MediaDeviceInfo[] }) {
  const { t } = useTranslation();
  const id = useId();
  const chosen = callSettings.use()[name];
  const options = devices.filter(
    ({ kind, label, deviceId }) => kind === KINDS[name] && label && deviceId !== "default",
  );
  return (
    <div>
      <label className="hf-field-label" htmlFor={id}>
        {t(`calls.devices.${name}`)}
      </label>
      <select
        id={id}
        className="hf-native"
        value={options.some(({ deviceId }) => deviceId === chosen) ? chosen : ""}
        onChange={(event) => callSettings.change({ [name]: event.currentTarget.value })}
      >
        <option value="">{t("calls.devices.default")}</option>
        {options.map(({ deviceId, label }) => (
          <option key={deviceId} value={deviceId}>
            {label}
          </option>
        ))}
      </select>
    </div>
  );
}
