// A QR code, drawn as one path: the same drawing serves any number of sheets.
import { encode } from "uqr";

export interface QrDrawing {
  size: number;
  path: string;
}

/** White around a code, which readers need to find it. */
const BORDER_MODULES = 4;

export function drawQr(text: string): QrDrawing {
  const { data, size } = encode(text, { ecc: "M", border: BORDER_MODULES });
  const bars: string[] = [];
  data.forEach((row, y) => {
    for (let x = 0; x < row.length; x += 1) {
      if (!row[x]) continue;
      const from = x;
      while (row[x + 1]) x += 1;
      bars.push(`M${from} ${y}h${x - from + 1}v1h-${x - from + 1}z`);
    }
  });
  return { size, path: bars.join("") };
}

export function Qr({ drawing, label }: { drawing: QrDrawing; label: string }) {
  return (
    <svg
      className="hf-qr"
      viewBox={`0 0 ${drawing.size} ${drawing.size}`}
      role="img"
      aria-label={label}
      shapeRendering="crispEdges"
    >
      <path d={drawing.path} />
    </svg>
  );
}
