// What each program has to be given, so that nobody has to look it up. The names of fields are those on its screens.

export const TOOLS = ["alertmanager", "grafana", "gitlab", "zabbix", "jumpserver", "other"] as const;
export type Tool = (typeof TOOLS)[number];

/** What is copied into a program, where an address alone is not enough. */
export const TO_COPY: Partial<Record<Tool, (url: string) => string>> = {
  alertmanager: (url) => `route:
  receiver: chat
receivers:
  - name: chat
    webhook_configs:
      - url: ${url}
        max_alerts: 5000`,
  zabbix: () => `var p = JSON.parse(value), request = new HttpRequest();
request.addHeader('Content-Type: application/json');
var answer = request.post(p.URL, JSON.stringify({ text: p.Subject + '\\n' + p.Message }));
if (request.getStatus() !== 200) throw answer;
return 'OK';`,
  jumpserver: (url) => `module(load="imudp")
module(load="omprog")
input(type="imudp" port="514" ruleset="jumpserver")
template(name="line" type="string" string="%msg%\\n")
ruleset(name="jumpserver") {
  action(type="omprog" template="line" binary="/usr/local/bin/to-chat ${url}")
}`,
  other: (url) => `curl -d 'Backup done' ${url}`,
};
