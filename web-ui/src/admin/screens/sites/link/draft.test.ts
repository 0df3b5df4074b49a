import { expect, test } from "vitest";
import type { Link } from "../calls";
import { brokerDraft, linkDraft, toBroker, toLink } from "./draft";

const gateway: Link = {
  carrier: "folder",
  folder: "/mnt/out",
  one_way: "send",
  repeat_seconds: [5, 60],
  unencrypted: true,
};

test.each<Link>([
  gateway,
  { carrier: "direct", addresses: ["a:1", "[fd00::1]:9"], file_bytes_max: 0, behind_seconds: 90 },
  { carrier: "folder", folder: "/mnt/out", incoming_folder: "/mnt/in", unencrypted: false, file_bytes_max: 1_000_001 },
  { carrier: "nats", broker: { url: "tls://mq", username: "bj", ca_pem: "PEM" } },
  {
    carrier: "nats",
    broker: {
      url: "tls://a,tls://b",
      client_cert_pem: "PEM",
      has_credentials: true,
      replicas: 3,
      max_bytes: 50_000_001,
    },
  },
  {
    carrier: "redis",
    broker: { url: "redis://a", sentinel_master: "main", sentinel_username: "bj", has_sentinel_password: true },
  },
])("saving an unchanged $carrier link keeps its options", (link) => {
  expect(toLink(linkDraft(link))).toEqual(link);
});

test("the options of another carrier are left out", () => {
  expect(toLink({ ...linkDraft(gateway), carrier: "direct", addresses: "a，b、c" })).toEqual({
    carrier: "direct",
    addresses: ["a", "b", "c"],
  });
});

test("the options of another broker are left out", () => {
  const draft = brokerDraft({
    url: "mq",
    client_cert_pem: "PEM",
    has_credentials: true,
    replicas: 3,
    sentinel_master: "main",
  });
  expect(toBroker(draft, "redis")).toEqual({ url: "mq", sentinel_master: "main" });
  expect(toBroker(draft, "nats")).toEqual({ url: "mq", has_credentials: true, replicas: 3 });
});

test("a limit that is not a number is refused, not dropped", () => {
  expect(() => toLink({ ...linkDraft(gateway), fileMib: "20 MB" })).toThrow("20 MB");
});

test("a password is removed only on request", () => {
  expect(toBroker(brokerDraft(), "nats").password).toBeUndefined();
  expect(toBroker({ ...brokerDraft(), removePassword: true }, "nats").password).toBe("");
});
