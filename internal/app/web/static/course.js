// Draws the timeline of a run in progress, as charts that share a time axis and a cursor.
import uPlot from "./uPlot.esm.js";

const colours = ["#4a86d0", "#d9822b", "#3f9c74", "#b05fc0", "#c9a227", "#8a8f98", "#d0605e"];
const red = "#d0605e";
const height = 200;

// powers returns the ticks of a logarithmic axis: powers of ten, plus 2 and 5 times each if the
// range is small.
const powers = (_, __, least, most) => {
  const places = [];
  for (let power = Math.floor(Math.log10(least)); 10 ** power <= most; power++) {
    for (const each of most / least < 300 ? [1, 2, 5] : [1]) {
      const at = each * 10 ** power;
      if (at >= least && at <= most) places.push(at);
    }
  }
  return places;
};

const rounded = (value, unit) => (value == null ? "–" : value.toLocaleString("en", { maximumSignificantDigits: 3 }) + unit);
const short = (value) => (value == null ? "" : value.toLocaleString("en", { notation: "compact", maximumSignificantDigits: 4 }));
const moment = (s) => (s == null ? "–" : Number(s.toFixed(3)) + " s");
const ink = () => getComputedStyle(document.body).color;

// names draws one row of labels, giving priority to the longest marks and skipping labels
// that do not fit.
const names = (u, marks, y) => {
  const { left, width } = u.bbox, gap = 4 * devicePixelRatio, taken = [];
  const place = (s) => Math.min(Math.max(u.valToPos(s, "x", true), left), left + width);
  marks.map(({ name, at, to }) => ({ name, from: place(at) + gap, long: (to ? place(to) : left + width) - place(at) }))
    .sort((a, b) => b.long - a.long)
    .forEach(({ name, from }) => {
      const to = from + u.ctx.measureText(name).width + gap;
      if (to > left + width || taken.some((other) => from < other.to && other.from < to)) return;
      u.ctx.fillText(name, from, y);
      taken.push({ from, to });
    });
};

// ground shades every other phase.
const ground = (u, { phases }) => {
  const { left, top, width, height } = u.bbox, right = left + width;
  u.ctx.fillStyle = "#8a8f9826";
  phases.forEach(({ at, to }, i) => {
    const from = Math.max(u.valToPos(at, "x", true), left), until = Math.min(to ? u.valToPos(to, "x", true) : right, right);
    if (i % 2 === 0 && until > from) u.ctx.fillRect(from, top, until - from, height);
  });
};

// marks labels the phases and faults, and draws a line for each event and fault.
const marks = (u, { phases, events }) => {
  const { ctx, bbox: { left, top, width, height } } = u, line = 13 * devicePixelRatio;
  const place = ({ at }) => u.valToPos(at, "x", true);
  const rule = (x) => {
    if (x < left || x > left + width) return;
    ctx.beginPath();
    ctx.moveTo(x, top);
    ctx.lineTo(x, top + height);
    ctx.stroke();
  };
  ctx.save();
  ctx.textAlign = "left";
  ctx.textBaseline = "top";
  ctx.font = `${11 * devicePixelRatio}px sans-serif`;
  ctx.strokeStyle = ctx.fillStyle = ink();
  ctx.globalAlpha = 0.8;
  names(u, phases, top + 2);
  names(u, events.filter(({ fault }) => fault), top + 2 + line);
  const nodes = events.filter(({ name }) => name.startsWith("node-")); // session events are only consequences
  names(u, nodes.map((event) => ({ ...event, to: event.at })), top + 2 + 2 * line);
  ctx.strokeStyle = red;
  events.forEach((event) => {
    ctx.setLineDash(event.fault ? [] : [3, 3]);
    rule(place(event));
  });
  ctx.restore();
};

