// A test call, in the preferences and the console: which media addresses this device reaches, and then an echo.
import "./test-call.css";
import { Button } from "@mantine/core";
import { useEffect, useState } from "react";
import { useTranslation } from "react-i18next";
import { ApiError, toApiError } from "../api/errors";
import { here } from "../api/nodes";
import { Icon } from "../ui/icons";
import { useProblemText } from "./format";
import type { Problem } from "./link/frames";
import { hasWebRtc } from "./link/peer";
import { type NodeReport, PROTOCOLS, testNode } from "./link/reachability";
import { fetchCalls } from "./list";
import { ECHO_MS, runEcho } from "./media/echo";

interface Progress {
  reports: NodeReport[];
  /** Of the echo, once that runs. */
  level?: number;
  problem?: Problem;
}

const resultsOf = ({ addresses }: NodeReport) => Object.values(addresses).flatMap(({ udp, tcp }) => [udp, tcp]);

async function runTest(run: AbortController, show: (change: Partial<Progress>) => void): Promise<void> {
  if (!hasWebRtc()) throw new ApiError({ code: "no_webrtc" });
  const { signal } = run;
  const { nodes } = await fetchCalls();
  const reports = nodes.map(({ node, url }) => ({ node, url: nodes.length > 1 ? url : here(), addresses: {} }));
  await Promise.all(reports.map((report) => testNode(report, signal, () => show({ reports }))));
  const reachable = reports.find((report) => resultsOf(report).includes("reachable"));
  if (!reachable || signal.aborted) return;
  setTimeout(() => run.abort(), ECHO_MS);
  await runEcho(reachable, { signal, onLevel: (level) => show({ level }), onProblem: (problem) => show({ problem }) });
}

export function TestCall() {
  const { t } = useTranslation();
  const problemText = useProblemText();
  const [run, setRun] = useState<AbortController | null>(null);
  const [{ reports, level, problem }, setProgress] = useState<Progress>({ reports: [] });
  useEffect(() => () => run?.abort(), [run]);
  const start = async () => {
    const started = new AbortController();
    const show = (change: Partial<Progress>) => setProgress((before) => ({ ...before, ...change }));
    setRun(started);
    setProgress({ reports: [] });
    await runTest(started, show).catch((cause) => show({ problem: toApiError(cause) }));
    setRun(null);
  };
  return (
    <div className="hf-stack vc-test">
      <span className="hf-dim">{t("calls.test.hint")}</span>
      <div>
        <Button
          variant="default"
          leftSection={<Icon name="call" size={16} />}
          onClick={run ? () => run.abort() : start}
        >
          {t(run ? "calls.test.stop" : "calls.test.start")}
        </Button>
      </div>
      {reports.map((report) => (
        <NodeResults key={report.node} report={report} isRunning={run !== null} />
      ))}
      {problem ? <Warning text={problemText(problem)} /> : null}
      {run && level !== undefined && !problem ? (
        <label className="hf-note">
          <span role="status">{t("calls.test.echo")}</span>
          <meter value={level} />
        </label>
      ) : null}
    </div>
  );
}

function Warning({ text }: { text: string }) {
  return (
    <div className="hf-note" data-tone="warn" role="alert">
      {text}
    </div>
  );
}

function NodeResults({ report, isRunning }: { report: NodeReport; isRunning: boolean }) {
  const { t } = useTranslation();
  const problemText = useProblemText();
  const addresses = Object.keys(report.addresses);
  const isBlocked = addresses.length > 0 && resultsOf(report).every((result) => result === "blocked");
  const problem = isBlocked ? { code: "media_blocked", addresses } : report.problem;
  return (
    <>
      <table>
        <caption>{report.url}</caption>
        <thead>
          <tr>
            {(["address", ...PROTOCOLS] as const).map((column) => (
              <th key={column} scope="col">
                {t(`calls.test.${column}`)}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {Object.entries(report.addresses).map(([address, results]) => (
            <tr key={address}>
              <th scope="row">{address}</th>
              {PROTOCOLS.map((protocol) => (
                <td key={protocol} data-result={results[protocol]}>
                  {t(`calls.test.${results[protocol] ?? (isRunning && !problem ? "testing" : "untested")}`)}
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
      {problem ? <Warning text={problemText(problem)} /> : null}
    </>
  );
}
