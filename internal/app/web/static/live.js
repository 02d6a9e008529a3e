// Shows the run in progress from a stream of snapshots. Each snapshot is complete, so a missed
// one does no harm. A hidden page closes the stream, unless it would miss the result of a server that exits.
import { charted } from "./course.js";

function follow(live) {
  const said = live.querySelector(".said"), of = live.querySelector(".of"), link = live.querySelector(":scope > .links a");
  const pictures = live.querySelector(".pictures"), events = live.querySelector(".events"), table = live.querySelector(".recent tbody");
  const spoken = live.querySelector(".spoken"); // announced by screen readers, so updated rarely
  const ends = live.querySelector(".ends"), ending = live.querySelector(".ending");
  const age = live.querySelector(".age");
  const charts = charted(pictures);
  let run = null, source = null, last = 0, shown = {};
  let clockOffset = 0; // of the server, in ms

  const showAge = () => {
    age.hidden = !shown.until;
    age.querySelector("span").textContent = Math.max(0, Math.round((Date.now() + clockOffset - shown.until) / 1000));
  };
  setInterval(() => source && shown.said && showAge(), 1000);

  // Without its server, the page hides the links, which would replace it with the browser's error.
  const setOffline = (offline) => document.body.classList.toggle("offline", offline);

  // heat draws the latency heat map. Each time column is a string with one digit per bucket.
  const heat = (view) => {
    const { low, columns } = view.heat;
    if (!columns.length) return;
    const rows = Math.max(1, ...columns.map((column) => column.trimEnd().length));
    charts.plot("Latency heat map, ms", view, [{ label: "p50", values: view.p50, colour: 1 }], {
      unit: " ms", logarithmic: true, range: [low, low * 2 ** rows], note: "Stronger colour means more operations.",
      paint: (u) => {
        const x = (column) => Math.round(u.valToPos(column * view.width, "x", true)), y = (row) => Math.round(u.valToPos(low * 2 ** row, "y", true));
        const right = u.bbox.left + u.bbox.width;
        u.ctx.save();
        u.ctx.globalCompositeOperation = "destination-over"; // paint behind the line
        columns.forEach((column, i) => [...column].forEach((digit, row) => {
          if (digit === " ") return;
          u.ctx.fillStyle = `rgba(74, 134, 208, ${parseInt(digit, 16) / 15})`;
          u.ctx.fillRect(x(i), y(row + 1), Math.min(x(i + 1), right) - x(i), y(row) - y(row + 1));
        }));
        u.ctx.restore();
      },
    });
  };

  const show = (view) => {
    setOffline(!!view.last);
    if (view.failed) {
      said.textContent = "Request failed: " + view.failed;
      return;
    }
    said.textContent = view.said;
    if (view.run !== run || !view.run && view.said !== shown.said || Date.now() - last > 30000) {
      spoken.textContent = [view.said, view.ends?.said].join(" ");
      last = Date.now();
    }
    of.textContent = view.name;
    ends.hidden = !view.ends;
    if (view.ends) {
      const { said, lasted, lasts } = view.ends;
      ends.querySelector("span").textContent = said;
      Object.assign(ends.querySelector("progress"), { max: lasts, value: lasted });
    }
    Object.assign(link, { href: view.link.Address, textContent: view.link.Name, hidden: !view.link.Name });
    if (view.result !== shown.result) ending.innerHTML = view.result; // the server's templates have escaped it
    shown = view;
    showAge();
    if (view.run !== run) { // the last snapshot of a run lacks its end, so it must not stay
      charts.clear();
      run = view.run;
    }
    table.replaceChildren(...(view.table ?? []).map((cells) => {
      const row = document.createElement("tr");
      row.append(...cells.map((text) => {
        const cell = document.createElement("td");
        cell.className = "right";
        cell.textContent = text;
        return cell;
      }));
      return row;
    }));
    events.replaceChildren(...(view.events ?? []).map(({ name, at }) => {
      const item = document.createElement("li");
      item.textContent = `${at.toFixed(3)} s: ${name}`;
      return item;
    }));
    if (!view.errors?.length) return;
    charts.draw(view, () => heat(view));
  };

  const open = () => {
    if (document.hidden && !("exits" in live.dataset)) {
      source?.close();
      source = null;
    } else if (!source) {
      source = new EventSource(new URL("../live/events", import.meta.url));
      source.onmessage = (event) => {
        const view = JSON.parse(event.data);
        clockOffset = event.lastEventId - Date.now();
        if (view.last || history.state) history.replaceState(view.last ? view : null, "");
        show(view);
      };
      source.onerror = () => {
        setOffline(true);
        if (!history.state) said.textContent = "Connection lost. Showing the last data while reconnecting.";
      };
    }
  };
  document.addEventListener("visibilitychange", open);
  // After Back, the browser's cache has the page as it first arrived, and only the history has the result.
  if (history.state && performance.getEntriesByType("navigation")[0].type === "back_forward") show(history.state);
  open();
}

const live = document.querySelector("#live");
if (live) follow(live);