// charted returns an object that draws and updates timeline charts in a container element.
export function charted(pictures) {
  const charts = new Map();
  const sync = uPlot.sync("course");
  pictures.tabIndex = 0;
  pictures.setAttribute("role", "group");
  pictures.setAttribute("aria-label", "Timeline charts of the run; arrow keys move the cursor, and the values are also in tables");

  // The arrow keys move the cursor by one column.
  pictures.addEventListener("keydown", (event) => {
    const step = { ArrowRight: 1, ArrowLeft: -1 }[event.key], first = charts.values().next().value?.chart;
    if (!step || !first || event.target !== pictures) return;
    event.preventDefault();
    const times = first.data[0], at = first.cursor.left >= 0 ? first.cursor.idx + step : 0;
    const next = Math.min(Math.max(at, 0), times.length - 1);
    first.setCursor({ left: first.valToPos(times[next], "x"), top: 1 }, true, true);
  });

  matchMedia("(prefers-color-scheme: dark)").addEventListener("change", () => charts.forEach(({ chart }) => chart.redraw(false, true)));

  const size = (box) => ({ width: Math.max(240, box.clientWidth), height });
  const observer = new ResizeObserver((boxes) => boxes.forEach(({ target }) => {
    for (const { box, chart } of charts.values()) if (box === target && chart.width !== size(box).width) chart.setSize(size(box));
  }));

  // plot creates or updates one chart. The optional paint callback adds custom drawing.
  const plot = (name, course, series, { unit = "", logarithmic = false, range, paint, note } = {}) => {
    const key = series.map(({ label }) => label).join();
    let known = charts.get(name);
    if (known && known.key !== key) {
      observer.unobserve(known.box);
      known.chart.destroy();
      known.box.replaceChildren(known.caption);
      known.chart = null;
    }
    if (!known) {
      const box = document.createElement("figure"), caption = document.createElement("figcaption");
      caption.textContent = name;
      box.append(caption);
      pictures.append(box);
      known = { box, caption };
      charts.set(name, known);
    }
    known.course = course;
    known.paint = paint;
    known.range = range;
    const data = [course.errors.map((_, i) => (i + 0.5) * course.width), ...series.map(({ values }) => values)];
    if (known.chart) {
      known.chart.setData(data);
    } else {
      known.key = key;
      const axis = { stroke: ink, grid: { stroke: "#8884" }, ticks: { stroke: "#8884" } };
      const scale = logarithmic ? { distr: 3 } : { range: (_, __, most) => [0, most > 0 ? most * 1.3 : 1] };
      if (range) scale.range = () => known.range;
      known.chart = new uPlot({
        ...size(known.box),
        cursor: { sync: { key: sync.key }, y: false, drag: { x: false, y: false } },
        legend: { markers: { dash: (u, i) => (u.series[i].dash ? "dashed" : "solid") } },
        scales: { x: { time: false, range: () => [0, known.course.errors.length * known.course.width] }, y: scale },
        axes: [{ ...axis, values: (_, all) => all.map(moment) }, { ...axis, size: 64, values: (_, all) => all.map(short), ...(logarithmic && { splits: powers }) }],
        series: [{ label: "from", value: (_, s) => moment(s == null ? null : s - known.course.width / 2) }, ...series.map(({ label, colour, thin }, i) => ({
          label, stroke: colours[(colour ?? i) % colours.length], width: thin ? 1 : 1.75, dash: thin && [4, 3], points: { show: false }, value: (_, v) => rounded(v, unit),
        }))],
        hooks: { drawClear: [(u) => ground(u, known.course)], draw: [(u) => { known.paint?.(u); marks(u, known.course); }] },
      }, data, known.box);
      known.note = document.createElement("p");
      known.box.append(known.note);
      observer.observe(known.box);
    }
    known.note.textContent = note ?? "";
  };

  return {
    plot,
    clear() {
      charts.forEach(({ chart }) => chart.destroy());
      charts.clear();
      observer.disconnect();
      pictures.replaceChildren();
    },
    // draw draws all charts. The callback more adds charts after the load charts.
    draw(course, more) {
      const { ops, errors, p50, p99, nodes } = course;
      plot("Throughput, ops/s", course, [{ label: "successful", values: ops }, { label: "failed", values: errors, colour: colours.length - 1 }]);
      plot("Latency in ms, logarithmic", course, [{ label: "p50", values: p50, thin: true }, { label: "p99", values: p99, colour: 0 }], { unit: " ms", logarithmic: true });
      more();
      if (!nodes.length) return;
      const each = (of) => nodes.map((node) => ({ label: node.name, values: node[of] }));
      plot("CPU cores used", course, each("cpu"));
      plot("Memory", course, each("memory"), { unit: " MiB" });
      if (nodes.some(({ written }) => written.some((rate) => rate != null))) plot("Disk writes", course, each("written"), { unit: " MiB/s" });
    },
  };
}
