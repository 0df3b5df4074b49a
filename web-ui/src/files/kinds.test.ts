import { expect, test } from "vitest";
import { familyOf, hasPreview, isLong } from "./kinds";

const file = (name: string, media_type: string) => ({ id: "", name, media_type, bytes: 1 });

test("texts and office files have previews, also under the media type that an earlier version stored", () => {
  const offered = [
    file("main.rs", "text/plain"),
    file("orders.xls", "application/msword"),
    file("orders.xlsx", "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet"),
    file("server.log", "application/octet-stream"),
    file("scan.tif", "image/tiff"),
  ];
  expect(offered.filter((one) => !hasPreview(one))).toEqual([]);
  const others = [
    file("a.zip", "application/zip"),
    file("a.txt", "application/pdf"),
    file("a.bin", "application/octet-stream"),
  ];
  expect(others.filter(hasPreview)).toEqual([]);
});

test("a phone's ordinary screenshot is not long", () => {
  expect([2_400, 3_240].map((height) => isLong({ width: 1_080, height }))).toEqual([false, true]);
});

test("each kind of office file has its own tile", () => {
  const names = ["合同.DOCX", "报价.et", "plan.v2.pptx", "scan.pdf", "report.docx.exe"];
  expect(names.map(familyOf)).toEqual(["document", "spreadsheet", "slides", "pdf", undefined]);
});
